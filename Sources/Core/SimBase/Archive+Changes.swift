extension Archive {
  /// Encodes the changes to a map since the earlier copy `old` or, when reading, applies the decoded changes to the
  /// map.
  ///
  /// This lets data be stored as a snapshot followed by deltas; a whole map is stored as its delta from an empty map.
  /// When writing, the `value` closure encodes how an entry differs from its old value, or from `blankValue` if it is
  /// new. When reading, it applies that difference to the existing entry, or to `blankValue`.
  public mutating func archiveMapChanges<K, V>(
    of table: inout SortedMap<K, V>, since old: SortedMap<K, V>, blankKey: K, blankValue blank: V,
    isSame: (V, V) -> Bool, key: (inout Archive, inout K) -> Void, value: (inout Archive, inout V, V) -> Void
  ) {
    var changed: [(key: K, old: V?, new: V?)] = []
    if !isReading {
      table.forEachChange(since: old) { key, old, new in
        if let old, let new, isSame(old, new) { return }
        changed.append((key, old, new))
      }
    }
    archiveArray(&changed, blank: (blankKey, nil, nil)) { archive, entry in
      key(&archive, &entry.key)
      var isThere = entry.new != nil
      archive.field(&isThere)
      if !isThere {
        if archive.isReading { table[entry.key] = nil }
        return
      }
      if archive.isReading {
        value(&archive, &table[entry.key, default: blank], blank)
      } else if var new = entry.new {
        value(&archive, &new, entry.old ?? blank)
      }
    }
  }

  /// Archives a map's changes, writing each changed value in full.
  public mutating func archiveMapChanges<K, V: Equatable>(
    of table: inout SortedMap<K, V>, since old: SortedMap<K, V>, blankKey: K, blankValue blank: V,
    key: (inout Archive, inout K) -> Void, value: (inout Archive, inout V) -> Void
  ) {
    archiveMapChanges(of: &table, since: old, blankKey: blankKey, blankValue: blank, isSame: ==, key: key) {
      archive, entry, _ in
      value(&archive, &entry)
    }
  }
}

extension Archive {
  /// Writes a map's changes since an earlier copy or, when reading, applies those changes to the map.
  ///
  /// This lets a store on disk be a snapshot plus deltas; a whole map is its delta from an empty one. `value` writes an
  /// entry's difference from its old value (or `blankValue`), and reads it into the existing entry (or a blank one).
  public mutating func mapChanges<K, V>(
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
    list(&changed, blank: (blankKey, nil, nil)) { archive, entry in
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
  public mutating func mapChanges<K, V: Equatable>(
    of table: inout SortedMap<K, V>, since old: SortedMap<K, V>, blankKey: K, blankValue blank: V,
    key: (inout Archive, inout K) -> Void, value: (inout Archive, inout V) -> Void
  ) {
    mapChanges(of: &table, since: old, blankKey: blankKey, blankValue: blank, isSame: ==, key: key) {
      archive, entry, _ in
      value(&archive, &entry)
    }
  }
}

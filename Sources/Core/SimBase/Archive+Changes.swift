extension Archive {
  /// What has changed in a table since an earlier copy of it; when reading, the table takes those changes in.
  ///
  /// So a store on disk can be a first state and what has changed since, and a whole table is what has changed since an
  /// empty one. `value` writes what differs between an entry and its former self, or `blank`, and reads it into the
  /// entry that is there, or a blank one.
  public mutating func changes<K, V>(
    of table: inout Table<K, V>, since old: Table<K, V>, _ blankKey: K, _ blank: V,
    isSame: (V, V) -> Bool, key: (inout Archive, inout K) -> Void, value: (inout Archive, inout V, V) -> Void
  ) {
    var changed: [(key: K, old: V?, new: V?)] = []
    if !isReading {
      table.changes(since: old) { key, old, new in
        if let old, let new, isSame(old, new) { return }
        changed.append((key, old, new))
      }
    }
    list(&changed, (blankKey, nil, nil)) { archive, entry in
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

  /// What has changed in a table of values that are written whole.
  public mutating func changes<K, V: Equatable>(
    of table: inout Table<K, V>, since old: Table<K, V>, _ blankKey: K, _ blank: V,
    key: (inout Archive, inout K) -> Void, value: (inout Archive, inout V) -> Void
  ) {
    changes(of: &table, since: old, blankKey, blank, isSame: ==, key: key) { archive, entry, _ in
      value(&archive, &entry)
    }
  }
}

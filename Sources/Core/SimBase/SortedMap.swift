/// A map sorted by key. The simulation uses it where a `Dictionary`'s iteration order would be nondeterministic.
///
/// Entries are stored in sorted chunks of at most 32. Copying the map is cheap, and the first write to a copy
/// duplicates only one chunk and the list of chunks. Iteration is as fast as for an array, and lookups use binary
/// search.
public struct SortedMap<Key: Comparable & Sendable, Value: Sendable>: Sendable {
  /// A key and its value. They are stored together so that a chunk is one array, and copying it retains one reference.
  @usableFromInline struct Entry: Sendable {
    @usableFromInline let key: Key
    @usableFromInline var value: Value

    @inlinable
    init(key: Key, value: Value) {
      self.key = key
      self.value = value
    }
  }

  @usableFromInline typealias Chunk = ContiguousArray<Entry>

  /// Invariant: no chunk is empty; keys ascend within a chunk and from chunk to chunk.
  @usableFromInline var chunks: ContiguousArray<Chunk> = []
  @usableFromInline var entryCount: Int = 0

  /// How many entries there are.
  @inlinable
  public var count: Int { entryCount }

  @inlinable
  static var chunkLimit: Int { 32 }

  @inlinable
  public init() {}

  /// Creates a map from pairs; a later pair replaces an earlier one with the same key.
  @inlinable
  public init(_ pairs: some Sequence<(Key, Value)>) {
    for (key, value) in pairs { self[key] = value }
  }

  /// Whether there are no entries.
  @inlinable
  public var isEmpty: Bool { count == 0 }

  /// The entry with the smallest key.
  @inlinable
  public var first: (key: Key, value: Value)? {
    isEmpty ? nil : (chunks[0][0].key, chunks[0][0].value)
  }

  /// The entry with the largest key.
  @inlinable
  public var last: (key: Key, value: Value)? {
    (chunks.last?.last).map { ($0.key, $0.value) }
  }

  /// The value of `key`; nil where there is none. Setting nil removes the entry.
  @inlinable
  public subscript(key: Key) -> Value? {
    get {
      defer { _fixLifetime(chunks) }
      return findValue(key)?.pointee
    }
    set {
      let position = locateKey(key)
      guard let newValue else {
        if position.found { remove(chunk: position.chunk, index: position.index) }
        return
      }
      if position.found {
        chunks[position.chunk][position.index].value = newValue
      } else {
        insert(key: key, value: newValue, chunk: position.chunk, index: position.index)
      }
    }
  }

  /// Reads part of a value without copying the whole value, which `map[key]?.part` would do.
  @inlinable
  public func read<Result>(_ key: Key, _ body: (borrowing Value) -> Result?) -> Result? {
    defer { _fixLifetime(chunks) }
    guard let value = findValue(key) else { return nil }
    return body(value.pointee)
  }

  /// Accesses the value of an existing key in place. Traps if the key is missing.
  ///
  /// The value is borrowed, not copied, so reading one field of a large value changes no reference count.
  @inlinable
  public subscript(existing key: Key) -> Value {
    unsafeAddress {
      guard let value = findValue(key) else { preconditionFailure("no entry for \(key)") }
      return value
    }
    _modify {
      let position = locateKey(key)
      precondition(position.found, "no entry for \(key)")
      yield &chunks[position.chunk][position.index].value
    }
  }

  /// Accesses the value of `key` in place. Mutating a missing key first inserts `initial`.
  @inlinable
  public subscript(key: Key, default initial: @autoclosure () -> Value) -> Value {
    get { self[key] ?? initial() }
    _modify {
      var position = locateKey(key)
      if !position.found {
        insert(key: key, value: initial(), chunk: position.chunk, index: position.index)
        position = locateKey(key)
      }
      yield &chunks[position.chunk][position.index].value
    }
  }

  /// Mutates the value of `key` in place and returns the result of `body`; nil if the key is missing.
  @discardableResult
  @inlinable
  public mutating func update<Result>(_ key: Key, _ body: (inout Value) -> Result) -> Result? {
    let position = locateKey(key)
    return position.found ? body(&chunks[position.chunk][position.index].value) : nil
  }

  /// Whether there is an entry for `key`.
  @inlinable
  public func contains(_ key: Key) -> Bool { locateKey(key).found }

  /// Removes the entry for `key` and returns its value; nil if the key is missing.
  @discardableResult
  @inlinable
  public mutating func removeValue(_ key: Key) -> Value? {
    let position = locateKey(key)
    if !position.found { return nil }
    let value = chunks[position.chunk][position.index].value
    remove(chunk: position.chunk, index: position.index)
    return value
  }

  @inlinable
  public mutating func removeAll() {
    chunks = []
    entryCount = 0
  }

  /// The keys, ascending.
  @inlinable
  public var keys: [Key] {
    var keys: [Key] = []
    keys.reserveCapacity(count)
    forEachEntry { keys.append($0.pointee.key) }
    return keys
  }

  /// The values in the order of their keys.
  @inlinable
  public var values: [Value] {
    var values: [Value] = []
    values.reserveCapacity(count)
    forEachEntry { values.append($0.pointee.value) }
    return values
  }

  /// Returns the entries whose keys are at least `key`, in ascending order, for prefix scans.
  @inlinable
  public func entries(from key: Key) -> Entries {
    let position = locateKey(key)
    return Entries(table: self, chunk: position.chunk, index: position.index)
  }

  /// Calls `body` with the address of each entry, in key order.
  @inlinable @inline(__always)
  func forEachEntry(_ body: (UnsafePointer<Entry>) -> Void) {
    defer { _fixLifetime(chunks) }
    for chunk in chunks {
      let entries = chunk.firstElementAddress.assumingMemoryBound(to: Entry.self)
      for index in 0..<chunk.count { body(entries + index) }
    }
  }

  /// Returns the address of the value of `key`, or nil if there is none. The caller must keep `chunks` alive and
  /// unchanged while it uses the address.
  @inlinable @inline(__always)
  func findValue(_ key: Key) -> UnsafePointer<Value>? {
    let position = locateKey(key)
    if !position.found { return nil }
    let entries = storageOfChunk(position.chunk).firstByteAddress
    return (entries + position.index &* Self.entryStride + Self.valueOffset).assumingMemoryBound(to: Value.self)
  }

  /// Returns the position of `key`, or the position at which it would be inserted. It reads through addresses, so that
  /// comparing a key does not copy its value.
  @inlinable
  func locateKey(_ key: Key) -> (chunk: Int, index: Int, found: Bool) {
    if isEmpty { return (0, 0, false) }
    defer { _fixLifetime(chunks) }
    var low = 0
    var high = chunks.withoutElementType.count - 1
    // The last chunk whose first key is not above `key`; the first chunk if there is none.
    while low < high {
      let middle = (low + high + 1) / 2
      let firstKey = storageOfChunk(middle).firstByteAddress.assumingMemoryBound(to: Key.self)
      if key < firstKey.pointee { high = middle - 1 } else { low = middle }
    }
    let chunk = low
    let entries = storageOfChunk(chunk).firstByteAddress
    let end = storageOfChunk(chunk).count
    let stride = Self.entryStride
    low = 0
    high = end
    while low < high {
      let middle = (low + high) / 2
      let middleKey = (entries + middle &* stride).assumingMemoryBound(to: Key.self)
      if middleKey.pointee < key { low = middle + 1 } else { high = middle }
    }
    return (chunk, low, low < end && (entries + low &* stride).assumingMemoryBound(to: Key.self).pointee == key)
  }

  // Reads do not name the types `Chunk` and `Entry`. In the quick build most maps are not specialized, and the search
  // for those types' metadata would cost more than the search for the key. `insert` checks the computed layout.

  @inlinable @_transparent
  func storageOfChunk(_ chunk: Int) -> ContiguousArray<UInt8> {
    chunks.firstElementAddress.assumingMemoryBound(to: ContiguousArray<UInt8>.self)[chunk]
  }

  @inlinable @_transparent
  static var valueOffset: Int { MemoryLayout<Key>.size.roundedUp(toPowerOfTwo: MemoryLayout<Value>.alignment) }

  @inlinable @_transparent
  static var entryStride: Int {
    let alignment = Swift.max(MemoryLayout<Key>.alignment, MemoryLayout<Value>.alignment)
    return Swift.max(1, (valueOffset + MemoryLayout<Value>.size).roundedUp(toPowerOfTwo: alignment))
  }

  @inlinable
  mutating func insert(key: Key, value: Value, chunk: Int, index: Int) {
    precondition(MemoryLayout<Entry>.size == Self.valueOffset + MemoryLayout<Value>.size, "unexpected layout")
    let entry = Entry(key: key, value: value)
    entryCount += 1
    if entryCount == 1 {
      chunks.append([entry])
      return
    }
    // Split a full chunk before inserting, because an array that grows past the limit doubles its capacity.
    if chunks[chunk].count == Self.chunkLimit {
      if chunk == chunks.count - 1 && index == Self.chunkLimit {
        // Keys that come in ascending order leave full chunks behind.
        chunks.append([entry])
        return
      }
      let cut = Self.chunkLimit / 2
      let upper = Chunk(chunks[chunk][cut...])
      chunks[chunk].removeSubrange(cut...)
      chunks.insert(upper, at: chunk + 1)
      if index > cut {
        chunks[chunk + 1].insert(entry, at: index - cut)
        return
      }
    }
    if index == chunks[chunk].count {
      chunks[chunk].append(entry)
    } else {
      chunks[chunk].insert(entry, at: index)
    }
  }

  @inlinable
  mutating func remove(chunk: Int, index: Int) {
    entryCount -= 1
    if chunks[chunk].count == 1 {
      chunks.remove(at: chunk)
    } else {
      chunks[chunk].remove(at: index)
    }
  }
}

extension SortedMap {
  /// Calls `body` for every entry that may differ from the earlier copy `old`. Removed entries come first, with a nil
  /// new value, followed by added and changed entries. Unchanged entries that are stored in the same chunk as a change
  /// may also be reported.
  ///
  /// Chunks that both maps still share are skipped, so the cost depends on how much changed.
  @inlinable
  public func forEachChange(since old: SortedMap, _ body: (_ key: Key, _ old: Value?, _ new: Value?) -> Void) {
    if sharesStorage(with: old) { return }
    let places = SortedMap.storageAddresses(of: chunks)
    let formerPlaces = SortedMap.storageAddresses(of: old.chunks)
    let current = Set(places)
    let former = Set(formerPlaces)
    for (position, chunk) in zip(formerPlaces, old.chunks) where !current.contains(position) {
      for entry in chunk where !contains(entry.key) { body(entry.key, entry.value, nil) }
    }
    for (position, chunk) in zip(places, chunks) where !former.contains(position) {
      for entry in chunk { body(entry.key, old[entry.key], entry.value) }
    }
  }

  /// Returns whether both maps still share storage: one is a copy of the other and neither was modified since.
  @inlinable
  public func sharesStorage(with other: SortedMap) -> Bool {
    SortedMap.storageAddress(of: chunks) == SortedMap.storageAddress(of: other.chunks)
  }

  @inlinable
  static func storageAddresses(of chunks: ContiguousArray<Chunk>) -> [UnsafeRawPointer?] {
    chunks.map { storageAddress(of: $0) }
  }

  /// Returns the address of an array's storage. Two live arrays have the same address only if they share storage.
  @inlinable
  static func storageAddress<Element>(of list: ContiguousArray<Element>) -> UnsafeRawPointer? {
    list.withUnsafeBufferPointer { UnsafeRawPointer($0.baseAddress) }
  }
}

extension SortedMap: Sequence {
  /// The entries in the order of their keys.
  @inlinable
  public func makeIterator() -> Entries { Entries(table: self, chunk: 0, index: 0) }

  /// An iterator over the entries in key order.
  public struct Entries: Sequence, IteratorProtocol {
    @usableFromInline let chunks: ContiguousArray<Chunk>
    @usableFromInline var chunk: Int
    @usableFromInline var index: Int

    @inlinable
    init(table: SortedMap, chunk: Int, index: Int) {
      chunks = table.chunks
      self.chunk = chunk
      self.index = index
    }

    /// The next entry, or nil after the last.
    @inlinable
    public mutating func next() -> (key: Key, value: Value)? {
      while chunk < chunks.count {
        if index < chunks[chunk].count {
          defer { _fixLifetime(chunks) }
          let entry = chunks[chunk].firstElementAddress.assumingMemoryBound(to: Entry.self) + index
          index += 1
          return (entry.pointee.key, entry.pointee.value)
        }
        chunk += 1
        index = 0
      }
      return nil
    }
  }
}

extension SortedMap: ExpressibleByDictionaryLiteral {
  @inlinable
  public init(dictionaryLiteral elements: (Key, Value)...) { self.init(elements) }
}

extension SortedMap: Equatable where Value: Equatable {
  /// Returns whether both maps have the same keys and values.
  @inlinable
  public static func == (a: SortedMap, b: SortedMap) -> Bool {
    a.count == b.count
      && (a.sharesStorage(with: b) || zip(a, b).allSatisfy { $0.key == $1.key && $0.value == $1.value })
  }
}

extension SortedMap: Hashable where Key: Hashable, Value: Hashable {
  @inlinable
  public func hash(into hasher: inout Hasher) {
    hasher.combine(keys)
    hasher.combine(values)
  }
}

extension Int {
  /// Rounds up to a multiple of `alignment`.
  @inlinable
  func roundedUp(toPowerOfTwo alignment: Int) -> Int { (self + alignment - 1) & -alignment }
}

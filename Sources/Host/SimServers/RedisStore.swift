import SimBase

/// Why a redis command failed: the sentence that the client hears.
struct RedisFault: Error, Hashable {
  var sentence: String

  init(_ sentence: String) { self.sentence = sentence }

  static let wrongType = RedisFault("WRONGTYPE Operation against a key holding the wrong kind of value")
  static let syntax = RedisFault("ERR syntax error")
  static let notInteger = RedisFault("ERR value is not an integer or out of range")
  static let notFloat = RedisFault("ERR value is not a valid float")
  static let outOfMemory = RedisFault("OOM command not allowed when used memory > 'maxmemory'.")
}

/// What a redis holds: keys, their values, and when they go.
///
/// A key whose time has come is gone for whoever looks; it leaves the memory when it is looked at or when memory runs short.
struct RedisStore: Sendable {
  struct Entry: Sendable {
    var value: RedisValue
    var expiry: Instant?
  }

  private(set) var entries: Table<RedisKey, Entry> = [:]
  /// How many writes there were since the data was last saved.
  var changes = 0
  /// How many bytes it may hold.
  static let limit = 64 << 20
  /// An estimate from above: every write adds what it brings, and only a count when the limit is near takes off what went.
  private var weight = 0
  /// Since when it is known to be full: until something is removed, or a second later, nothing is counted again.
  private var isFullSince: Instant?

  var count: Int { entries.count }

  /// The entry of a key that is still there.
  mutating func entry(_ key: RedisKey, at now: Instant) -> Entry? {
    guard let entry = entries[key] else { return nil }
    guard let expiry = entry.expiry, expiry <= now else { return entry }
    entries[key] = nil
    return nil
  }

  /// Puts a value in place of whatever was there.
  mutating func set(_ key: RedisKey, _ value: RedisValue, expiry: Instant? = nil) {
    entries[key] = Entry(value: value, expiry: expiry)
    changes += 1
  }

  /// Sets when a key goes; nil for never.
  mutating func expire(_ key: RedisKey, at instant: Instant?) {
    entries[existing: key].expiry = instant
    changes += 1
  }

  /// Takes a key away; false if there was none.
  mutating func remove(_ key: RedisKey, at now: Instant) -> Bool {
    guard entry(key, at: now) != nil else { return false }
    entries[key] = nil
    isFullSince = nil
    changes += 1
    return true
  }

  /// Forgets a database, or all of them.
  mutating func flush(_ database: UInt8?) {
    if let database {
      for key in entries.keys where key.database == database { entries[key] = nil }
    } else {
      entries = [:]
    }
    (weight, isFullSince) = (0, nil)
    changes += 1
  }

  /// The keys of a database that are still there, in order.
  func keys(in database: UInt8, at now: Instant) -> [RedisKey] {
    var keys: [RedisKey] = []
    for (key, entry) in entries.from(RedisKey([], in: database)) {
      if key.database != database { break }
      if entry.expiry.map({ $0 > now }) ?? true { keys.append(key) }
    }
    return keys
  }

  /// The text of a key; nil if there is none.
  mutating func text(_ key: RedisKey, at now: Instant) throws(RedisFault) -> [UInt8]? {
    guard let entry = entry(key, at: now) else { return nil }
    guard case .text(let bytes) = entry.value else { throw .wrongType }
    return bytes
  }

  /// Looks at a collection; an empty one where there is no such key.
  mutating func read<C>(_ kind: RedisKind<C>, _ key: RedisKey, at now: Instant) throws(RedisFault) -> C {
    guard var value = entry(key, at: now)?.value else { return kind.empty }
    guard let collection = kind.take(&value) else { throw .wrongType }
    return collection
  }

  /// Changes a collection in place; one that is not there is made, one that is empty afterwards goes.
  mutating func change<C, Result>(
    _ kind: RedisKind<C>, _ key: RedisKey, at now: Instant, _ body: (inout C) throws(RedisFault) -> Result
  ) throws(RedisFault) -> Result {
    if entry(key, at: now) == nil { entries[key] = Entry(value: kind.value(kind.empty)) }
    guard var collection = kind.take(&entries[existing: key].value) else { throw .wrongType }
    defer {
      let value = kind.value(collection)
      if value.isEmpty {
        entries[key] = nil
        isFullSince = nil
      } else {
        entries[existing: key].value = value
      }
      changes += 1
    }
    return try body(&collection)
  }

  /// Makes sure that so many bytes more may come.
  mutating func makeRoom(for bytes: Int, at now: Instant) throws(RedisFault) {
    weight += bytes + 64
    if weight <= RedisStore.limit { return }
    if let since = isFullSince, now - since < .seconds(1) { throw .outOfMemory }
    for (key, entry) in entries { if let expiry = entry.expiry, expiry <= now { entries[key] = nil } }
    let held = entries.reduce(0) { $0 + $1.key.bytes.count + $1.value.value.size + 64 }
    weight = held + bytes + 64
    if weight <= RedisStore.limit { return }
    weight = max(held, RedisStore.limit)
    isFullSince = now
    throw .outOfMemory
  }

  /// About how much memory is used, in bytes.
  var usedMemory: Int { min(weight, RedisStore.limit) + 1_000_000 }
}

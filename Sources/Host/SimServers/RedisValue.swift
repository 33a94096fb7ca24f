import SimBase

/// Bytes that have an order: redis's keys and members need be no text.
struct RedisKey: Hashable, Comparable, Sendable {
  /// Which of the sixteen databases; 0 for members.
  var database: UInt8 = 0
  var bytes: [UInt8]

  init(_ bytes: [UInt8], in database: UInt8 = 0) {
    self.bytes = bytes
    self.database = database
  }

  static func < (a: RedisKey, b: RedisKey) -> Bool {
    a.database == b.database ? a.bytes.lexicographicallyPrecedes(b.bytes) : a.database < b.database
  }
}

/// A list that grows and shrinks at both ends.
///
/// Its front is kept backwards, so both ends are ends of arrays. Where one side runs dry, half of the other moves over: a
/// queue of n entries moves each a few times at most.
struct RedisList: Sendable {
  private var front: [[UInt8]] = []
  private var back: [[UInt8]] = []

  var count: Int { front.count + back.count }

  subscript(index: Int) -> [UInt8] {
    get { index < front.count ? front[front.count - 1 - index] : back[index - front.count] }
    set {
      if index < front.count { front[front.count - 1 - index] = newValue } else { back[index - front.count] = newValue }
    }
  }

  mutating func push(_ value: [UInt8], left: Bool) { if left { front.append(value) } else { back.append(value) } }

  mutating func pop(left: Bool) -> [UInt8]? {
    if left {
      if front.isEmpty {
        let half = (back.count + 1) / 2
        front = back[..<half].reversed()
        back.removeFirst(half)
      }
      return front.popLast()
    }
    if back.isEmpty {
      let half = (front.count + 1) / 2
      back = front[..<half].reversed()
      front.removeFirst(half)
    }
    return back.popLast()
  }

  /// Keeps what `isKept` says, from the left.
  mutating func filter(_ isKept: ([UInt8]) -> Bool) {
    back = (0..<count).map { self[$0] }.filter(isKept)
    front = []
  }

  /// The entries of a range, from the left.
  func slice(_ range: Range<Int>) -> [[UInt8]] { range.map { self[$0] } }
}

/// What a key holds.
enum RedisValue: Sendable {
  case text([UInt8])
  case list(RedisList)
  case hash(Table<RedisKey, [UInt8]>)
  case set(Table<RedisKey, Bool>)
  case scores(Table<RedisKey, Double>)

  /// What `TYPE` says.
  var kind: String {
    switch self {
    case .text: "string"
    case .list: "list"
    case .hash: "hash"
    case .set: "set"
    case .scores: "zset"
    }
  }

  /// Whether it is a collection with nothing left in it: redis keeps none.
  var isEmpty: Bool {
    switch self {
    case .text: false
    case .list(let list): list.count == 0
    case .hash(let fields): fields.isEmpty
    case .set(let members): members.isEmpty
    case .scores(let members): members.isEmpty
    }
  }

  /// About how much memory it takes, in bytes.
  var size: Int {
    switch self {
    case .text(let bytes): bytes.count
    case .list(let list): (0..<list.count).reduce(0) { $0 + list[$1].count + 24 }
    case .hash(let fields): fields.reduce(0) { $0 + $1.key.bytes.count + $1.value.count + 64 }
    case .set(let members): members.reduce(0) { $0 + $1.key.bytes.count + 48 }
    case .scores(let members): members.reduce(0) { $0 + $1.key.bytes.count + 56 }
    }
  }
}

/// A kind of collection that a key can hold, and how it comes out of a value and goes back.
///
/// Who changes one takes it out first, leaving nothing behind, so that it is changed in place and not copied.
struct RedisKind<Collection: Sendable>: Sendable {
  var empty: Collection
  var take: @Sendable (inout RedisValue) -> Collection?
  var value: @Sendable (Collection) -> RedisValue
}

extension RedisKind<RedisList> {
  static let list = RedisKind(
    empty: RedisList(),
    take: {
      guard case .list(let list) = $0 else { return nil }
      $0 = .text([])
      return list
    }, value: { .list($0) })
}

extension RedisKind<Table<RedisKey, [UInt8]>> {
  static let hash = RedisKind(
    empty: [:],
    take: {
      guard case .hash(let fields) = $0 else { return nil }
      $0 = .text([])
      return fields
    }, value: { .hash($0) })
}

extension RedisKind<Table<RedisKey, Bool>> {
  static let set = RedisKind(
    empty: [:],
    take: {
      guard case .set(let members) = $0 else { return nil }
      $0 = .text([])
      return members
    }, value: { .set($0) })
}

extension RedisKind<Table<RedisKey, Double>> {
  static let scores = RedisKind(
    empty: [:],
    take: {
      guard case .scores(let members) = $0 else { return nil }
      $0 = .text([])
      return members
    }, value: { .scores($0) })
}

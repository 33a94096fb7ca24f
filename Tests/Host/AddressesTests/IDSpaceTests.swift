import Addresses
import SimBase
import Testing

/// Source: moby/swarmkit `internal/idm/idm_test.go`, moby/moby `daemon/libnetwork/bitmap/sequence_test.go`.
@Suite struct IDSpaceTests {
  @Test("non-serial allocation always takes the lowest free ID") func lowestFirst() throws {
    var space = IntegerAllocator(50...52)
    #expect(try space.allocate(afterLastAllocated: false) == 50)
    #expect(try space.allocate(afterLastAllocated: false) == 51)
    space.release(50)
    #expect(try space.allocate(afterLastAllocated: false) == 50)
    #expect(try space.allocate(afterLastAllocated: false) == 52)
    #expect(throws: IntegerAllocator.ReservationError.exhausted) { try space.allocate(afterLastAllocated: false) }
  }

  @Test("serial allocation continues after the last ID and wraps around") func serial() throws {
    var space = IntegerAllocator(50...55)
    for expected in UInt32(50)...54 { #expect(try space.allocate(afterLastAllocated: true) == expected) }
    space.release(50)
    space.release(53)
    #expect(try space.allocate(afterLastAllocated: true) == 55)
    #expect(try space.allocate(afterLastAllocated: true) == 50)
    #expect(try space.allocate(afterLastAllocated: true) == 53)
    #expect(throws: IntegerAllocator.ReservationError.exhausted) { try space.allocate(afterLastAllocated: true) }
  }

  @Test("requesting a specific ID does not move the cursor") func namedKeepsCursor() throws {
    var space = IntegerAllocator(0...9)
    #expect(try space.allocate(afterLastAllocated: true) == 0)
    try space.reserve(7)
    #expect(try space.allocate(afterLastAllocated: true) == 1)
  }

  @Test("allocating the lowest free ID also moves the cursor") func lowestMovesCursor() throws {
    var space = IntegerAllocator(0...9)
    #expect(try space.allocate(afterLastAllocated: false) == 0)
    #expect(try space.allocate(afterLastAllocated: false) == 1)
    space.release(0)
    #expect(try space.allocate(afterLastAllocated: true) == 2)
  }

  @Test("an ID that is in use or out of range is rejected with Docker's error message") func refusals() throws {
    var space = IntegerAllocator(10...20)
    try space.reserve(10)
    #expect(throws: IntegerAllocator.ReservationError.taken(10)) { try space.reserve(10) }
    #expect(throws: IntegerAllocator.ReservationError.outside(21)) { try space.reserve(21) }
    #expect("\(IntegerAllocator.ReservationError.taken(10))" == "requested bit is already allocated")
    #expect("\(IntegerAllocator.ReservationError.outside(21))" == "requested id does not belong to the set")
    #expect("\(IntegerAllocator.ReservationError.exhausted)" == "no bit available")
    space.release(10)
    space.release(10)
    #expect(space.count == 0)
    try space.reserve(10)
    #expect(space.count == 1)
  }

  @Test("allocation within a subrange starts at its beginning unless the cursor is inside it") func parts() throws {
    var space = IntegerAllocator(0...255)
    #expect(try space.allocate(in: 128...143, afterLastAllocated: true) == 128)
    #expect(try space.allocate(in: 128...143, afterLastAllocated: true) == 129)
    #expect(try space.allocate(in: 0...7, afterLastAllocated: true) == 0)
    #expect(try space.allocate(in: 128...143, afterLastAllocated: true) == 130)
    for _ in 131...143 { _ = try space.allocate(in: 128...143, afterLastAllocated: true) }
    #expect(throws: IntegerAllocator.ReservationError.exhausted) {
      try space.allocate(in: 128...143, afterLastAllocated: true)
    }
  }

  @Test("the ID allocator agrees with a simple set-based model", arguments: 0..<16 as Range<UInt64>)
  func twin(seed: UInt64) throws {
    var rng = SeededRNG(seed: seed, label: "ids")
    let lower = UInt32(rng.nextBelow(70))
    let range = lower...lower + UInt32(rng.nextBelow(200))
    var space = IntegerAllocator(range)
    var twin = NaiveIDSpace(range: range)
    for _ in 0..<600 {
      let number = lower + UInt32(rng.nextBelow(210))
      switch rng.nextBelow(8) {
      case 0, 1, 2:
        let isSerial = rng.randomBool(numerator: 3, denominator: 4)
        #expect((try? space.allocate(afterLastAllocated: isSerial)) == twin.takeAny(in: range, isSerial: isSerial))
      case 3:
        let part = range.clamped(to: number...number + 20)
        if part.isEmpty || !range.contains(number) { continue }
        #expect((try? space.allocate(in: part, afterLastAllocated: true)) == twin.takeAny(in: part, isSerial: true))
      case 4, 5: #expect(((try? space.reserve(number)) != nil) == twin.take(number))
      default:
        space.release(number)
        twin.used.remove(number)
      }
      #expect(space.count == twin.used.count)
    }
    for number in range { #expect(space.isAllocated(number) == twin.used.contains(number)) }
  }
}

/// A brute-force reference model of the ID allocator.
private struct NaiveIDSpace {
  let range: ClosedRange<UInt32>
  var used: Set<UInt32> = []
  var cursor: UInt32 = 0

  mutating func take(_ number: UInt32) -> Bool { range.contains(number) && used.insert(number).inserted }

  mutating func takeAny(in part: ClosedRange<UInt32>, isSerial: Bool) -> UInt32? {
    let order = isSerial && part.contains(cursor) ? Array(cursor...part.upperBound) + Array(part) : Array(part)
    guard let free = order.first(where: { !used.contains($0) }) else { return nil }
    used.insert(free)
    cursor = free + 1
    return free
  }
}

@Suite struct PortAndVXLANSpaceTests {
  @Test("dynamic ports count up from 30000, skip ports in use and are not reused immediately")
  func dynamicPorts() throws {
    var ports = PublishedPortAllocator()
    #expect(try ports.allocate() == 30_000)
    try ports.reserve(30_001)
    try ports.reserve(8080)
    #expect(try ports.allocate() == 30_002)
    ports.release(30_000)
    ports.release(30_002)
    #expect(try ports.allocate() == 30_003)
    #expect(throws: IntegerAllocator.ReservationError.taken(8080)) { try ports.reserve(8080) }
    #expect(throws: IntegerAllocator.ReservationError.outside(0)) { try ports.reserve(0) }
    #expect(throws: IntegerAllocator.ReservationError.outside(65_536)) { try ports.reserve(65_536) }
  }

  @Test("dynamic port allocation wraps from 32767 to 30000, and is exhausted after 2768 ports") func wrap() throws {
    var ports = PublishedPortAllocator()
    for expected in UInt32(30_000)...32_767 { #expect(try ports.allocate() == expected) }
    #expect(throws: IntegerAllocator.ReservationError.exhausted) { try ports.allocate() }
    ports.release(30_007)
    #expect(try ports.allocate() == 30_007)
  }

  @Test("VXLAN IDs count up from 4096, and IDs that the user lists are used first") func vxlan() throws {
    var ids = VXLANIDAllocator()
    #expect(try ids.allocate(count: 1, requestedIDList: nil) == [4096])
    #expect(try ids.allocate(count: 2, requestedIDList: nil) == [4097, 4098])
    ids.release([4096])
    #expect(try ids.allocate(count: 1, requestedIDList: nil) == [4099])
    #expect(try ids.allocate(count: 2, requestedIDList: "100") == [100, 4100])
    #expect(throws: VXLANError.invalid("x")) { try ids.allocate(count: 1, requestedIDList: "x") }
    #expect(throws: VXLANError.refused(.taken(100), subnet: 1)) {
      try ids.allocate(count: 2, requestedIDList: "101,100")
    }
    #expect(try ids.allocate(count: 1, requestedIDList: "101") == [101])
  }
}

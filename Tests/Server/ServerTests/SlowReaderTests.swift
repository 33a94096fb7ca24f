import Deadlines
import EngineTypes
import NIOCore
import SimBase
import Testing

@testable import EngineTransport
@testable import HTTP
@testable import LabServer
@testable import LabStore

@Suite struct SlowReaderTests {
  @Test("a client that stops reading blocks no other client, and misses nothing when it resumes")
  func pausedReader() throws {
    let lab = try TestLab()
    let stream = try lab.client().open(EngineRequest("GET", "/flood?200"))
    #expect(stream.head.status == 200)
    let before = try lab.onLoop { $0.world.now() }
    try lab.advanceGradually(.seconds(1))
    #expect(try lab.onLoop { $0.world.now() } == before + .seconds(1))
    #expect(try lab.control("GET", "/status").document["heldUp"] == true)
    #expect(try lab.client().send(EngineRequest("GET", "/_ping")).status == 200)
    var count = 0
    while let more = stream.read() { count += more.count }
    #expect(count == 200 * 65_536)
    #expect(try lab.control("GET", "/status").document["heldUp"] == false)
  }

  @Test("unread output of a hijacked connection arrives complete and in order before the close")
  func pausedPipe() throws {
    let lab = try TestLab(journaled: false)  // Digests of large bodies are slow in debug.
    let stream = try lab.client().open(EngineRequest("POST", "/exec/echo/start", headers: HTTPTests.upgrade))
    let sent = (0..<6_000_000).map { UInt8(truncatingIfNeeded: $0 &* 7 &+ $0 >> 11) }
    // Write everything before reading, so that the echoed data is buffered.
    stream.write(sent)
    stream.closeWriting()
    try eventually("the world has nothing left to do") {
      try lab.pass(.zero)
      return try lab.onLoop { $0.world.nextEventTime() } == nil
    }
    var received: [UInt8] = []
    while let more = stream.read() { received += more }
    #expect(received == sent)
  }

  @Test("a client that half-closes its connection still gets every response")
  func halfClose() throws {
    let lab = try TestLab()
    let connection = try lab.connect()
    try connection.write(Array("GET /big?9000000 HTTP/1.1\r\nHost: x\r\n\r\n".utf8))
    var count = connection.read().count
    connection.closeWriting()
    for _ in 0..<20 { try lab.onLoop { _ in } }  // Give the event loop time to notice.
    while case let more = connection.read().count, more > 0 { count += more }
    #expect(count > 9_000_000)
  }

  @Test("only the client whose unread output exceeds the limit is disconnected, and the log says why")
  func limit() throws {
    let lab = try TestLab()
    let log = Log()
    try lab.onLoop {
      $0.unreadLimit = 4 << 20
      $0.log = { log.lines.append($0) }
    }
    let stream = try lab.client().open(EngineRequest("GET", "/flood?200"))
    let other = try lab.client().open(EngineRequest("GET", "/events"))
    try lab.advanceGradually(.seconds(1))
    let lines = try lab.onLoop { _ in log.lines }
    #expect(lines.count == 1 && lines[0].includes("GET /flood?200") && lines[0].includes("4 MiB unread"))
    var count = 0
    while let more = stream.read() { count += more.count }
    #expect(count < 200 * 65_536)
    #expect(try #require(other.read()).starts(with: "tick".utf8))
    #expect(try lab.onLoop { $0.hasSlowReaders } == false)
    other.close()
  }

  @Test("the ring buffer behaves like an array, and never exceeds its capacity", arguments: Array(UInt64(1)...20))
  func ring(seed: UInt64) throws {
    var rng = SeededRNG(seed: seed, label: "ring")
    let waiting = try DiskBackedByteQueue(in: "/tmp", limit: 100)
    var list: [UInt8] = []
    for _ in 0..<300 {
      let bytes = (0..<rng.int(in: 0..<61)).map { _ in UInt8(truncatingIfNeeded: rng.int(in: 0..<256)) }
      if try waiting.appendIfWithinLimit(bytes[...]) { list += bytes } else { #expect(list.count + bytes.count > 100) }
      #expect(waiting.count == list.count)
      if list.isEmpty { continue }
      let next = Array(try waiting.dequeue(maxBytes: rng.int(in: 1..<61)).readableBytesView)
      #expect(!next.isEmpty && next[...] == list.prefix(next.count))
      list.removeFirst(next.count)
    }
  }
}

extension TestLab {
  /// Advances wall time in small steps and waits for the world after each, because a jump would make it fall behind.
  fileprivate func advanceGradually(_ duration: Duration) throws {
    let end = try onLoop { $0.world.now() } + duration
    while case let now = try onLoop({ $0.world.now() }), now < end {
      try pass(min(.milliseconds(50), end - now))
      try eventually("the world catches up") {
        try onLoop { $0.world.now() >= $0.pace.virtualTimeForCurrentWallClock(clock: $0.clock) }
      }
    }
  }
}

/// The lines that a server has logged.
final class Log: @unchecked Sendable { var lines: [String] = [] }

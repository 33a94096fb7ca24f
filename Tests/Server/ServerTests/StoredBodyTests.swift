import Deadlines
import Dispatch
import EngineTypes
import NIOCore
import NIOPosix
import SimBase
import Testing

@testable import EngineTransport
@testable import HTTP
@testable import LabServer
@testable import LabStore
@testable import OSSupport

@Suite(.serialized) struct StoredBodyTests {
  private let body = (0..<2 * StoredBlob.minimumSize).map { UInt8(truncatingIfNeeded: $0 &* 31) }
  private var request: [UInt8] {
    Array("POST /echo HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: \(body.count)\r\n\r\n".utf8) + body
  }

  /// Runs an action while no thread is free to store bodies.
  private func whileStorageIsBlocked(_ action: () throws -> Void) rethrows {
    let gate = DispatchSemaphore(value: 0)
    let count = NIOSingletons.blockingPoolThreadCountSuggestion
    for _ in 0..<count { NIOThreadPool.singleton.submit { _ in gate.wait() } }
    defer { for _ in 0..<count { gate.signal() } }
    try action()
  }

  @Test("other clients are served while a large body is stored, and the history can be replayed")
  func largeBody() throws {
    let lab = try TestLab()
    let upload = try lab.connect()
    try whileStorageIsBlocked {
      try upload.write(request)
      for _ in 0..<20 { try lab.onLoop { _ in } }  // Give the event loop time to read.
      let before = try lab.onLoop { $0.world.eventTraceHash() }
      #expect(try lab.client().send(EngineRequest("POST", "/echo", body: [1, 2, 3])).body == [1, 2, 3])
      #expect(try lab.onLoop { $0.world.eventTraceHash() } != before)
    }
    #expect(upload.readAll().suffix(body.count) == body[...])
    #expect(try lab.replayedHash() == lab.onLoop { $0.world.eventTraceHash() })
  }

  @Test(
    "other clients are served while a large change is stored, and changes are answered in order once they are on disk")
  func changes() throws {
    let lab = try TestLab()
    let connections = try (0..<2).map { _ in try lab.connect() }
    let size = 2 * StoredBlob.minimumSize
    try whileStorageIsBlocked {
      for connection in connections {
        try connection.write(Array("POST /keep?\(size) HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".utf8))
        for _ in 0..<20 { try lab.onLoop { _ in } }
      }
      #expect(try lab.client().send(EngineRequest("GET", "/_ping")).status == 200)
      #expect(Files.visibleEntryNames(in: lab.folder.blobsPath).isEmpty)
    }
    for connection in connections { #expect(connection.readAllText().hasSuffix("kept")) }
    #expect(Files.visibleEntryNames(in: lab.folder.blobsPath).count == 2)
    let state = try StateFile.read(lab.folder.disksPath, bodies: BlobStore(lab.folder.blobsPath))
    #expect(state.damage == nil && state.changes.joined().contains { $0.count >= size })
  }

  @Test("a request is dropped if its client disconnects while the body is stored")
  func disconnectWhileStoring() throws {
    let lab = try TestLab()
    let before = try lab.onLoop { $0.world.eventTraceHash() }
    try whileStorageIsBlocked {
      let upload = try lab.connect()
      try upload.write(request)
      for _ in 0..<20 { try lab.onLoop { _ in } }
      upload.hangUp()
      try eventually("the hang-up arrives") { try lab.onLoop { $0.limiter.count } == 0 }
    }
    // The next body is queued behind that one.
    #expect(try lab.client().send(EngineRequest("GET", "/_ping", body: body)).status == 200)
    let ping = try lab.onLoop { $0.world.eventTraceHash() }
    #expect(ping != before)
    #expect(try lab.replayedHash() == ping)
  }

  @Test("a body that cannot be stored is rejected, and the lab keeps running")
  func fullDisk() throws {
    let lab = try TestLab()
    try Files.remove(lab.folder.bodiesPath)
    try Files.write([], to: lab.folder.bodiesPath)
    let answer = try lab.client().send(EngineRequest("POST", "/echo", body: body))
    #expect(answer.status == 500 && answer.text.includes("nothing was changed"))
    #expect(try lab.client().send(EngineRequest("POST", "/echo", body: [1])).status == 200)
  }
}

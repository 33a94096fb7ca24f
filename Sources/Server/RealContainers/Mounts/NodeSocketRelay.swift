import EngineTypes
import NIOCore
import NIOPosix
import SimBase

/// Gives real containers their node's Docker socket, on an engine that may see none of the lab's files.
///
/// A sidecar listens in the lab's socket volume, where the containers bind its socket. This class joins each of its
/// streams to a connection to the node.
@RealContainerActor final class NodeSocketRelay {
  private struct Stream {
    let node: DuplexStream
    /// Receives the sidecar's reports of how many bytes the client has taken.
    let takenCounts: AsyncStream<Int>.Continuation
  }

  /// The path of the node's socket on the lab's machine.
  let localPath: String
  private let containerName: String
  private let location: RealLocation
  private unowned let runtime: RealContainerRuntime
  private var isRunning: Bool = false

  /// The most bytes that wait for one report of the sidecar.
  private static let chunkSize: Int = 128 << 10

  init(ofNode node: Int, at localPath: String, in runtime: RealContainerRuntime) {
    containerName = runtime.engine.resourceName(for: "socket\(node)-plug", onNode: "lab")
    location = RealLocation(volume: runtime.engine.socketVolumeName, path: "/node\(node).sock")
    self.localPath = localPath
    self.runtime = runtime
  }

  /// Starts the sidecar unless it runs, and returns the path of its socket on the engine's machine. The caller has
  /// entered the file store's queue.
  func start() async throws -> String {
    let path = try await runtime.pathOnEngine(of: location)
    if isRunning { return path }
    let sidecar = try await startSidecar()
    let request = SidecarFrame(.listen, Array((SidecarContainer.socketFolder + location.path).utf8))
    let error = try await sidecar.exchange([request])[0].payload[0]
    guard error == 0 else {
      sidecar.close()
      throw RealEngineError("the node's Docker socket cannot be opened on the real engine: Linux error \(error)")
    }
    isRunning = true
    Task {
      await relayStreams(of: sidecar)
      isRunning = false
    }
    return path
  }

  private func startSidecar() async throws -> SidecarConnection {
    let engine = runtime.engine
    try await engine.requestIgnoringNotFound(method: "DELETE", target: "/containers/\(containerName)?force=1")
    let body = SidecarContainer.createBody(
      image: try await runtime.sidecarImage.findOrCreateImageID(),
      hostConfig: ["Mounts": [SidecarContainer.socketMount(on: engine)]])
    let labels = SidecarContainer.labels(forJob: "socket", on: engine)
    let id = try await engine.createContainer(named: containerName, body: body.addingFields(of: labels))
    return SidecarConnection(try await engine.attachAndStart(id, on: runtime.loop))
  }

  /// Returns when the sidecar has ended.
  private func relayStreams(of sidecar: SidecarConnection) async {
    var streams: [UInt64: Stream] = [:]
    while let frames = await sidecar.read() {
      for frame in frames {
        let number = frame.payload.littleEndianUInt64(at: 0)
        let rest = Array(frame.payload.dropFirst(8))
        switch frame.kind {
        case .streamOpened: streams[number] = await open(number, of: sidecar)
        case .streamData where rest.isEmpty: streams[number]?.node.closeWriting()
        case .streamData: streams[number]?.node.write(rest)
        case .streamTaken: streams[number]?.takenCounts.yield(Int(rest.littleEndianUInt64(at: 0)))
        case .streamClosed: if let stream = streams.removeValue(forKey: number) { close(stream) }
        default: preconditionFailure("a sidecar without a network has sent \(frame.kind)")
        }
      }
    }
    for stream in streams.values { close(stream) }
    sidecar.close()
  }

  private func open(_ number: UInt64, of sidecar: SidecarConnection) async -> Stream? {
    let closing = SidecarFrame(.streamClosed, number.littleEndianBytes)
    guard let node = try? await DuplexStream(on: runtime.loop, { $0.connect(unixDomainSocketPath: localPath) }) else {
      sidecar.send([closing])
      return nil
    }
    let (takenCounts, reports) = AsyncStream<Int>.makeStream()
    Task {
      while var rest = await node.read().map({ $0[...] }) {
        while !rest.isEmpty {
          sidecar.send([SidecarFrame(.streamData, number.littleEndianBytes + rest.prefix(Self.chunkSize))])
          guard let count = await takenCounts.first(where: { @Sendable _ in true }) else { return }
          rest.removeFirst(count)
        }
      }
      sidecar.send([closing])
    }
    return Stream(node: node, takenCounts: reports)
  }

  private func close(_ stream: Stream) {
    stream.takenCounts.finish()
    Task {
      await stream.node.flush()
      stream.node.close()
    }
  }
}

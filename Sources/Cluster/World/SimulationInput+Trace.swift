import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import SimSockets
import SwarmNode
import Workloads

/// Adds simulation inputs to the trace hash. `mixPayload` hashes one part of an input, and `mixDetails` hashes the
/// rest.
extension SimulationInput {
  /// The names of the HTTP headers whose values vary with the client program and its connection. The simulated engines
  /// ignore these headers.
  private static let transportHeaders: [String] = ["host", "user-agent"]

  /// Adds the input's payload, such as a request's path and body, to the hash behind `World.replayHash`. That hash is
  /// saved in lab journals on disk, so this algorithm must never change.
  func mixPayload(into hasher: inout TraceHasher) {
    switch self {
    case .request(_, _, let request):
      hasher.mix(request.target.utf8)
      hasher.mix(request.body)
    case .bytes(_, let bytes): hasher.mix(bytes)
    case .connect(_, _, let target, _): hasher.mix(UInt64(target.ip.raw) << 16 | UInt64(target.port))
    case .run(_, _, let arguments): for word in arguments { hasher.mix(word.utf8) }
    case .files(_, let changes): hasher.mix(changes.archived())
    case .closeWriting, .hangUp, .fault, .daemon, .real: break
    }
  }

  /// Hashes the parts of the input that `mixPayload` omits: the kind of input, its target, and all fields of a fault.
  func mixDetails(into hasher: inout TraceHasher) {
    switch self {
    case .request(let id, let node, let request):
      hasher.mixEnumCase("request", values: id.number, UInt64(node.number))
      hasher.mix(request.method.utf8)
      for header in request.headers where !Self.transportHeaders.contains(header.name.lowercased()) {
        hasher.mix(header.name.utf8)
        hasher.mix(header.value.utf8)
      }
    case .bytes(let id, _): hasher.mixEnumCase("bytes", values: id.number)
    case .closeWriting(let id): hasher.mixEnumCase("closeWriting", values: id.number)
    case .hangUp(let id): hasher.mixEnumCase("hangUp", values: id.number)
    case .connect(let id, let origin, _, let transport):
      hasher.mixEnumCase("connect", values: id.number, UInt64(transport.rawValue))
      origin.mix(into: &hasher)
    case .run(let id, let origin, _):
      hasher.mixEnumCase("run", values: id.number)
      origin.mix(into: &hasher)
    case .fault(let fault, let duration, let selectors):
      hasher.mixEnumCase("fault", values: UInt64(bitPattern: duration?.nanoseconds ?? -1))
      hasher.mix(fault.archived())
      for selector in selectors { hasher.mix(selector.utf8) }
    case .daemon(let host, let event):
      hasher.mixEnumCase("daemon", values: UInt64(host.number))
      event.mix(into: &hasher)
    case .real(let host, let report):
      hasher.mixEnumCase("real", values: UInt64(host.number))
      report.mix(into: &hasher)
    case .files(let host, _): hasher.mixEnumCase("files", values: UInt64(host.number))
    }
  }
}

extension TraceHasher {
  /// Hashes an enum case's name and numeric values.
  fileprivate mutating func mixEnumCase(_ name: String, values numbers: UInt64...) {
    mix(name.utf8)
    for number in numbers { mix(number) }
  }
}

extension TrafficOrigin {
  fileprivate func mix(into hasher: inout TraceHasher) {
    switch self {
    case .container(let host, let container): hasher.mixEnumCase("container \(container)", values: UInt64(host.number))
    case .node(let host): hasher.mixEnumCase("node", values: UInt64(host.number))
    case .outside: hasher.mixEnumCase("outside")
    }
  }
}

extension DaemonEvent {
  /// Hashes only the kind of event, because traces of `swarmlab dockerd` are never compared.
  fileprivate func mix(into hasher: inout TraceHasher) {
    switch self {
    case .started: hasher.mixEnumCase("started")
    case .hostEvent: hasher.mixEnumCase("told")
    case .stopping: hasher.mixEnumCase("stopping")
    case .ended: hasher.mixEnumCase("ended")
    }
  }
}

extension RealDockerEngineEvent {
  fileprivate func mix(into hasher: inout TraceHasher) {
    switch self {
    case .image(let image, let name):
      hasher.mixEnumCase("image \(name)")
      hasher.mix(image.archived())
    case .built(let image, let name):
      hasher.mixEnumCase("built \(name)")
      hasher.mix(image.archived())
    case .fetched(let call, let image):
      hasher.mixEnumCase("fetched \(call)")
      hasher.mix(image.archived())
    case .notFetched(let call, let reason): hasher.mixEnumCase("notFetched \(call) \(reason)")
    case .started(let process):
      hasher.mixEnumCase("started")
      hasher.mix(process.archived())
    case .failed(let process, let reason), .foundNoEngine(let process, let reason):
      hasher.mixEnumCase("failed \(reason)")
      hasher.mix(process.archived())
    case .wrote(let process, let stream, let bytes):
      hasher.mixEnumCase("wrote", values: UInt64(stream.rawValue))
      hasher.mix(process.archived())
      hasher.mix(bytes)
    case .exited(let process, let code, let isOutOfMemory):
      hasher.mixEnumCase("exited \(code) \(isOutOfMemory)")
      hasher.mix(process.archived())
    case .performedNetworkAction(let process, let order):
      hasher.mixEnumCase("talked")
      hasher.mix(process.archived())
      order.mix(into: &hasher)
    // The response that a reply leads to is hashed as an output.
    case .replied(let request, _): hasher.mixEnumCase("replied", values: request.number)
    case .refreshedFiles(let container): hasher.mixEnumCase("refreshedFiles \(container)")
    case .foundPortTaken(let container, let index): hasher.mixEnumCase("foundPortTaken \(container) \(index)")
    case .tookOver(let path):
      hasher.mixEnumCase("tookOver")
      hasher.mix(path.archived())
    case .lostFiles(let fileSystem):
      hasher.mixEnumCase("lostFiles")
      hasher.mix(fileSystem.archived())
    case .changedFiles(let fileSystem, let changes):
      hasher.mixEnumCase("changedFiles")
      hasher.mix(fileSystem.archived() + changes.archived())
    case .droppedPacket(let route, let byteCount): hasher.mixEnumCase("droppedPacket \(route) \(byteCount)")
    case .machineChanged(let status):
      hasher.mixEnumCase("machineChanged \(status?.listeningPorts ?? [])")
      hasher.mix(status?.run.archived() ?? [])
    }
  }
}

extension NetworkProgramAction {
  /// Adds this action to the trace hash. Only the kinds of action that a container on a real Docker engine can trigger
  /// are hashed; the others are ignored.
  fileprivate func mix(into hasher: inout TraceHasher) {
    switch self {
    case .resolve(let question): hasher.mixEnumCase("resolve \(question.name)")
    case .dial(_, let target, let transport):
      hasher.mixEnumCase("dial", values: UInt64(target.ip.raw), UInt64(target.port), UInt64(transport.rawValue))
    case .send(_, let bytes):
      hasher.mixEnumCase("send")
      hasher.mix(bytes)
    case .finish: hasher.mixEnumCase("finish")
    case .close: hasher.mixEnumCase("close")
    case .reset: hasher.mixEnumCase("reset")
    case .echo(let number, let address, let hops, _):
      hasher.mixEnumCase("echo \(number) \(hops)", values: UInt64(address.raw))
    case .ask, .balanced, .readInput, .write, .save, .makeFolder, .gap, .exit: break
    }
  }
}

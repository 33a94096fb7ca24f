import Engine
import EngineTypes
import SimBase
import SimKernel
import SimSockets
import SwarmNode
import Workloads

/// Hashes inputs into the trace. `mixPayload` and `mixDetails` together cover the whole input.
extension Input {
  /// Headers that depend on how the request was sent, and that no engine reads.
  private static let transportHeaders: [String] = ["host", "user-agent"]

  /// Hashes the part of the input that `World.replayHash` covers. Journals on disk store that hash, so the algorithm
  /// must never change.
  func mixPayload(into hasher: inout TraceHasher) {
    switch self {
    case .request(_, _, let request):
      hasher.mix(request.target.utf8)
      hasher.mix(request.body)
    case .bytes(_, let bytes): hasher.mix(bytes)
    case .connect(_, _, let target, _): hasher.mix(UInt64(target.ip.raw) << 16 | UInt64(target.port))
    case .run(_, _, let words): for word in words { hasher.mix(word.utf8) }
    case .files(_, let changes): hasher.mix(changes.archived())
    case .closeWriting, .hangUp, .fault, .daemon, .real: break
    }
  }

  /// Hashes the parts of the input that `mixPayload` omits: the kind of input, its target, and all fields of a fault.
  func mixDetails(into hasher: inout TraceHasher) {
    switch self {
    case .request(let id, let node, let request):
      hasher.mix("request", id.number, UInt64(node.number))
      hasher.mix(request.method.utf8)
      for header in request.headers where !Self.transportHeaders.contains(header.name.lowercased()) {
        hasher.mix(header.name.utf8)
        hasher.mix(header.value.utf8)
      }
    case .bytes(let id, _): hasher.mix("bytes", id.number)
    case .closeWriting(let id): hasher.mix("closeWriting", id.number)
    case .hangUp(let id): hasher.mix("hangUp", id.number)
    case .connect(let id, let origin, _, let transport):
      hasher.mix("connect", id.number, UInt64(transport.rawValue))
      origin.mix(into: &hasher)
    case .run(let id, let origin, _):
      hasher.mix("run", id.number)
      origin.mix(into: &hasher)
    case .fault(let fault, let duration, let selectors):
      hasher.mix("fault", UInt64(bitPattern: duration?.nanoseconds ?? -1))
      hasher.mix(fault.archived())
      for selector in selectors { hasher.mix(selector.utf8) }
    case .daemon(let host, let event):
      hasher.mix("daemon", UInt64(host.number))
      event.mix(into: &hasher)
    case .real(let host, let report):
      hasher.mix("real", UInt64(host.number))
      report.mix(into: &hasher)
    case .files(let host, _): hasher.mix("files", UInt64(host.number))
    }
  }
}

extension TraceHasher {
  /// Hashes an enum case's name and numeric values.
  fileprivate mutating func mix(_ name: String, _ numbers: UInt64...) {
    mix(name.utf8)
    for number in numbers { mix(number) }
  }
}

extension Origin {
  fileprivate func mix(into hasher: inout TraceHasher) {
    switch self {
    case .container(let host, let container): hasher.mix("container \(container)", UInt64(host.number))
    case .node(let host): hasher.mix("node", UInt64(host.number))
    case .outside: hasher.mix("outside")
    }
  }
}

extension DaemonEvent {
  /// Hashes only the kind of event, because traces of `swarmlab dockerd` are never compared.
  fileprivate func mix(into hasher: inout TraceHasher) {
    switch self {
    case .started: hasher.mix("started")
    case .told: hasher.mix("told")
    case .stopping: hasher.mix("stopping")
    case .ended: hasher.mix("ended")
    }
  }
}

extension RealEngineReport {
  fileprivate func mix(into hasher: inout TraceHasher) {
    switch self {
    case .image(let image, let name):
      hasher.mix("image \(name)")
      hasher.mix(image.archived())
    case .fetched(let call, let image):
      hasher.mix("fetched \(call)")
      hasher.mix(image.archived())
    case .notFetched(let call, let reason): hasher.mix("notFetched \(call) \(reason)")
    case .started(let process):
      hasher.mix("started")
      hasher.mix(process.archived())
    case .failed(let process, let reason):
      hasher.mix("failed \(reason)")
      hasher.mix(process.archived())
    case .wrote(let process, let stream, let bytes):
      hasher.mix("wrote", UInt64(stream.rawValue))
      hasher.mix(process.archived())
      hasher.mix(bytes)
    case .exited(let process, let code, let isOutOfMemory):
      hasher.mix("exited \(code) \(isOutOfMemory)")
      hasher.mix(process.archived())
    case .talked(let process, let order):
      hasher.mix("talked")
      hasher.mix(process.archived())
      order.mix(into: &hasher)
    }
  }
}

extension NetAction {
  /// Hashes the network actions that a real container's packets can cause.
  fileprivate func mix(into hasher: inout TraceHasher) {
    switch self {
    case .resolve(let question): hasher.mix("resolve \(question.name)")
    case .dial(_, let target, let transport):
      hasher.mix("dial", UInt64(target.ip.raw), UInt64(target.port), UInt64(transport.rawValue))
    case .send(_, let bytes):
      hasher.mix("send")
      hasher.mix(bytes)
    case .finish: hasher.mix("finish")
    case .close: hasher.mix("close")
    case .reset: hasher.mix("reset")
    case .echo(let number, let address, let hops, _): hasher.mix("echo \(number) \(hops)", UInt64(address.raw))
    case .ask, .readInput, .write, .save, .exit: break
    }
  }
}

import Engine
import NIOCore
import NIOPosix
import SimBase
import SimSockets
import World

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The internet, for one real container. The world only makes it up, so names out there are looked up, and TCP connections
/// made, by the lab's process. Private addresses are never outside: they are the lab's own, or nobody's.
@RealActor final class Outside {
  weak var board: PacketRouter?
  private let container: RealContainer
  /// Nil for one that is being made.
  private var connections: [SocketNumber: DuplexStream?] = [:]

  init(of container: RealContainer) { self.container = container }

  private func has(_ address: IPv4Address) -> Bool {
    !address.isPrivate && !container.plan.interfaces.contains { $0.subnet.contains(address) }
      && !container.runtime.nodes.contains { $0.address == address }
  }

  /// Does what the container wants; false where that is for the world to do.
  func takes(_ order: NetOrder) -> Bool {
    switch order {
    case .dial(let socket, let target, .tcp) where has(target.ip):
      connections[socket] = .some(nil)
      Task { await carry(socket, to: target) }
    case .send(let socket, let bytes) where connections[socket] != nil: connections[socket]??.write(bytes)
    case .finish(let socket) where connections[socket] != nil: connections[socket]??.finish()
    case .close(let socket), .reset(let socket):
      guard let duct = connections.removeValue(forKey: socket) else { return false }
      duct?.close()
    case .echo(_, let address, _, _): return has(address)
    default: return false
    }
    return true
  }

  /// Puts the true answer in the place of one that the world has made up; false for all else.
  func takes(_ event: NetEvent) -> Bool {
    guard case .resolved(let question, .addresses(let found)) = event, found.contains(where: has) else { return false }
    Task {
      let answer = try? await onThread { Outside.lookUp(question.name) }
      board?.hear(.resolved(question, answer ?? .failure))
    }
    return true
  }

  func close() { for socket in connections.keys { _ = takes(.close(socket)) } }

  private func carry(_ socket: SocketNumber, to target: SimSockets.SocketAddress) async {
    guard container.plan.leadsOut, !container.node.isCut,
      let address = try? NIOCore.SocketAddress(ipAddress: target.ip.description, port: Int(target.port)),
      let duct = try? await DuplexStream(on: container.runtime.loop, { $0.connect(to: address) })
    else {
      connections[socket] = nil
      board?.hear(.failed(socket, container.node.isCut ? .noRoute : .refused))
      return
    }
    if connections[socket] == nil { return duct.close() }
    connections[socket] = duct
    board?.hear(.connected(socket))
    while let bytes = await duct.read() {
      while connections[socket] != nil, container.node.isCut || board?.backlog(of: socket) ?? 0 > 1 << 20 {
        await rest(milliseconds: 10)
      }
      board?.hear(.received(socket, bytes))
    }
    board?.hear(.finished(socket))
  }

  private nonisolated static func lookUp(_ name: String) -> NameAnswer {
    var hints = addrinfo()
    (hints.ai_family, hints.ai_protocol) = (AF_INET, Int32(IPPROTO_TCP))
    var list: UnsafeMutablePointer<addrinfo>?
    let outcome = getaddrinfo(name, nil, &hints, &list)
    guard outcome == 0, let list else { return outcome == EAI_NONAME ? .unknown : .failure }
    defer { freeaddrinfo(list) }
    return .addresses(
      sequence(first: list) { $0.pointee.ai_next }.map { entry in
        IPv4Address(raw: UnsafeRawPointer(entry.pointee.ai_addr).load(fromByteOffset: 4, as: UInt32.self).bigEndian)
      })
  }
}

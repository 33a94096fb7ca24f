import Engine
import EngineTypes
import SimBase
import SimSockets

/// The lab's end of the line to a running `PlugProgram`.
@RealActor final class Plug {
  let board: PacketRouter
  private let duct: DuplexStream
  private let outside: Outside
  private let lost: (String) -> Void
  private var (streams, frames) = (StreamFrames(), StreamFrames())
  private var complaint = ""
  private var wish = JSON.null
  private var isClosed = false

  init(_ duct: DuplexStream, of container: RealContainer, run: RealProcessID) {
    let outside = Outside(of: container)
    (self.duct, self.outside) = (duct, outside)
    lost = { container.report(.failed(run, $0)) }
    board = PacketRouter {
      duct.write(StreamFrames.frame($0.rawValue, $1))
    } order: { order in
      if !outside.takes(order) { container.report(.talked(run, order)) }
    }
    outside.board = board
  }

  /// Gives the container its addresses, and waits until it has them.
  func setUp(_ plan: RealPlan) async throws {
    follow(plan)
    while let frames = await read() {
      guard let answer = frames.first(where: { $0.kind == PlugFrame.setUp.rawValue }) else { continue }
      if answer.bytes.isEmpty { return }
      complaint = String(decoding: answer.bytes, as: UTF8.self)
      break
    }
    throw RealEngineError("failed to set up container networking on the real engine: \(complaint.trimmed())")
  }

  /// Lets the container join and leave networks as it does in the lab.
  func follow(_ plan: RealPlan) {
    let host = plan.container.host.value
    var resolver = "nameserver 127.0.0.11\n"
    if let domains = host.dnsSearch, !domains.isEmpty { resolver += "search \(domains.joined(separator: " "))\n" }
    resolver += "options \((["ndots:0"] + (host.dnsOptions ?? [])).joined(separator: " "))\n"
    let new: JSON = [
      "addresses": JSON(texts: plan.interfaces.map { "\($0.address)/\($0.subnet.prefixLength)" }),
      "leadsOut": .bool(plan.leadsOut),
      "files": ["/etc/hosts": .string(plan.hosts), "/etc/resolv.conf": .string(resolver)],
    ]
    if new == wish { return }
    wish = new
    board.interfaces = plan.interfaces.map { ($0.address, $0.subnet) }
    duct.write(StreamFrames.frame(PlugFrame.setUp.rawValue, Array(wish.text.utf8)))
  }

  /// Carries what the container says, from now on.
  func carry() {
    Task {
      while let frames = await read() {
        for (kind, bytes) in frames {
          if kind == PlugFrame.packet.rawValue { board.take(packet: bytes) }
          if kind == PlugFrame.name.rawValue { board.take(question: bytes) }
        }
      }
      // Where the whole engine has gone, the container's own end says it better.
      await rest(milliseconds: 1_000)
      if !isClosed { lost("its plug was ended on the real engine, and its network with it") }
    }
    Task {
      while !isClosed {
        await rest(milliseconds: PacketRouter.tickMilliseconds)
        board.tick()
      }
    }
  }

  /// Tells the container what the lab's network has for it.
  func hear(_ event: NetEvent) { if !outside.takes(event) { board.hear(event) } }

  func close() {
    isClosed = true
    duct.close()
    outside.close()
  }

  private func read() async -> [(kind: UInt8, bytes: [UInt8])]? {
    guard let bytes = await duct.read() else { return nil }
    var output: [UInt8] = []
    for (stream, piece) in streams.take(bytes) {
      if stream == 1 { output += piece } else { complaint = String(decoding: piece, as: UTF8.self) }
    }
    return frames.take(output)
  }
}

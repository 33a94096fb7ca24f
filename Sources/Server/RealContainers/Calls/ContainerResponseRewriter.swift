import Engine
import EngineTypes
import NIOConcurrencyHelpers
import SimBase

/// Makes the real engine's errors and statistics speak of the lab's container.
struct ContainerResponseRewriter: Sendable {
  var isError: Bool = false
  private let isStatistics: Bool
  private let replacements: [(real: String, own: String)]
  private let traffic: TrafficCounter?
  private var lines: LineSplitter = LineSplitter()

  @RealContainerActor init(for container: RealContainer, realID: String, isStatistics: Bool) {
    self.isStatistics = isStatistics
    replacements = [(realID, container.id.description), (container.name, container.plan.container.name)]
    traffic = container.sidecar?.traffic
  }

  mutating func rewrite(_ bytes: [UInt8]) -> [UInt8] {
    if isError { return renaming(bytes) }
    guard isStatistics else { return bytes }
    return lines.split(bytes).flatMap { renaming(addingNetworks(to: $0)) + [0x0A] }
  }

  private func renaming(_ bytes: [UInt8]) -> [UInt8] {
    Array(replacements.reduce(String(decoding: bytes, as: UTF8.self)) { $0.replacing($1.real, with: $1.own) }.utf8)
  }

  /// The real engine counts only the traffic on its own networks. The line stays text, since its numbers have 64 bits.
  private func addingNetworks(to line: [UInt8]) -> [UInt8] {
    guard let networks = traffic?.statistics, line.last == UInt8(ascii: "}") else { return line }
    return line.dropLast() + Array(",\"networks\":\(networks.text)}".utf8)
  }
}

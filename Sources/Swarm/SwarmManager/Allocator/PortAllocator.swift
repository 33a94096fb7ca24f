import Addresses
import SimBase
import SwarmModel

/// Allocates the published ports of the routing mesh.
///
/// Host-mode ports are copied from the spec without being allocated, because each node's engine opens them itself.
///
/// Source: moby/swarmkit `manager/allocator/portallocator.go`.
struct PortAllocator: Sendable {
  private var spaces: [PublishedPortAllocator] = Array(repeating: PublishedPortAllocator(), count: 3)

  /// Returns whether the ports that a service's spec asks for are allocated.
  ///
  /// If `atLeaderStart` is true, a dynamically assigned port counts as unallocated, because the new leader must reserve
  /// it again.
  func hasRequiredPorts(_ service: Service, atLeaderStart atStart: Bool = false) -> Bool {
    guard let wanted = service.spec.value.endpoint, let endpoint = service.endpoint else {
      return service.spec.value.endpoint == nil && service.endpoint == nil
    }
    if wanted.ports.count != endpoint.ports.count { return false }
    var held = AllocatedPortSet(endpoint.ports, mode: .ingress)
    for port in wanted.ports where port.mode == .ingress && port.publishedPort != 0 {
      if held.removePort(matching: port) == nil { return false }
    }
    for port in wanted.ports {
      switch port.mode {
      case .ingress: if port.publishedPort == 0 && (held.removePort(matching: port) == nil || atStart) { return false }
      case .host:
        let isKnown = endpoint.ports.contains { $0.mode == .host && $0.targetPort == port.targetPort }
        if !isKnown { return false }
      }
    }
    return true
  }

  /// Returns whether the spec has a host-mode published port that the service's endpoint does not list yet.
  func endpointLacksHostPorts(_ service: Service) -> Bool {
    var held = AllocatedPortSet(service.endpoint?.ports ?? [], mode: .host)
    for port in service.spec.value.endpoint?.ports ?? [] where port.mode == .host && port.publishedPort != 0 {
      if held.removePort(matching: port) == nil { return true }
    }
    return false
  }

  /// Replaces the endpoint's host-mode ports with those of the spec, and keeps its ingress ports.
  func copyHostPortsFromSpec(_ service: inout Service) {
    var endpoint = service.endpoint ?? ServiceEndpoint()
    let wanted = service.spec.value.endpoint
    endpoint.ports =
      endpoint.ports.filter { $0.mode != .host } + (wanted?.ports.filter { $0.mode == .host } ?? [])
    endpoint.spec = wanted
    service.endpoint = endpoint
  }

  /// Allocates a service's ports, explicit ones first and then dynamic ones. Unchanged ports keep their numbers.
  mutating func allocatePorts(for service: inout Service) throws(AllocationError) {
    guard service.spec.value.endpoint != nil else { return }
    let wanted = PortAllocator.portsToAllocate(for: service)
    releasePorts(of: &service)
    if wanted.isEmpty { return }
    var endpoint = service.endpoint ?? ServiceEndpoint()
    for var port in wanted {
      if port.mode == .ingress {
        do {
          if port.publishedPort != 0 {
            try spaces[port.space].reserve(port.publishedPort)
          } else {
            port.publishedPort = try spaces[port.space].allocate()
          }
        } catch {
          service.endpoint = endpoint
          releasePorts(of: &service)
          throw .port(error)
        }
      }
      endpoint.ports.append(port)
    }
    service.endpoint = endpoint
  }

  /// Frees a service's ports.
  mutating func releasePorts(of service: inout Service) {
    for port in service.endpoint?.ports ?? [] where port.mode == .ingress {
      spaces[port.space].release(port.publishedPort)
    }
    service.endpoint?.ports = []
  }

  /// Returns the ports in the service's spec, with the published numbers that the service already holds filled in.
  ///
  /// A port keeps its number as long as its name, protocol and target port stay the same. Ports that still need a
  /// number come last, after host-mode ports and numbered ports.
  static func portsToAllocate(for service: Service) -> [PortConfig] {
    let wanted = service.spec.value.endpoint?.ports ?? []
    guard let endpoint = service.endpoint, endpoint.ports.count == wanted.count else { return wanted }
    var held = AllocatedPortSet(endpoint.ports, mode: .ingress)
    var result: [PortConfig] = []
    for port in wanted where port.mode != .ingress || port.publishedPort != 0 {
      if port.mode == .ingress { _ = held.removePort(matching: port) }
      result.append(port)
    }
    for port in wanted where port.mode == .ingress && port.publishedPort == 0 {
      result.append(held.removePort(matching: port) ?? port)
    }
    return result
  }
}

/// The ports that a service currently holds, for matching against the ports that its spec requests.
private struct AllocatedPortSet {
  private var portsByTarget: [UInt32: [PortConfig]] = [:]

  /// Collects the ports of one publish mode. If two ports are duplicates, the later port wins.
  init(_ all: [PortConfig], mode: PublishMode) {
    for port in all where port.mode == mode {
      portsByTarget[port.targetPort]?.removeAll {
        $0.publishedPort == port.publishedPort && $0.hasSameNameProtocolAndTarget(as: port)
      }
      portsByTarget[port.targetPort, default: []].append(port)
    }
  }

  /// Removes and returns the allocated port that matches `request`. If the request has a published port number, only
  /// that number matches. Otherwise the matching port with the lowest number is chosen.
  mutating func removePort(matching request: PortConfig) -> PortConfig? {
    let ports = portsByTarget[request.targetPort] ?? []
    let fits = ports.indices.filter { index in
      guard ports[index].hasSameNameProtocolAndTarget(as: request) else { return false }
      return request.publishedPort == 0
        ? ports[index].publishedPort != 0 : ports[index].publishedPort == request.publishedPort
    }
    guard let best = fits.min(by: { ports[$0].publishedPort < ports[$1].publishedPort }) else { return nil }
    return portsByTarget[request.targetPort]?.remove(at: best)
  }
}

extension PortConfig {
  fileprivate func hasSameNameProtocolAndTarget(as other: PortConfig) -> Bool {
    name == other.name && `protocol` == other.protocol && targetPort == other.targetPort
  }
  fileprivate var space: Int { Int(`protocol`.rawValue) }
}

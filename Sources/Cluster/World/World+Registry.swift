import Engine
import EngineAPI
import EngineTypes
import SimBase
import SimKernel
import SimSockets
import SwarmNode

// Image transfers to and from registries in the lab are instantaneous, but follow the route of a TCP connection.

extension World {
  /// Answers the requests that a node's engine has made to image registries. Repeats until the engine has no more
  /// requests.
  mutating func answerRegistryCalls(from host: HostID, into out: inout Outbox<EngineResponsePart>) {
    while !nodeSlots[engineOf: host].queues.registryCalls.isEmpty {
      for request in drainRegistryCalls(of: host) {
        let call = redirectingPullOfInventedImage(request, from: host)
        if call.listsPlatforms { announceArchitectures(to: host) }
        let registrysReply = performRegistryCall(call, from: host)
        let reply = servingSharedImage(for: call, inPlaceOf: registrysReply)
        if case .stored = reply { recordPush(of: call.reference) }
        if reply == .outsideLab, tryFetchImageViaRealDocker(call, from: host) { continue }
        if tryFetchSharedCopy(call, after: reply, from: host) { continue }
        let now = now
        withNodeThenFlushSocketOperations(host) { slot in
          slot.node.mutateEngineAndDeliverEvents(at: now) { engine, notices in
            engine.handleRegistryReply(to: call.id, reply: reply, at: now, into: &notices)
          }
        }
      }
      let now = now
      withNodeThenFlushSocketOperations(host) { $0.resumeOpenRequests(at: now, into: &out) }
    }
  }

  private func isRegistry(at verdict: ConnectionRoutingResult) -> Bool {
    guard case .reached(let listener, _) = verdict, let container = listener.container else { return false }
    return self[listener.host].engine.isRegistryListening(in: container, onPort: listener.port)
  }

  private mutating func performRegistryCall(_ call: RegistryRequest, from host: HostID) -> RegistryReply {
    let parts = call.address.split(separator: ":", omittingEmptySubsequences: false)
    let name = parts.first.map(String.init) ?? ""
    if let refusal = replyIfRegistryIsFaulty(to: call) { return refusal }
    if plan.engine.captured?.value.registries.contains(call.address) == true {
      return callExternalRegistry(call, from: host)
    }
    let owner = IPv4Address(name) ?? resolveHostName(name, on: host)
    let isSelf = name == "localhost" || name.hasPrefix("127.") || owner?.isLoopback == true
    let local: IPv4Address = owner.flatMap(machineAddress(listedAs:)) ?? .loopback
    guard let address = isSelf ? local : owner, let number = parts.count > 1 ? UInt16(parts[1]) : 80 else {
      // A name without a dot cannot be an internet host.
      return name.contains(".") ? callExternalRegistry(call, from: host) : .unknownHost
    }
    // The engine connects like any other program on its machine.
    var verdict = routeConnection(from: .node(host), to: SocketAddress(address, number), over: .tcp)
    if parts.count == 1, !isRegistry(at: verdict) {
      let secure = routeConnection(from: .node(host), to: SocketAddress(address, 443), over: .tcp)
      if isRegistry(at: secure) { verdict = secure }
    }
    if case .outside = verdict { return callExternalRegistry(call, from: host) }
    guard case .reached(let listener, let path) = verdict, let container = listener.container, isPathOpen(path) else {
      return .refused
    }
    // A remote registry must use TLS unless it is listed as insecure.
    if !isSelf, !self[host].engine.allowsInsecureRegistry(at: call.address), isRegistry(at: verdict) {
      guard self[listener.host].engine.hasRegistryCertificate(in: container) else { return .plainText }
      if let refusal = self[host].engine.distrust(ofRegistry: call.address) { return .unavailable(refusal) }
    }
    let now = now
    return withNodeThenFlushSocketOperations(listener.host) { slot in
      slot.node.mutateEngineAndDeliverEvents(at: now) { engine, _ in
        engine.handleRegistryRequest(in: container, port: listener.port, request: call)
      }
    } ?? .refused
  }

  /// Returns the error reply of a registry that is down or rate-limited; nil if no such fault applies.
  private mutating func replyIfRegistryIsFaulty(to call: RegistryRequest) -> RegistryReply? {
    for active in faults.active {
      guard case .registry(let name, let failure) = active.fault,
        name == "all" || name == call.server || name == call.address,
        failure == .down || call.isPull
      else { continue }
      faultHits[active.id, default: 0] += 1
      return .unavailable(
        failure == .down
          ? "Get \"https://\(call.server)/v2/\": received unexpected HTTP status: 503 Service Unavailable"
          : "toomanyrequests: You have reached your pull rate limit. "
            + "You may increase the limit by authenticating and upgrading: https://www.docker.com/increase-rate-limit")
    }
    return nil
  }

  /// Answers a request to a registry outside the lab.
  ///
  /// The simulation stores a pushed image only if the image was built in the lab, came from a real engine, or is a
  /// copy under another name. For any other image, the reply is `.outsideLab`, and the image is looked up separately.
  private mutating func callExternalRegistry(_ call: RegistryRequest, from host: HostID) -> RegistryReply {
    if faults.contains(.cut(host)) {
      return .unavailable(
        "Get \"https://\(call.server)/v2/\": dial tcp: lookup \(call.server) on 8.8.8.8:53: "
          + "dial udp 8.8.8.8:53: connect: network is unreachable")
    }
    if let image = call.image, !image.isLocallyCreated, !image.isReal {
      let isCopy = image.persona != call.reference.familiarName && !self[host].engine.config.behavesAsInFormat1
      if !isCopy { return .outsideLab }
    }
    let reply = call.image == nil && outside.isEmpty ? .absent : outside.respond(to: call)
    if reply != .absent { return reply }
    if call.isPull, let refusal = refusalOfUnpushedImage(call.reference, for: host) { return refusal }
    if call.isPull, let image = formerlyInventedImage(call.reference) { return .found(image) }
    guard plan.engine.captured != nil, call.isPull else { return .outsideLab }
    if let refusal = self[host].engine.capturedRefusal(of: call) { return refusal }
    return self[host].engine.capturedRegistryReply(for: call.reference) ?? .outsideLab
  }

  private mutating func drainRegistryCalls(of host: HostID) -> [RegistryRequest] {
    let now = now
    return withNodeThenFlushSocketOperations(host) { slot in
      slot.node.mutateEngineAndDeliverEvents(at: now) { engine, _ in engine.drainRegistryRequests() }
    }
  }
}

extension RegistryRequest {
  fileprivate var server: String { address == "docker.io" ? "registry-1.docker.io" : address }
  var isPull: Bool { image == nil && (reference.tag != nil || reference.digest != nil) }
}

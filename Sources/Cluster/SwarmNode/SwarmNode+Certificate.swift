import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmManager
import SwarmModel
import SwarmWorker

/// Requests the node's TLS certificate. Once it is issued, the node adopts the role in the certificate and schedules
/// its renewal.
///
/// Source: moby/swarmkit `node/node.go`, `ca/renewer.go`, `ca/certificates.go`.
extension SwarmNode {
  /// Schedules the renewal at a random whole minute between 50% and 80% of the certificate's lifetime.
  mutating func scheduleCertificateRenewal(at now: Instant) {
    guard let certificate = swarm?.identity?.certificate else { return }
    let minutes = (certificate.notAfter - certificate.notBefore).seconds / 60
    let low = minutes / 2
    let high = minutes * 8 / 10
    let drawn = low < high ? low + Int64(rng.nextBelow(UInt64(high - low))) : low
    swarm?.renewAt = max(now, certificate.notBefore + .minutes(drawn))
    swarm?.renewalFailures = 0
  }

  mutating func renewCertificate(at now: Instant) {
    swarm?.renewAt = nil
    guard let node = nodeID, swarm?.certificate == nil else { return }
    swarm?.certificate = CertificateRequester(.renew(node), rng: &rng)
    var actions = Outbox<CertificateRequester.OutputAction>()
    swarm?.certificate?.startRequest(at: now, into: &actions)
    performCertificateActions(&actions, at: now)
  }

  mutating func performCertificateActions(
    _ actions: inout Outbox<CertificateRequester.OutputAction>, at now: Instant
  ) {
    while !actions.isEmpty {
      for action in actions.drain() { performCertificateAction(action, at: now, into: &actions) }
    }
  }

  private mutating func performCertificateAction(
    _ action: CertificateRequester.OutputAction, at now: Instant,
    into actions: inout Outbox<CertificateRequester.OutputAction>
  ) {
    switch action {
    case .connect: connectToCA(at: now, into: &actions)
    case .call(let call):
      let caller = RPCCallerIdentity(node: nodeID, ip: advertisedIP)
      swarm?.lastCall += 1
      let number = swarm?.lastCall ?? 0
      switch swarm?.certificateChannel {
      case .remote(let connection):
        uplink.send(.call(number, .ca(call), caller), on: connection)
      case .local:
        var out = Outbox<ManagerAction>()
        swarm?.manager?.value.serveLocalCall(
          .ca(call), from: caller, id: .certificate(number), at: now, rng: &rng, into: &out)
        performManagerActions(&out, at: now)
      case nil: break
      }
    case .disconnect: disconnectFromCA(at: now)
    case .obtained(let certificate, let key, let trust):
      installCertificate(certificate, privateKey: key, trust: trust, at: now)
    case .failed(let refusal): handleCertificateFailure(refusal, at: now)
    }
  }

  private mutating func connectToCA(
    at now: Instant, into actions: inout Outbox<CertificateRequester.OutputAction>
  ) {
    disconnectFromCA(at: now)
    // If this manager's agent had to connect to another manager, the certificate request goes there too.
    let other: String? =
      if case .remote(_, let peer)? = swarm?.agentChannel, swarm?.triesOtherManager == true { peer.addr } else { nil }
    if swarm?.manager != nil, other == nil {
      swarm?.certificateChannel = .local
      swarm?.certificate?.handleConnected(at: now, into: &actions)
      return
    }
    let chosen = other ?? swarm?.joinAddr ?? swarm?.remotes.pickManager(rng: &rng)?.addr
    guard let addr = chosen, let address = NetAddress(addr, defaultPort: SwarmNode.managerPort) else {
      swarm?.certificate?.handleDisconnected(.managerGone, at: now, into: &actions)
      return
    }
    let connection = uplink.dial(to: address)
    connectionPurposes[connection] = .certificate(addr)
    swarm?.certificateChannel = .remote(connection)
  }

  private mutating func disconnectFromCA(at now: Instant) {
    if case .remote(let connection)? = swarm?.certificateChannel {
      connectionPurposes[connection] = nil
      uplink.close(connection)
    }
    swarm?.certificateChannel = nil
  }

  mutating func deliverCertificateReply(_ reply: ManagerRPCReply, at now: Instant) {
    var actions = Outbox<CertificateRequester.OutputAction>()
    switch reply {
    case .ca(.root) where isRootCAOutsideValidity(at: now):
      let text = "error while validating Root CA Certificate: x509: certificate has expired or is not yet valid"
      disconnectFromCA(at: now)
      return handleCertificateFailure(APIError(.system, text), at: now)
    case .ca(let answer): swarm?.certificate?.handleReply(answer, at: now, rng: &rng, into: &actions)
    case .refused(let error):
      swarm?.certificate?.handleReply(.refused(error), at: now, rng: &rng, into: &actions)
    case .dispatcher, .joined, .control, .logs: break
    }
    performCertificateActions(&actions, at: now)
  }

  /// Returns whether the root CA certificate appears expired or not yet valid on this node's clock. The certificate is
  /// assumed to have been issued at time zero.
  ///
  /// Source: moby/swarmkit `ca/certificates.go` (`RootCAExpiration`); cfssl backdates a root certificate by five
  /// minutes.
  private func isRootCAOutsideValidity(at now: Instant) -> Bool {
    let skew = engine.condition.clockSkew
    return skew != .zero && !(Duration.minutes(-5)...Duration.seconds(630_720_000)).contains(now + skew - .zero)
  }

  private mutating func installCertificate(
    _ certificate: Certificate, privateKey key: [UInt8], trust: NodeTLSInfo, at now: Instant
  ) {
    disconnectFromCA(at: now)
    let failures = swarm?.renewalFailures ?? 0
    swarm?.certificate = nil
    let isFirst = swarm?.identity == nil
    var identity = swarm?.identity ?? StoredNodeIdentity()
    identity.certificate = certificate
    identity.node = certificate.node
    identity.trust = trust
    if isFirst {
      identity.advertiseAddr = swarm?.joinAdvertise ?? ""
      identity.listenAddr = swarm?.joinListen ?? ""
      if let addr = swarm?.joinAddr { swarm?.remotes.raiseWeight(of: ManagerAddress(node: nil, addr: addr)) }
      identity.remotes = swarm?.remotes ?? ManagerPicker()
    }
    swarm?.identity = identity
    swarm?.secrets.certificateKey = key
    saveIdentity()
    savePrivateKeysToDisk()
    // A worker stores nothing that needs autolock.
    if certificate.role == .worker { setUnlockKey(nil) }
    reportNodeDescriptionToAgent(at: now)
    scheduleCertificateRenewal(at: now)
    let hasManager = swarm?.manager != nil || swarm?.raftJoin != nil
    if certificate.role == .worker { swarm?.demotionDeadline = nil }
    // A node removed from Raft does not rejoin because of a manager certificate that was issued before its demotion.
    if certificate.role == .manager && !hasManager && swarm?.demotionDeadline == nil {
      startRaftJoin(at: now)
    }
    if certificate.role == .worker && hasManager { stopManager(at: now) }
    if let desired = swarm?.desiredRole, desired != certificate.role {
      scheduleRenewalRetry(failureCount: failures, at: now)
    }
    if isFirst { startAgent(at: now) }
    // A node that started as a manager and is now a worker was waiting only for this certificate.
    if !engine.config.behavesAsInFormat1 { markNodeActiveIfReady(at: now) }
  }

  /// Handles a timeout on a demoted manager that has left Raft and is waiting for a worker certificate.
  ///
  /// At the first timeout, the node requests the certificate itself. At the second timeout, it rejoins Raft.
  mutating func handleDemotionTimeout(at now: Instant) {
    if swarm?.hasAskedForDemotion == false {
      swarm?.hasAskedForDemotion = true
      swarm?.demotionDeadline = now + SwarmMembership.demotionTimeout
      if swarm?.certificate == nil { renewCertificate(at: now) }
      return
    }
    swarm?.demotionDeadline = nil
    startRaftJoin(at: now)
  }

  /// Schedules another certificate renewal, with random exponential backoff. Called when a renewal has failed or has
  /// returned a certificate for the wrong role.
  private mutating func scheduleRenewalRetry(failureCount failures: Int64, at now: Instant) {
    swarm?.renewalFailures = failures + 1
    let bound = min(
      SwarmMembership.renewalBackoff + SwarmMembership.renewalBackoff * (Int64(1) << min(failures, 10)),
      SwarmMembership.maxRenewalBackoff)
    swarm?.renewAt = now + rng.duration(in: .zero..<bound)
  }

  private mutating func handleCertificateFailure(_ refusal: APIError, at now: Instant) {
    swarm?.certificate = nil
    if swarm?.identity != nil {
      scheduleRenewalRetry(failureCount: swarm?.renewalFailures ?? 0, at: now)
      return
    }
    // A first join that failed leaves nothing behind, unless its request has been answered already.
    if let waiting = swarm?.waiting {
      completions.append((waiting, .swarm(.failure(refusal))))
      swarm = nil
    } else {
      swarm?.state = .error(refusal.message)
    }
  }
}

import Crypto
import EngineTypes
import SimBase
import SwarmModel
import SwarmStore

/// A request from a node to the certificate authority (CA).
public enum CARequest: Sendable {
  /// Fetches the root certificate, to verify it against a join token. Needs no authentication.
  case root
  /// Requests a certificate: with a join token for a new node, or as a renewal for an existing node.
  case issue(csr: [UInt8], token: String, availability: Availability, renewing: NodeID?)
  /// Asks for the status of a node's certificate request. The reply is sent once the request has finished.
  case status(NodeID)
}

/// A response from the certificate authority.
public enum CAReply: Sendable {
  /// The root CA.
  case root(RootCA)
  /// The CA has stored the certificate request under this node ID. The certificate may not be signed yet.
  case issued(NodeID)
  /// The result of a finished certificate request, with the root certificate to trust and the CA that issued the
  /// certificate.
  case status(NodeCertificate, NodeTLSInfo)
  /// The request was rejected.
  case refused(SwarmControlAPIError)
}

/// The leader's certificate authority, which admits nodes by join token and signs their certificate requests.
///
/// When a new node's request arrives, one transaction creates its node object and a second signs its certificate. In
/// between, the allocator gives the node its ingress address. The request is still pending at that change, so it is
/// signed again; this is why a new node is updated three times before it is ready. A status call waits until its
/// certificate is issued, has failed or must be rotated.
///
/// As in swarmkit, the certificate expiry is read only when the root or the leader changes, so a new `--cert-expiry`
/// has no effect until then. While an external CA is configured for the root, nothing is signed here; external CAs are
/// never reachable, so such requests stay pending.
///
/// Source: moby/swarmkit `ca/server.go`.
public struct CAServer: LeaderOnlyComponent {
  static let backdate = Duration.hours(1)
  static let defaultExpiry = Duration.hours(2160)
  static let shortestExpiry = Duration.hours(1)
  /// The interval between retries of requests that could not be signed.
  static let retryInterval = Duration.seconds(10)
  /// The time needed to sign a certificate. Source: measured, a real 28.5.2 swarm.
  static let signingTime = Duration.microseconds(1500)

  private struct IssueCertificateRequest: Sendable {
    var ref: ManagerRPCID
    var csr: [UInt8]
    var role: NodeRole
    var availability: Availability
    var renewing: NodeID?
  }

  private var requests: [IssueCertificateRequest] = []
  private var answered: [(ref: ManagerRPCID, node: NodeID)] = []
  /// The certificate requests that are being signed, with their completion times, earliest first. If a node changes in
  /// the store while its request is being signed, the request is signed again.
  private var signing: [(node: NodeID, done: Instant)] = []
  private var waiting: [(ref: ManagerRPCID, node: NodeID)] = []
  /// Whether the simulated signing delay of the oldest certificate request has passed, so that its certificate can be
  /// issued.
  private var hasSigned = false
  /// The nodes whose certificate requests stay pending because only an external CA may sign them.
  private var unsigned = SortedMap<NodeID, Bool>()
  private var retryAt: Instant?
  private var expiry = CAServer.defaultExpiry
  private var rotation = RootRotationReconciler()
  /// The replies that the manager has yet to collect with `drainReplies()` and send.
  public private(set) var replies: [(ref: ManagerRPCID, reply: CAReply)] = []

  public init() {}

  /// Removes and returns the pending replies, in order.
  public mutating func drainReplies() -> [(ref: ManagerRPCID, reply: CAReply)] {
    defer { replies = [] }
    return replies
  }

  /// Handles a node's request for the root certificate, for a new certificate, or for a certificate request's status.
  public mutating func handleRequest(_ call: CARequest, callID ref: ManagerRPCID, in store: Store) {
    guard let cluster = store.cluster?.value else {
      replies.append((ref, .refused(SwarmControlAPIError(.aborted, "CA signer is still starting"))))
      return
    }
    switch call {
    case .root: replies.append((ref, .root(cluster.rootCA)))
    case .issue(let csr, let token, let availability, let renewing):
      if let renewing {
        guard store.nodes.contains(renewing) else {
          let text = "node \(renewing) not found when attempting to renew certificate"
          replies.append((ref, .refused(SwarmControlAPIError(.notFound, text))))
          return
        }
        requests.append(
          IssueCertificateRequest(ref: ref, csr: csr, role: .worker, availability: availability, renewing: renewing))
        return
      }
      guard let role = roleGranted(byJoinToken: token, in: cluster) else {
        let text = "A valid join token is necessary to join this cluster"
        replies.append((ref, .refused(SwarmControlAPIError(.invalidArgument, text))))
        return
      }
      requests.append(IssueCertificateRequest(ref: ref, csr: csr, role: role, availability: availability))
    case .status(let node):
      // The other waiting calls were checked at the last commit, and only a commit can finish their requests.
      replyOrWait(toStatusCall: ref, about: node, in: store)
    }
  }

  /// Cancels a pending call whose client has disconnected.
  public mutating func handleDisconnect(of callID: ManagerRPCID) {
    waiting.removeAll { $0.ref == callID }
    requests.removeAll { $0.ref == callID }
  }

  /// Returns the role that a join token grants, or nil if it matches neither the manager nor the worker token.
  private func roleGranted(byJoinToken token: String, in cluster: Cluster) -> NodeRole? {
    if token == cluster.joinTokens.manager { return .manager }
    return token == cluster.joinTokens.worker ? .worker : nil
  }

  /// Resumes the certificate signing and root rotation that an earlier leader left unfinished.
  public mutating func start(with store: Store, at now: Instant, rng: inout SeededRNG) {
    loadCertificateExpiry(from: store)
    rotation.handleRootChanged(in: store, at: now)
    for (id, node) in store.nodes where needsSignedCertificate(for: node.value) {
      beginSigningCertificate(for: id, at: now)
    }
  }

  /// Starts signing newly stored requests, and tracks the progress of a root rotation.
  public mutating func handleStoreEvent(_ event: StoreEvent, in store: Store, at now: Instant, rng: inout SeededRNG) {
    switch event {
    case .node(_, let new?):
      rotation.handleNodeChanged(new.value, in: store)
      if needsSignedCertificate(for: new.value) { beginSigningCertificate(for: new.value.id, at: now) }
    case .node(let old?, nil):
      rotation.handleNodeRemoved(old.value.id)
      unsigned[old.value.id] = nil
    case .cluster(let old, let new):
      if old?.value.signingCA == new?.value.signingCA && old?.value.rootCA == new?.value.rootCA { return }
      loadCertificateExpiry(from: store)
      rotation.handleRootChanged(in: store, at: now)
    default: break
    }
  }

  private mutating func loadCertificateExpiry(from store: Store) {
    let wanted = store.cluster?.value.spec.nodeCertExpiry ?? CAServer.defaultExpiry
    expiry = wanted < CAServer.shortestExpiry ? CAServer.defaultExpiry : wanted
  }

  private mutating func beginSigningCertificate(for id: NodeID, at now: Instant) {
    signing.append((id, now + CAServer.signingTime))
  }

  /// The next time at which a rotation check, a signature or a retry is due.
  public var nextDeadline: Instant? {
    earliest(earliest(rotation.nextDeadline, retryAt), hasSigned ? nil : signing.first?.done)
  }

  /// Handles the rotation checks, signatures and retries that are due.
  public mutating func handleDeadline(in store: Store, at now: Instant, rng: inout SeededRNG) {
    rotation.handleDeadline(in: store, at: now)
    if let first = signing.first, first.done <= now { hasSigned = true }
    guard let due = retryAt, due <= now else { return }
    retryAt = nil
    for id in unsigned.keys { beginSigningCertificate(for: id, at: now) }
    unsigned.removeAll()
  }

  /// Replies to the status calls whose certificate requests have finished.
  public mutating func didObserveCommit(in store: Store, at now: Instant, rng: inout SeededRNG) {
    if waiting.isEmpty { return }
    let calls = waiting
    waiting = []
    for call in calls { replyOrWait(toStatusCall: call.ref, about: call.node, in: store) }
  }

  private func needsSignedCertificate(for node: Node) -> Bool {
    node.certificate.state == .renew
      || (node.certificate.state == .pending && node.spec.membership == .accepted)
  }

  /// Replies to a status call if the node's certificate request has finished. Otherwise adds the call to `waiting`.
  private mutating func replyOrWait(toStatusCall ref: ManagerRPCID, about id: NodeID, in store: Store) {
    guard let node = store.nodes[id], let cluster = store.cluster else {
      replies.append((ref, .refused(SwarmControlAPIError(.notFound, "NotFound"))))
      return
    }
    switch node.value.certificate.state {
    case .issued, .failed, .rotate:
      let root = cluster.value.rootCA
      let isOfRoot = node.value.certificate.issued.issuer == root.digest
      let trust = NodeTLSInfo(root: root.certificate, issuer: isOfRoot ? root : cluster.value.signingCA)
      replies.append((ref, .status(node.value.certificate, trust)))
    case .unknown, .renew, .pending: waiting.append((ref, id))
    }
  }

  /// Whether there is a request to store or to sign.
  public var wantsToWrite: Bool { !requests.isEmpty || hasSigned || rotation.wantsToWrite }

  /// Signs the stored certificate requests that are due, advances any root CA rotation, and stores new requests.
  public mutating func writeChanges(_ tx: inout Transaction, rng: inout SeededRNG) {
    let done = signing.prefix { $0.done <= tx.now }
    var signed = SortedMap<NodeID, Bool>()
    var count = 0
    for (id, _) in done where !tx.isFull {
      if !signed.contains(id) { signCertificate(for: id, in: &tx) }
      signed[id] = true
      count += 1
    }
    signing.removeFirst(count)
    hasSigned = count < done.count
    rotation.writeChanges(&tx, rng: &rng)
    var storedCount = 0
    while storedCount < requests.count && !tx.isFull {
      let request = requests[storedCount]
      storedCount += 1
      if let node = storeCertificateRequest(request, in: &tx, rng: &rng) { answered.append((request.ref, node)) }
    }
    requests.removeFirst(storedCount)
  }

  /// Replies to each node whose certificate request has just been committed to the store. The node can then ask for the
  /// request's status.
  public mutating func didCommitWrite(in store: Store, at now: Instant) {
    for call in answered { replies.append((call.ref, .issued(call.node))) }
    answered = []
  }

  private mutating func storeCertificateRequest(
    _ request: IssueCertificateRequest, in tx: inout Transaction, rng: inout SeededRNG
  )
    -> NodeID?
  {
    if let id = request.renewing {
      guard var node = tx.store.nodes[id]?.value else {
        let text = "node \(id) not found when attempting to renew certificate"
        replies.append((request.ref, .refused(SwarmControlAPIError(.notFound, text))))
        return nil
      }
      // The certificate in use stays known until the new one is signed: a removal meanwhile must refuse it.
      node.certificate.csr = request.csr
      node.certificate.role = node.role
      node.certificate.state = .renew
      node.certificate.error = ""
      tx.put(node)
      return id
    }
    var node = Node()
    node.id = NodeID(drawnFrom: &rng)
    while tx.store.nodes.contains(node.id) { node.id = NodeID(drawnFrom: &rng) }
    node.role = request.role
    node.spec.desiredRole = request.role
    node.spec.membership = .accepted
    node.spec.availability = request.availability
    node.certificate.role = request.role
    node.certificate.csr = request.csr
    node.certificate.state = .pending
    tx.put(node)
    return node.id
  }

  private mutating func signCertificate(for id: NodeID, in tx: inout Transaction) {
    guard let cluster = tx.store.cluster?.value, var node = tx.store.nodes[id]?.value,
      needsSignedCertificate(for: node) || node.certificate.state == .issued
    else { return }
    if cluster.hasExternalSigner {
      unsigned[id] = true
      if retryAt == nil { retryAt = tx.now + CAServer.retryInterval }
      return
    }
    node.certificate.issued = Certificate(
      node: id, role: node.certificate.role, cluster: cluster, expiry: expiry, at: tx.now)
    node.certificate.state = .issued
    tx.put(node)
  }
}

extension Certificate {
  /// Issues a certificate from the cluster's CA. The default expiry is 90 days, as for the first manager's certificate.
  public init(node: NodeID, role: NodeRole, cluster: Cluster, expiry: Duration? = nil, at now: Instant) {
    self.init()
    self.node = node
    self.role = role
    self.cluster = cluster.id
    issuer = cluster.signingCA.digest
    let minute = Instant.zero + .minutes((now.nanoseconds + 30_000_000_000) / 60_000_000_000)
    notBefore = minute - CAServer.backdate
    notAfter = minute + (expiry ?? CAServer.defaultExpiry)
  }
}

extension Cluster {
  /// Whether an external CA is configured for the root CA that currently signs certificates.
  fileprivate var hasExternalSigner: Bool {
    spec.externalCACerts.contains { given in
      (given.isEmpty ? rootCA.certificate : PEM.normalized(given)) == signingCA.certificate
    }
  }
}

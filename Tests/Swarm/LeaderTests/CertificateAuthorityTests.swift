import EngineTypes
import LeaderRig
import SimBase
import SwarmModel
import SwarmStore
import Testing

@testable import SwarmManager

/// Source: moby/swarmkit `ca/server_test.go`, `manager/keymanager/keymanager_test.go`.
@Suite struct CertificateAuthorityTests {
  private static let (present, next) = (root("present"), root("next"))

  private static func root(_ label: String) -> RootCA {
    var rng = SeededRNG(seed: 3, label: label)
    return RootCA(at: .zero, rng: &rng)
  }

  private static func cluster(_ change: (inout Cluster) -> Void = { _ in }) -> Cluster {
    var cluster = Cluster()
    cluster.id = ClusterID(raw: 1)
    cluster.rootCA = present
    (cluster.joinTokens.worker, cluster.joinTokens.manager) = ("worker-token", "manager-token")
    change(&cluster)
    return cluster
  }

  private static func leader(_ change: (inout Cluster) -> Void = { _ in }, nodes: [Node] = []) -> Rig<CAServer> {
    var rig = Rig(CAServer())
    rig.commit([.putCluster(Shared(cluster(change)))] + nodes.map { .put($0) })
    rig.start()
    return rig
  }

  private static func node(_ n: Int, _ state: CertificateIssuanceState, from issuer: RootCA = present) -> Node {
    var node = Node()
    node.id = nodeID(n)
    node.spec.membership = .accepted
    node.certificate.state = state
    var description = NodeDescription()
    description.trust = NodeTLSInfo(root: present.certificate, issuer: issuer)
    node.description = description
    return node
  }

  private static func states(_ rig: Rig<CAServer>) -> [CertificateIssuanceState] {
    rig.store.nodes.values.map(\.value.certificate.state)
  }

  @Test("a join token creates a node of its role, whose status request is answered only once its certificate is signed")
  func newNodes() throws {
    for (token, role) in [("worker-token", NodeRole.worker), ("manager-token", .manager)] {
      var rig = Self.leader()
      rig.component.handleRequest(
        .issue(csr: [1], token: token, availability: .drain, renewing: nil), callID: ManagerRPCID(1), in: rig.store)
      rig.run(for: .zero)
      let node = try #require(rig.store.nodes.values.first).value
      #expect(node.role == role && node.spec.desiredRole == role && node.spec.availability == .drain)
      #expect(node.spec.membership == .accepted && node.certificate.state == .pending)
      rig.component.handleRequest(.status(node.id), callID: ManagerRPCID(2), in: rig.store)
      #expect(rig.component.drainReplies().map(\.ref) == [ManagerRPCID(1)])
      rig.run(for: .seconds(1))
      guard case .status(let certificate, _)? = rig.component.drainReplies().first?.reply else {
        Issue.record("no status")
        continue
      }
      #expect(certificate.state == .issued && certificate.csr == [1] && certificate.issued.role == role)
      #expect(certificate.issued.issuer == Self.present.digest)
    }
  }

  @Test("no certificate is signed without a valid token, for a removed node, or before the cluster exists")
  func refusals() {
    func refusal(_ rig: inout Rig<CAServer>, _ call: CARequest) -> String {
      rig.component.handleRequest(call, callID: ManagerRPCID(1), in: rig.store)
      rig.run(for: .seconds(1))
      if case .refused(let error)? = rig.component.drainReplies().first?.reply { return error.text }
      return "none"
    }
    var rig = Self.leader()
    for token in ["", "worker", "worker-token "] {
      #expect(
        refusal(&rig, .issue(csr: [1], token: token, availability: .active, renewing: nil))
          == "A valid join token is necessary to join this cluster")
    }
    let gone = nodeID(9)
    #expect(
      refusal(&rig, .issue(csr: [1], token: "", availability: .active, renewing: gone))
        == "node \(gone) not found when attempting to renew certificate")
    #expect(refusal(&rig, .status(gone)) == "NotFound")
    var early = Rig(CAServer())
    early.start()
    #expect(refusal(&early, .root) == "CA signer is still starting")
    #expect(rig.store.nodes.isEmpty)
  }

  @Test("a certificate renewal uses the node's current role and needs no token") func renewal() {
    var rig = Self.leader(nodes: [Self.node(1, .issued)])
    var promoted = Self.node(1, .issued)
    promoted.role = .manager
    rig.commit([.put(promoted)])
    rig.component.handleRequest(
      .issue(csr: [5], token: "", availability: .active, renewing: nodeID(1)), callID: ManagerRPCID(1), in: rig.store)
    rig.run(for: .zero)
    #expect(Self.states(rig) == [.renew])
    rig.run(for: .seconds(1))
    let certificate = rig.store.nodes.values.first?.value.certificate
    #expect(certificate?.state == .issued && certificate?.issued.role == .manager && certificate?.csr == [5])
  }

  @Test("a new leader signs pending certificate requests, except those of nodes that were not accepted") func leftOver()
  {
    var pending = Self.node(2, .pending)
    pending.spec.membership = .pending
    var rig = Self.leader(nodes: [Self.node(1, .pending), pending, Self.node(3, .renew), Self.node(4, .issued)])
    rig.run(for: .seconds(1))
    #expect(Self.states(rig) == [.issued, .pending, .issued, .issued])
    let dates = rig.store.nodes.values.map(\.value.certificate.issued.notAfter)
    #expect(dates[3] == Certificate().notAfter, "it was not signed again")
  }

  @Test("a changed certificate expiry takes effect with the next root CA or the next leader") func expiry() {
    func life(_ rig: inout Rig<CAServer>, _ n: Int) -> Duration? {
      rig.commit([.put(Self.node(n, .pending))])
      rig.run(for: .seconds(1))
      let issued = rig.store.nodes[nodeID(n)]?.value.certificate.issued
      return issued.map { $0.notAfter - $0.notBefore - .hours(1) }
    }
    var rig = Self.leader()
    #expect(life(&rig, 1) == .hours(2160))
    rig.commit([.putCluster(Shared(Self.cluster { $0.spec.nodeCertExpiry = .hours(48) }))])
    #expect(life(&rig, 2) == .hours(2160))
    rig.component = CAServer()
    rig.start()
    #expect(life(&rig, 3) == .hours(48))
  }

  @Test("a root rotation asks thirty nodes to renew every three seconds, skipping those already asked or renewing")
  func batches() {
    let busy: [CertificateIssuanceState] = [.renew, .pending, .rotate]
    var nodes = (1...40).map { Self.node($0, .issued) }
    // Of nodes that are being signed nothing would be left to see, so these are not accepted.
    for (place, state) in busy.enumerated() where state != .renew { nodes[place].certificate.state = state }
    nodes[1].spec.membership = .pending
    var rig = Self.leader({ $0.nextRootCA = Self.next }, nodes: nodes)
    rig.run(for: .zero)
    #expect(Self.states(rig).count { $0 == .rotate } == 31)
    rig.run(for: .milliseconds(2_999))
    #expect(Self.states(rig).count { $0 == .rotate } == 31)
    rig.run(for: .milliseconds(1))
    #expect(Self.states(rig).count { $0 == .rotate } == 39)
    #expect(Self.states(rig)[1] == .pending)
  }

  @Test("a root rotation ends when no node has a certificate from the old root, including by deleting that node")
  func end() throws {
    var rig = Self.leader({ $0.nextRootCA = Self.next }, nodes: (1...3).map { Self.node($0, .issued) })
    rig.commit([.put(Self.node(1, .issued, from: Self.next)), .put(Self.node(2, .issued, from: Self.next))])
    rig.run(for: .seconds(30))
    #expect(rig.store.cluster?.value.rootCA == Self.present)
    rig.commit([.removeNode(nodeID(3))])
    rig.run(for: .seconds(4))
    let cluster = try #require(rig.store.cluster).value
    #expect(cluster.rootCA == Self.next && cluster.nextRootCA == nil && cluster.crossSigned == "")
    #expect(JoinToken(cluster.joinTokens.worker)?.digest == JoinToken.certificateDigest(of: Self.next.certificate))
    #expect(cluster.joinTokens.worker != cluster.joinTokens.manager)
    #expect(rig.component.nextDeadline == nil)
  }

  @Test("cancelling a root rotation leaves pending renewals and the join tokens unchanged")
  func takenBack() {
    var rig = Self.leader({ $0.nextRootCA = Self.next }, nodes: [Self.node(1, .issued)])
    rig.run(for: .seconds(1))
    rig.commit([.putCluster(Shared(Self.cluster()))])
    rig.run(for: .seconds(10))
    #expect(Self.states(rig) == [.rotate])
    #expect(rig.store.cluster?.value.joinTokens.worker == "worker-token")
    #expect(rig.component.nextDeadline == nil)
  }

  @Test("overlay encryption keys are created once, and rotated every twelve hours under the same leader") func keys() {
    var rig = Rig(NetworkKeyManager())
    rig.commit([.putCluster(Shared(Self.cluster()))])
    func clock() -> UInt64 { rig.store.cluster?.value.encryptionKeyClock ?? 0 }
    rig.start()
    rig.run(for: .zero)
    let first = clock()
    #expect(first > 6)
    rig.run(for: .hours(11))
    rig.component = NetworkKeyManager()
    rig.start()
    rig.run(for: .hours(11))
    #expect(clock() == first, "another leader begins its own twelve hours")
    rig.run(for: .hours(25))
    #expect(clock() == first + 6, "three times a key of each of two kinds")
  }
}

import Crypto
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel

/// Obtains a node's TLS certificate. The first request is authorised by a join token, and a renewal by the current
/// certificate.
///
/// A joining node first downloads the root CA certificate, whose digest must match the token. It then submits the
/// signing request. It polls the request's status, with backoff, until the certificate is issued.
///
/// Each call times out after 5 s. There are at most five attempts. A failed join is retried after 2 s, and a failed
/// renewal immediately.
///
/// Source: moby/swarmkit `ca/certificates.go` (`GetRemoteSignedCertificate`, `DownloadRootCA`), `ca/config.go`.
struct CertificateRequester: Sendable {
  /// The reason for requesting a certificate: joining a swarm, or renewal.
  enum RequestReason: Sendable {
    /// The node needs a certificate to join a swarm. If the join token is invalid, the node cannot verify the root CA
    /// certificate. It sends its request anyway, and the CA rejects it.
    case join(JoinToken?, text: String, availability: Availability)
    case renew(NodeID)
  }

  enum OutputAction: Sendable {
    /// Connect to a manager. A joining node connects to the address that it was given; a node that renews its
    /// certificate picks a known manager.
    case connect
    /// Send this call to the certificate authority over the open connection.
    case call(CARequest)
    /// Close the connection.
    case disconnect
    /// The certificate has been issued.
    case obtained(Certificate, key: [UInt8], NodeTLSInfo)
    /// The certificate request has failed and will not be retried.
    case failed(APIError)
  }

  private enum Phase: Sendable {
    case connecting
    case root
    case issuing
    case status
    case betweenStatus
    case pausing
    case done
  }

  static let attempts = 5
  static let pause = Duration.seconds(2)
  static let callTimeout = Duration.seconds(5)
  static let maxStatusPause = Duration.seconds(30)

  let purpose: RequestReason
  /// The private key for the requested certificate.
  private let key: [UInt8]
  /// The digest of the key, which the simulation sends in place of a real certificate signing request (CSR).
  private let csr: [UInt8]
  private var phase = Phase.connecting
  private var round = 1
  private var hasRoot = false
  private var node: NodeID?
  private var statusFailures: Int64 = 0
  /// When the current call times out or, between calls, when the next one is due.
  private(set) var nextDeadline: Instant?

  init(_ purpose: RequestReason, rng: inout SeededRNG) {
    self.purpose = purpose
    key = rng.bytes(32)
    csr = SHA256.digest(key)
  }

  private var isJoin: Bool { if case .join = purpose { true } else { false } }

  mutating func startRequest(at now: Instant, into out: inout Outbox<OutputAction>) {
    phase = .connecting
    nextDeadline = now + CertificateRequester.callTimeout
    out.post(.connect)
  }

  mutating func handleConnected(at now: Instant, into out: inout Outbox<OutputAction>) {
    guard case .connecting = phase else { return }
    nextDeadline = now + CertificateRequester.callTimeout
    if isJoin && !hasRoot {
      phase = .root
      out.post(.call(.root))
    } else {
      requestCertificateIssuance(at: now, into: &out)
    }
  }

  /// Handles a connection to the manager that has failed or closed, by either reconnecting or failing the current
  /// attempt.
  mutating func handleDisconnected(_ error: APIError, at now: Instant, into out: inout Outbox<OutputAction>) {
    switch phase {
    case .pausing, .done: break
    case .status, .betweenStatus:
      // The request is already stored, so any manager can report its status.
      phase = .connecting
      nextDeadline = now + CertificateRequester.callTimeout
      out.post(.connect)
    case .connecting, .root, .issuing: retryOrFail(error, at: now, into: &out)
    }
  }

  mutating func handleReply(
    _ reply: CAReply, at now: Instant, rng: inout SeededRNG, into out: inout Outbox<OutputAction>
  ) {
    switch (reply, phase) {
    case (.refused(let error), .root), (.refused(let error), .issuing):
      retryOrFail(APIError(error), at: now, into: &out)
    case (.refused, .status): delayNextStatusPoll(at: now, rng: &rng)
    case (.root(let root), .root):
      if case .join(let token?, _, _) = purpose, JoinToken.certificateDigest(of: root.certificate) != token.digest {
        let expected = token.hexDigest ?? token.digest
        retryOrFail(
          APIError(.system, "remote CA does not match fingerprint. Expected: \(expected)"), at: now, into: &out)
        return
      }
      hasRoot = true
      requestCertificateIssuance(at: now, into: &out)
    case (.issued(let id), .issuing):
      node = id
      requestIssuanceStatus(at: now, into: &out)
    case (.status(let certificate, let trust), .status):
      // Only the certificate for this signing request counts; an older one is ignored.
      if certificate.state == .issued && certificate.csr == csr {
        phase = .done
        nextDeadline = nil
        out.post(.obtained(certificate.issued, key: key, trust))
      } else {
        delayNextStatusPoll(at: now, rng: &rng)
      }
    default: break
    }
  }

  mutating func handleDeadline(at now: Instant, rng: inout SeededRNG, into out: inout Outbox<OutputAction>) {
    guard let due = nextDeadline, due <= now else { return }
    nextDeadline = nil
    switch phase {
    case .done: break
    case .pausing: startRequest(at: now, into: &out)
    case .betweenStatus: requestIssuanceStatus(at: now, into: &out)
    case .status: delayNextStatusPoll(at: now, rng: &rng)
    case .connecting, .root, .issuing:
      retryOrFail(APIError(SwarmControlAPIError(.deadlineExceeded, "context deadline exceeded")), at: now, into: &out)
    }
  }

  private mutating func requestCertificateIssuance(at now: Instant, into out: inout Outbox<OutputAction>) {
    if node != nil {
      requestIssuanceStatus(at: now, into: &out)
      return
    }
    phase = .issuing
    nextDeadline = now + CertificateRequester.callTimeout
    switch purpose {
    case .join(_, let text, let availability):
      out.post(.call(.issue(csr: csr, token: text, availability: availability, renewing: nil)))
    case .renew(let id): out.post(.call(.issue(csr: csr, token: "", availability: .active, renewing: id)))
    }
  }

  private mutating func requestIssuanceStatus(at now: Instant, into out: inout Outbox<OutputAction>) {
    guard let node else { return }
    phase = .status
    nextDeadline = now + CertificateRequester.callTimeout
    out.post(.call(.status(node)))
  }

  /// Delays the next poll of the certificate's issuance status by a random time. The upper bound of the delay grows
  /// with each poll: 2 s, 3 s, 5 s … 30 s.
  private mutating func delayNextStatusPoll(at now: Instant, rng: inout SeededRNG) {
    statusFailures += 1
    let bound = min(
      CertificateRequester.maxStatusPause, .seconds(1) + .seconds(1) * (Int64(1) << min(statusFailures - 1, 6)))
    phase = .betweenStatus
    nextDeadline = now + rng.duration(in: .zero..<bound)
  }

  private mutating func retryOrFail(_ error: APIError, at now: Instant, into out: inout Outbox<OutputAction>) {
    out.post(.disconnect)
    if round == CertificateRequester.attempts {
      phase = .done
      nextDeadline = nil
      out.post(.failed(error))
      return
    }
    round += 1
    if isJoin {
      phase = .pausing
      nextDeadline = now + CertificateRequester.pause
    } else {
      startRequest(at: now, into: &out)
    }
  }
}

extension APIError {
  /// The error for a lost connection to the CA, such as when this node's own manager has stopped.
  static let managerGone = APIError(SwarmControlAPIError(.unavailable, "error reading from server: EOF"))
}

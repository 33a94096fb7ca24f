import SimBase
import SwarmModel

/// Limits each node to three re-registrations in a sliding window of 8 s.
///
/// The first registration never counts.
///
/// Source: moby/swarmkit `manager/dispatcher/nodes.go`, `CheckRateLimit`.
struct RegistrationRateLimiter: Sendable {
  static let window = Duration.seconds(8)
  static let limit = 3

  private struct AttemptCounter: Sendable {
    var attempts = 0
    var since: Instant
  }

  private var rates = SortedMap<NodeID, AttemptCounter>()

  /// Counts a registration, and returns false if the node exceeds the rate limit.
  mutating func tryAdmitRegistration(_ node: NodeID, at now: Instant) -> Bool {
    guard var rate = rates[node] else {
      rates[node] = AttemptCounter(since: now)
      return true
    }
    if now - rate.since > Self.window { rate.attempts = 0 }
    rate.attempts += 1
    if rate.attempts > Self.limit { return false }
    rate.since = now
    rates[node] = rate
    return true
  }

  /// Discards the state of a removed node.
  mutating func removeNode(_ node: NodeID) { rates[node] = nil }
}

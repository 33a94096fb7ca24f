import NIOCore

/// A rate limiter that uses the token bucket algorithm.
struct TokenBucketRateLimiter {
  private let burst: Double
  private let perSecond: Double
  private var tokens: Double
  private var updatedAt: NIODeadline = .now()

  init(burst: Double, perSecond: Double) {
    self.burst = burst
    self.perSecond = perSecond
    tokens = burst
  }

  private func availableTokens(at now: NIODeadline) -> Double {
    min(burst, tokens + Double((now - updatedAt).nanoseconds) / 1e9 * perSecond)
  }

  /// Whether the bucket has refilled completely.
  var isFull: Bool { availableTokens(at: .now()) >= burst }

  /// Consumes `count` tokens and returns true, or returns false if too few are available.
  mutating func tryConsume(_ count: Int = 1) -> Bool {
    let now = NIODeadline.now()
    tokens = availableTokens(at: now)
    updatedAt = now
    if tokens < Double(count) { return false }
    tokens -= Double(count)
    return true
  }
}

import SimBase

/// The reason that a client is blocked.
package enum EngineClientWaitReason {
  /// The client waits for a response, or for more of one. `isPending` returns whether it is still waiting.
  case response(isPending: () -> Bool)
  /// The client sleeps, usually between two polls.
  case sleep

  /// How often a `WaitObserver` is called while a client waits.
  package static let reportInterval: Duration = .milliseconds(500)
}

/// A callback that is invoked repeatedly, on the waiting thread, for as long as a client waits.
package typealias WaitObserver = (EngineClientWaitReason) -> Void

import SimBase

/// Why a client makes no progress.
package enum ClientWait {
  /// It waits for a response, or for more of one. `isPending` tells whether it still does.
  case response(isPending: () -> Bool)
  /// It sleeps, usually between two polls.
  case sleep

  /// How much waiting passes between two calls of an observer.
  package static let reportInterval: Duration = .milliseconds(500)
}

/// Is called repeatedly, on the waiting thread, for as long as a client waits.
package typealias WaitObserver = (ClientWait) -> Void

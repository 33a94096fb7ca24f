import Engine
import NIOConcurrencyHelpers
import NIOCore
import SimBase
import SimKernel
import World

/// Lets the lab's server write to the real engine's files, and take snapshots of them.
extension RealContainerRuntime {
  /// How long a reader waits for a snapshot from an engine that does not answer.
  private static let snapshotTimeoutMilliseconds: Int = 20_000
  /// How long a client waits for the acknowledgement of a write.
  private static let writeTimeoutMilliseconds: Int = 120_000

  /// Sends the simulation's writes to the real engine. The future fails if they have not all arrived.
  package nonisolated func writeFiles() -> EventLoopFuture<Void> {
    loop.makeFutureWithTask {
      try await withTimeout(milliseconds: Self.writeTimeoutMilliseconds) { try await self.files.write() }
    }
  }

  /// Like `writeFiles`, and also restores the volumes that the real engine has lost.
  package nonisolated func checkVolumes() -> EventLoopFuture<Void> {
    loop.makeFutureWithTask {
      try await withTimeout(milliseconds: Self.writeTimeoutMilliseconds) {
        try await self.files.queue.perform { _ = try await self.files.synchronize() }
      }
    }
  }

  /// Like `takeSnapshots`. The future succeeds even if the earlier snapshots stay.
  package nonisolated func requestSnapshots(of select: @escaping @Sendable (World) -> [LabPath]) -> EventLoopFuture<
    Void
  > {
    loop.makeFutureWithTask { await self.takeSnapshots(of: select) }
  }

  func takeSnapshots(shownIn container: ContainerID, onNode node: Int) async {
    await takeSnapshots { $0.realPaths(shownIn: container, on: HostID(node)) }
  }

  /// Gives the simulation the present files of the paths that `select` returns. A failure is kept for `status`.
  func takeSnapshots(of select: @escaping @Sendable (World) -> [LabPath]) async {
    do {
      let hasTaken: Bool = try await withTimeout(milliseconds: Self.snapshotTimeoutMilliseconds) { [files] in
        try await files.tryTakeSnapshots(select)
      }
      if hasTaken { snapshotFailure.withLockedValue { $0 = nil } }
    } catch { snapshotFailure.withLockedValue { $0 = "\(error)" } }
  }
}

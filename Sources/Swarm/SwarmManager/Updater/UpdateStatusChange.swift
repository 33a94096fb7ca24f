import SimBase
import SwarmModel
import SwarmStore

/// A change of a service's update status, written by a rolling update.
///
/// The write is skipped if the service no longer has an update status, because that means that the service was updated
/// again meanwhile.
///
/// Source: moby/swarmkit `manager/orchestrator/update/updater.go` (`startUpdate` … `completeUpdate`).
enum UpdateStatusChange: Sendable {
  /// Marks the service's update as in progress.
  case begin
  /// The update or rollback is paused, with this status message.
  case pause(String)
  /// Restores the service's previous spec. If there is no previous spec, nothing is written and the update never
  /// completes.
  case rollBack(String)
  /// The update, or the rollback, is complete.
  case complete

  /// Writes this update status change to the service with the given ID.
  func write(to id: ServiceID, in tx: inout Transaction) {
    guard var service = tx.store.services[id]?.value else { return }
    switch self {
    case .begin:
      if service.updateStatus != nil { return }
      var status = UpdateStatus()
      status.state = .updating
      status.message = "update in progress"
      status.startedAt = tx.now
      service.updateStatus = status
    case .pause(let message):
      guard var status = service.updateStatus else { return }
      status.state = status.state == .rollbackStarted ? .rollbackPaused : .paused
      status.message = message
      service.updateStatus = status
    case .rollBack(let message):
      guard var status = service.updateStatus, let previous = service.previousSpec else { return }
      status.state = .rollbackStarted
      status.message = message
      service.updateStatus = status
      service.spec = previous
      service.specVersion = service.previousSpecVersion
      service.previousSpec = nil
      service.previousSpecVersion = 0
    case .complete:
      guard var status = service.updateStatus else { return }
      let wasRollback = status.state == .rollbackStarted
      status.state = wasRollback ? .rollbackCompleted : .completed
      status.message = wasRollback ? "rollback completed" : "update completed"
      status.completedAt = tx.now
      service.updateStatus = status
    }
    tx.put(service)
  }
}

extension Service {
  /// Whether an update or a rollback is under way.
  package var isUpdating: Bool { updateStatus?.state == .updating || updateStatus?.state == .rollbackStarted }
}

import Control
import SimBase

/// The prompts of a cluster, one for the laptop and for each node, and what their programs share.
package final class Prompts {
  package let backend: any ClusterBackend
  /// The name by which `--name` may call the lab.
  let labName: String?
  /// What a prompt begins with where it has not been used here yet.
  package var storedState: (LabPlace) -> PromptState? = { _ in nil }
  /// How many bytes the files of a place may take.
  package var fileSpace: Int = 256 << 20
  package private(set) var sessions: [LabPlace: PromptSession] = [:]
  /// How many programs run now, and how many the present command has started.
  var runningPrograms: Int = 0
  var startedPrograms: Int = 0

  /// What starting a command costs, and each further program in it: the start of a CLI.
  package static let startTime: Duration = .milliseconds(40)

  package init(on backend: any ClusterBackend, labName: String? = nil) {
    (self.backend, self.labName) = (backend, labName)
  }

  package var scheduler: Scheduler { backend.scheduler }

  package func session(at place: LabPlace) -> PromptSession {
    let session = sessions[place] ?? PromptSession(at: place, storedState(place), among: self)
    sessions[place] = session
    return session
  }

  /// Ends all shells and their background jobs.
  package func close() {
    for place in sessions.keys.sorted() { sessions[place]?.close() }
    scheduler.wait(atMost: .seconds(1)) { self.runningPrograms == 0 }
    // The tasks that only waited for a shell end, too.
    scheduler.wait(atMost: .zero)
    sessions = [:]
  }
}

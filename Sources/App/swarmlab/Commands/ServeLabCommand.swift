import ArgumentParser
import ClusterControl
import ExperimentBackends
import LabClient
import LabServer
import LabStore
import Lessons
import LiveBackend
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The hidden command with which `up` starts a lab's server in the background.
struct ServeLabCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "serve", abstract: "Serve a lab; `up` starts this.", shouldDisplay: false)

  @OptionGroup var lab: LabNameOption
  @Flag var allowOtherUsers: Bool = false

  func run() throws {
    try ServeLabCommand.runDetachedServer { ready in
      let folder = try lab.existingLabFolder()
      guard
        let hold = try LabLock.inheritedFromParentProcess(folder)
          ?? folder.acquireLock(holdingGlobalLock: folder.folders.acquireGlobalLock())
      else {
        throw LabError.alreadyRunning(folder.name, pid: folder.holder?.pid)
      }
      var process = LabServerMain(
        try folder.enterAsWorkingDirectory(), checkExercise: IsolatedExerciseCheck.run,
        report: { ServeLabCommand.sendStartupStatusToParent("progress \($0)") },
        remark: {
          CurrentProcess.log($0)
          ServeLabCommand.sendStartupStatusToParent("remark \($0)")
        })
      process.sampler = LabSample.sampler
      process.openLab = { opener in
        try CapturedLab.open(with: opener) { ServeLabCommand.sendStartupStatusToParent("output \($0)") }
      }
      try process.run(holding: hold, allowingOtherUsers: allowOtherUsers, isForeground: false, ready: ready)
    }
  }

  /// Runs a server as a detached child process, and reports success or failure of its start to the `ServerLauncher`.
  static func runDetachedServer(_ serve: (_ ready: () -> Void) throws -> Void) throws {
    ServerLauncher.detachFromTerminal()
    var isReady = false
    do {
      try serve {
        ServeLabCommand.sendStartupStatusToParent("ready")
        close(ServerLauncher.reportDescriptor)
        isReady = true
      }
    } catch {
      // Once the server is ready, the descriptor is closed, and its number may belong to another file.
      if !isReady {
        ServeLabCommand.sendStartupStatusToParent("failed \("\(error)".split(separator: "\n").joined(separator: " "))")
      }
      CommandLineIO.writeError("swarmlab: \(error)")
      throw ExitCode(1)
    }
  }

  private static func sendStartupStatusToParent(_ line: String) {
    let text = line + "\n"
    write(ServerLauncher.reportDescriptor, text, text.utf8.count)
  }
}

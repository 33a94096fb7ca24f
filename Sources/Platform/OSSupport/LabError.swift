import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// An error in creating, starting or controlling a lab. Its description gives the cause and suggests a remedy.
public enum LabError: Error, Sendable, Equatable {
  /// No lab has this name.
  case unknownLab(String, known: [String])
  /// The lab has no node of this name.
  case unknownNode(String, lab: String, known: [String])
  /// The lab exists but its server is not running.
  case notRunning(String)
  /// The lab is still starting, and its nodes do not accept requests yet.
  case stillStarting(String)
  /// `swarmlab up` was run for a lab that is already running.
  case alreadyRunning(String, pid: Int32?)
  /// The lab was created with options that differ from the requested ones.
  case madeDifferently(String, what: String)
  /// A Unix socket path is too long for clients.
  case pathTooLong(String)
  /// Another program is listening on the address.
  case addressInUse(String)
  /// Binding the address failed for a reason other than it being in use.
  case cannotListen(String, reason: String)
  /// A system call failed. The associated values are the attempted operation, its target (such as a path), and `errno`.
  case system(doing: String, String, Int32)
  /// One of the lab's files is corrupt.
  case damaged(String, why: String)
  /// A file was written in a newer format than this build supports.
  case laterFormat(String, Int)
  /// The server exited before it was ready; `lastOutput` is the last text that it printed.
  case serverEnded(lab: String, lastOutput: String)
  /// Another process stopped the lab server before the server had finished starting.
  case endedWhileStarting(String)
  /// The user pressed ^C; the message describes the resulting state.
  case interrupted(String)
  /// The server rejected the request with this message.
  case refused(String)
  /// A command-line value is invalid.
  case malformed(String)
  /// The run neither passed nor failed. For example, a lab file has no commands, or the fault to inject was already
  /// active.
  case undecided(String)

  /// The process exit code: 64 for a usage error, 2 for an inconclusive run, 130 after ^C, and otherwise 1.
  public var exitCode: Int32 {
    switch self {
    case .malformed: 64
    case .undecided: 2
    case .interrupted: 130
    case .unknownLab, .unknownNode, .notRunning, .stillStarting, .alreadyRunning, .madeDifferently, .pathTooLong,
      .addressInUse, .cannotListen, .system, .damaged, .laterFormat, .serverEnded, .endedWhileStarting, .refused:
      1
    }
  }
}

extension LabError: CustomStringConvertible {
  /// Returns the system's message for an `errno` value: `no such file or directory`.
  public static func systemMessage(of code: Int32) -> String { errnoMessage(code) }

  /// The message shown to the user.
  public var description: String {
    switch self {
    case .unknownLab(let name, let known):
      let others = known.isEmpty ? "" : "; --name picks one of those that there are: \(abbreviatedList(known))"
      return "no lab is called \(name). `swarmlab up\(labNameOptionUnlessDefault(forLab: name))` makes it\(others)."
    case .unknownNode(let name, let lab, let known):
      return
        "lab \(lab) has no node \(name). It has \(known.isEmpty ? "only those that its laptop makes" : abbreviatedList(known))."
    case .notRunning(let name):
      return "lab \(name) is not running. `swarmlab up\(labNameOptionUnlessDefault(forLab: name))` starts it again, "
        + "`swarmlab down\(labNameOptionUnlessDefault(forLab: name))` deletes it with all its data."
    case .stillStarting(let name):
      return
        "lab \(name) is still starting: its nodes answer once it is up. `swarmlab status\(labNameOptionUnlessDefault(forLab: name))` shows "
        + "it, `swarmlab stop\(labNameOptionUnlessDefault(forLab: name))` stops it."
    case .alreadyRunning(let name, let pid):
      let process = pid.map { " (process \($0))" } ?? ""
      return
        "lab \(name) is running already\(process). `swarmlab status\(labNameOptionUnlessDefault(forLab: name))` shows it, "
        + "`swarmlab stop\(labNameOptionUnlessDefault(forLab: name))` stops it and keeps its data, `swarmlab up --name OTHER` makes another."
    case .madeDifferently(let name, let what):
      return
        "lab \(name) was made with \(what). `swarmlab up\(labNameOptionUnlessDefault(forLab: name))` without options resumes it, "
        + "`swarmlab up --name OTHER` makes another, `swarmlab down\(labNameOptionUnlessDefault(forLab: name))` deletes it with all its data."
    case .pathTooLong(let path):
      return "the socket path \(path) is \(path.utf8.count) bytes long, and clients take 100 at most. "
        + "Choose a shorter --name, or set XDG_RUNTIME_DIR to a shorter folder."
    case .addressInUse(let address):
      return "cannot listen on \(address): address already in use. End the program that has it."
    case .cannotListen(let address, let reason):
      return "cannot listen on \(address): \(reason)."
    case .system(let doing, let what, let code):
      return "cannot \(doing) \(displayPath(what)): \(errnoMessage(code)).\(suggestedFix(forErrno: code))"
    case .damaged(let path, let why):
      return
        "\(displayPath(path)) is not a valid lab file: \(why). Put it back from a copy, if there is one; `swarmlab down` would "
        + "delete the whole lab."
    case .laterFormat(let path, let format):
      return
        "\(displayPath(path)) is of format \(format), which a later swarmlab wrote; this one (\(BuildVersion.version)) knows formats up to "
        + "\(BuildVersion.folderFormat). Open the lab with that version or a newer one."
    case .serverEnded(let lab, let message):
      return message.isEmpty
        ? "the server of lab \(lab) ended before it was ready; `swarmlab up --foreground` shows why." : message
    case .endedWhileStarting(let name):
      return
        "lab \(name) was ended from outside while it was starting. `swarmlab up\(labNameOptionUnlessDefault(forLab: name))` starts it."
    case .refused(let message), .malformed(let message), .undecided(let message), .interrupted(let message):
      return message
    }
  }

  /// Returns a path as it should appear in an error message. A path that starts with `./` is made absolute, because the
  /// lab server runs in the lab's folder and not in the user's working directory.
  private func displayPath(_ path: String) -> String { path.hasPrefix("./") ? Files.absolutePath(path) : path }

  /// Returns advice for a file system error.
  private func suggestedFix(forErrno code: Int32) -> String {
    switch code {
    case ENOSPC, EDQUOT, EFBIG: " Free some space and try again: the existing data is unchanged."
    case EACCES, EPERM: " `ls -ld` shows who may use it: change its permissions, or name another path."
    case EROFS: " Set SWARMLAB_HOME to a folder that can be written."
    case ENOTDIR: " Something else is where a folder should be: move it away, or name another folder."
    default: ""
    }
  }

  private func labNameOptionUnlessDefault(forLab name: String) -> String {
    name == LabNameRules.standard ? "" : " --name \(name)"
  }

  private func abbreviatedList(_ names: [String]) -> String {
    names.count <= 12
      ? names.joined(separator: ", ") : names.prefix(10).joined(separator: ", ") + " … \(names.last ?? "")"
  }
}

/// Returns the `strerror` message with a lower-case first letter, for use after a colon.
package func errnoMessage(_ code: Int32) -> String {
  let text = String(cString: strerror(code))
  return text.prefix(1).lowercased() + text.dropFirst()
}

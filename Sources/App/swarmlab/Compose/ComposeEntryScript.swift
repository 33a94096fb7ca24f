import ClusterControl
import DockerCLI
import Engine
import EngineTypes
import OSSupport
import Shell
import SimBase
import Workloads

/// The program that a `docker:dind` service runs in place of the image's entry point, usually a mounted script.
///
/// The laptop's engine knows a machine by the `dockerd` in its command line, so the program runs inside a script that
/// names one. That script also keeps the machine running if the program ends, as it may for a tool that the lab lacks.
struct ComposeEntryScript {
  /// The program with its arguments.
  let commandLine: [String]
  /// How the program's files start `dockerd`, or else the image's default.
  let daemon: DockerdInvocation
  let mentionsDaemon: Bool

  private let ownEntrypoint: [String]

  /// The programs with which a service is a client of the engines, unless its files start one.
  private static let clientPrograms: [Substring] = ["ash", "bash", "docker", "sh"]
  private static let searchPath: [String] = [
    "/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin",
  ]

  /// Returns nil for a service that is a client.
  init?(of service: JSON, in document: JSON) {
    ownEntrypoint = service["entrypoint"].strings
    commandLine = ownEntrypoint + service["command"].strings
    // The script of `sh -c` may call the file.
    let words = commandLine + commandLine.flatMap { ScriptOutline.outermostCommands(of: $0).joined() }
    let texts = words.compactMap { Self.textOfMountedFile($0, of: service, in: document) }
    let found = texts.lazy.compactMap { DockerdInvocation(["sh", "-c", $0]) }.first
    let isMentioned = texts.contains { $0.includes("dockerd") }
    let runsClientProgram = Self.clientPrograms.contains(commandLine.first?.split(separator: "/").last ?? "sh")
    let isDind = service["image"].string?.includes("dind") == true
    let mayStartDaemon = isMentioned && service["privileged"] == true || isDind && !runsClientProgram
    guard found != nil || mayStartDaemon else { return nil }
    mentionsDaemon = isMentioned
    // Such a script usually passes its arguments on.
    let passed = DockerdInvocation(afterEntryPoint: Array(commandLine.dropFirst().drop { !Self.beginsDaemonLine($0) }))
    let passedFlags = runsClientProgram ? [] : passed?.flags ?? []
    let usesDefaultHosts = found?.usesDefaultHosts != false && passed?.usesDefaultHosts != false
    let allFlags = (found?.constantFlags ?? []) + passedFlags
    let isValid = (try? DaemonFlags(arguments: allFlags)) != nil
    daemon = DockerdInvocation(flags: isValid ? allFlags : passedFlags, usesDefaultHosts: usesDefaultHosts)
  }

  /// Returns the service's `entrypoint`, with which the engine also gets `addedFlags`.
  func wrappedEntrypoint(addedFlags: [String]) -> [String] {
    let script = """
      trap 'exit 0' TERM INT
      "$@" & wait $!
      echo "swarmlab: $1 has ended with status $?, and the node goes on without it" >&2
      exec \((daemon.commandLine + addedFlags).map(\.shellWord).joined(separator: " "))
      """
    return ["sh", "-c", script, "sh"] + ownEntrypoint
  }

  private static func beginsDaemonLine(_ word: String) -> Bool { word.contains(/^(--\w|-H|dockerd)/) }

  /// Returns the text of the user's file, or of the config, that a word of a command names in the service's container.
  private static func textOfMountedFile(_ word: String, of service: JSON, in document: JSON) -> String? {
    let folders = [service["working_dir"].string ?? "/"] + (word.contains("/") ? [] : searchPath)
    for path in folders.map({ FileTree.absolutePath(word, from: $0) }) {
      for reference in service["configs"].array ?? [] {
        let name = reference["source"].string ?? ""
        guard FileTree.absolutePath(reference["target"].string ?? name, from: "/") == path else { continue }
        let config = document["configs"][name]
        return config["content"].string ?? config["file"].string.flatMap(readText)
      }
      for mount in service["volumes"].array ?? [] where mount["type"] == "bind" {
        let target = FileTree.normalizedPath(mount["target"].string ?? "")
        guard (path + "/").hasPrefix(target + "/"), let source = mount["source"].string else { continue }
        if let text = readText(source + path.dropFirst(target.count)) { return text }
      }
    }
    return nil
  }

  private static func readText(_ path: String) -> String? {
    guard Files.isRegularFile(path), let bytes = try? Files.readOrRefuse(path, as: .text).get() else { return nil }
    return String(configFile: bytes)
  }
}

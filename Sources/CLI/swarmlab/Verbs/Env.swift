import ArgumentParser
import Control
import EngineTypes
import LabClient
import LabStore
import OSSupport
import SimBase

/// Prints what points a shell's docker at a node, and its other programs into the lab.
struct Env: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "env", abstract: "Print the lines that point docker at a node, for `eval`.",
    discussion: """
      With --proxy, programs such as curl reach the nodes by their addresses and names in the lab, too: \
      http://192.168.99.101:8080, http://worker1:8080. By HTTP they reach nothing else then, but for what no_proxy names.
      """)

  @OptionGroup var lab: LabOption
  @Flag(help: "Print the lines that restore the variables as they were before `env`.") var unset = false
  @Flag(help: "Let programs reach the lab's addresses and names by HTTP; with --unset, no longer.") var proxy = false
  @Option(help: "The syntax of the lines; that of the calling shell if left out.") var shell: ShellDialect?
  @Argument(help: "The node; without one, the laptop's own Docker in the lab, whose containers are the nodes.")
  var node: String?

  /// Holds the earlier values of the variables that `env` has changed, as JSON in Base64; null stands for unset.
  static let savedVariable: String = "SWARMLAB_SAVED_ENV"

  private static let dockerVariables: [String] = ["DOCKER_HOST"] + ShellStart.strayVariables
  private static let proxyVariables: [String] = ["http_proxy", "no_proxy"]

  private var dialect: ShellDialect { shell ?? .ofCaller }
  private var changed: [String] { Env.dockerVariables + (proxy ? Env.proxyVariables : []) }

  private var saved: [JSON.Field] {
    let bytes = Terminal.environment(Env.savedVariable).flatMap { Base64.bytes($0) } ?? []
    return ((try? JSON.parse(bytes))?.fields ?? []).filter {
      (Env.dockerVariables + Env.proxyVariables).contains($0.key)
    }
  }

  func run() throws {
    for line in try unset ? restoringLines() : settingLines() { Terminal.say(line) }
  }

  private func settingLines() throws -> [String] {
    let folder = try lab.existing()
    if let node { try folder.checkMachine(node) }
    try folder.checkRuns()
    var saved = saved
    for name in changed where !saved.contains(where: { $0.key == name }) {
      saved.append(JSON.Field(name, Terminal.environment(name).map(JSON.string) ?? .null))
    }
    var lines = [
      dialect.set("DOCKER_HOST", to: try node.map(folder.sockets.host) ?? folder.laptopHost()),
      dialect.unset(ShellStart.strayVariables),
      dialect.set(Env.savedVariable, to: Base64.text(Array(JSON.object(saved).text.utf8))),
    ]
    if proxy { lines += try proxyLines(of: folder) }
    let words = [proxy ? "--proxy" : nil, node].compactMap { $0 }.map { " " + $0 }.joined()
    return lines + [
      "# Run this command to point docker at \(node ?? "the laptop's own Docker in the lab"):",
      "# " + dialect.evaluating("\(Terminal.program) env\(lab.typed)\(words)"),
    ]
  }

  private func restoringLines() -> [String] {
    let saved = saved
    if saved.isEmpty {
      // `env` has not run in this shell. The user's own engine stays, and so does that of `swarmlab shell`.
      let isLabs = Terminal.environment("DOCKER_HOST").map { (try? LabFolders.current().isOfLab($0)) == true }
      let clears = isLabs ?? (Terminal.environment("DOCKER_CONTEXT") == nil)
      return clears && Terminal.environment("SWARMLAB_LAB") == nil ? [dialect.unset(changed)] : []
    }
    // The semicolons are for `eval $(…)` without quotes, which joins the lines.
    let restored = saved.compactMap { field in field.value.string.map { dialect.set(field.key, to: $0) + ";" } }
    return restored + [dialect.unset(saved.filter(\.value.isNull).map(\.key) + [Env.savedVariable])]
  }

  private func proxyLines(of folder: LabFolder) throws -> [String] {
    guard let address = try ControlClient(folder).get("/ports")["proxy"].string else {
      throw LabError.refused(
        "lab \(folder.name) has no proxy, since none of its loopback addresses had a port free. `\(Terminal.program) "
          + "ports\(lab.typed)` shows where published ports answer without one.")
    }
    // The laptop's own programs are not for the lab's proxy.
    return [dialect.set("http_proxy", to: "http://\(address)"), dialect.set("no_proxy", to: "localhost,127.0.0.1")]
  }
}

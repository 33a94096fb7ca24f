import ArgumentParser
import Control
import LabClient
import LabStore
import OSSupport

/// The built-in docker.
struct Docker: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "docker",
    abstract: "The built-in docker: at $DOCKER_HOST if that is a lab's, else at the first manager.",
    usage: "swarmlab docker [--name <lab>] <docker's own arguments>")

  @OptionGroup var lab: LabOption
  @Argument(parsing: .captureForPassthrough, help: "What docker is to do.") var arguments: [String] = []

  /// The words of a docker command line, and the lab that it names; nil where the command line is another verb's.
  ///
  /// They are docker's to read, odd ones like `-=` and `--help` too, so that the verbs' parser never sees them.
  static func words(_ line: [String]) -> (arguments: [String], lab: String?)? {
    var rest = line.dropFirst()
    guard rest.popFirst() == "docker" else { return nil }
    var lab: String?
    if let word = rest.first, word.hasPrefix("--name=") {
      lab = String(word.dropFirst(7))
      rest = rest.dropFirst()
    } else if rest.first == "--name", rest.count > 1 {
      lab = rest.dropFirst().first
      rest = rest.dropFirst(2)
    }
    if rest.first == "--" { rest = rest.dropFirst() }
    return (Array(rest), lab)
  }

  /// Only called where `words` did not know the command line for docker's.
  func run() throws { throw BuiltInDocker.run(arguments, at: try Docker.host(of: lab.name, for: arguments)) }

  /// `$DOCKER_HOST` where it points into a lab and no lab is named, else the laptop of the lab whose shell this is, else the
  /// first node, which is a manager if any is. A lab that began without nodes has only its laptop.
  ///
  /// What tells of docker itself needs no lab.
  static func host(of name: String?, for words: [String]) throws -> String {
    do {
      return try host(of: name)
    } catch let error as LabError {
      let about = ["help", "--version", "-v", "-h"]
      if words.isEmpty || words.contains("--help") || about.contains(words[0]) { return "unix:///var/run/docker.sock" }
      throw error
    }
  }

  private static func host(of name: String?) throws -> String {
    let folders = try LabFolders.current()
    let isStandard = name == nil || name == LabName.standard
    if isStandard, let host = Terminal.environment("DOCKER_HOST"), folders.isOfLab(host) { return host }
    let own = name == nil ? Terminal.environment("SWARMLAB_LAB") : nil
    let lab = name ?? LabName.standard
    try LabName.check(lab, "lab")
    let folder = try folders.existing(lab)
    try folder.checkRuns()
    guard own == nil, let first = try folder.plan().nodes.first else { return try folder.laptopHost() }
    return folder.sockets.host(first.name)
  }
}

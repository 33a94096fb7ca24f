import ArgumentParser
import EngineServer
import EngineTypes
import LabBook

/// The verbs for a teacher and for a student.
extension LabVerb {
  /// Judges what somebody did in a running lab.
  struct Check: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "check", abstract: "Tell which exercises of a file are done in a running lab, and what is missing.")
    @Option(help: ArgumentHelp("Which running lab; in a lab's shell, that one.", valueName: "lab")) var name: String?
    @Argument(help: "The file with the exercises.") var file: String
    @Argument(help: "The exercises to check; all if none is named.") var exercises: [String] = []

    func run() throws {
      let document = try LabSources.read(file)
      let known = document.checks.map(\.name)
      if known.isEmpty {
        throw DoorError.undecided("\(file) has no exercises: they stand in blocks that begin with ```check.")
      }
      for exercise in exercises where !known.contains(exercise) {
        throw DoorError.malformed("\(file) has no exercise '\(exercise)'. It has \(known.joined(separator: ", ")).")
      }
      let runner = LabRunner(document, file: file, on: try lab(for: document))
      let findings = document.checks.filter { exercises.isEmpty || exercises.contains($0.name) }.map(runner.judge)
      for finding in findings { Terminal.say(finding.text) }
      Terminal.say("\(findings.count(where: \.isPassed)) of \(findings.count) done")
      if !findings.allSatisfy(\.isPassed) { throw ExitCode(1) }
    }

    private func lab(for document: LabDocument) throws -> RunningLab {
      let name = name ?? Terminal.environment("SWARMLAB_LAB") ?? LabName.standard
      try LabName.check(name, "lab")
      let folder = try LabFolders.current().existing(name)
      let (control, laptop) = (try ControlClient(folder), try folder.laptopHost())
      return try RunningLab(
        document, control: { path, body in try body.map { try control.post(path, $0) } ?? control.get(path) },
        connect: { (place) throws(EngineUnreachable) in
          try SocketClient(host: place == .laptop ? laptop : folder.sockets.host(place.name))
        })
    }
  }
}

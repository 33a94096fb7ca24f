import ArgumentParser
import ClusterControl
import LabClient
import LabStore
import OSSupport
import SimBase

/// The `swarmlab save` command, which writes a running lab to a file that `up --from` can open.
struct SaveLabCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "save", abstract: "Write a running lab into one file, for `up --from` on any machine.",
    discussion:
      "The file holds the lab's secrets, tokens and files, and its history since its last start.\n\nExample:\n  swarmlab save homework.swarmlab"
  )

  @OptionGroup var lab: LabNameOption
  @Argument(help: "The file to write.") var file: String
  @Flag(help: "Overwrite the file even if it is not a saved lab.") var force: Bool = false

  func run() throws {
    let client = try lab.makeControlClient()
    if Files.exists(file), !Files.isRegularFile(file) {
      throw LabError.refused("\(file) is not a regular file: name one, such as \(lab.name).swarmlab.")
    }
    if Files.size(of: file) > 0, !force, try !SavedLabFile.isSavedLab(at: file) {
      throw LabError.refused("\(file) exists, and is not a saved lab: name another file, or add --force.")
    }
    let (bytes, instant) = try client.exportSavedLab(asOf: nil)
    try SavedLabFile.write(bytes, to: file)
    CommandLineIO.printWithReadableVirtualTimes(
      "Lab \(lab.name) at \(instant) s is saved in \(file); `\(CommandLineIO.program) up --from FILE` opens it.\n")
    CommandLineIO.printLine(
      "The file holds the lab's secrets, join tokens and passwords unencrypted, removed ones too.")
  }
}

import ArgumentParser
import LabBook

extension LabVerb {
  /// Steps through labs.
  struct Play: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "play",
      abstract: "Step through a lab: Enter runs its next command, a line of your own runs before it.")
    @OptionGroup var options: LabRunOptions

    func run() throws {
      for file in options.files {
        var player = LabPlayer(try options.runner(of: file), show: Terminal.say) { readLine() }
        Terminal.complain("Enter runs the command that is shown; or type one of your own, or `quit`.")
        player.play()
      }
    }
  }
}

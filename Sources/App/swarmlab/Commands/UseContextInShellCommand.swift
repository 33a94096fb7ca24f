import ArgumentParser
import DockerMachineCLI
import EngineTransport
import EngineTypes
import LabClient
import LabStore
import OSSupport

/// `docker context use` inside `swarmlab shell`.
///
/// The shell sets `DOCKER_HOST`, so that no client library reaches the user's real engine, and that variable overrides
/// a context. So the choice goes into a file of this shell, which the wrappers of docker read.
struct UseContextInShellCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "use-context", shouldDisplay: false)

  static let fileVariable: String = "SWARMLAB_SHELL_CONTEXT"

  /// The first lines of a wrapper. A `DOCKER_HOST` that the script has set itself still wins, as it does elsewhere.
  static var wrapperLines: String {
    """
    if [ "$1 $2 $#" = "context use 3" ] && [ "${3#-}" = "$3" ]; then exec \(CommandLineIO.executable.shellQuoted) use-context "$3"; fi
    if [ -s "$\(fileVariable)" ] && [ "${DOCKER_HOST:-$SWARMLAB_SHELL_HOST}" = "$SWARMLAB_SHELL_HOST" ]; then
      read -r swarmlab_context DOCKER_HOST <"$\(fileVariable)"
      export DOCKER_HOST
      if [ "$*" = "context show" ]; then exec echo "$swarmlab_context"; fi
    fi
    """
  }

  @Argument var context: String

  func run() throws {
    guard let file = CommandLineIO.environmentVariable(Self.fileVariable) else {
      throw LabError.refused("this shell is older than its lab's programs. Open `swarmlab shell` again.")
    }
    if context == "default" {
      try Files.removeFile(file)
    } else {
      try Files.replaceUserFile(file, with: Array("\(context) \(try addressInLab())\n".utf8))
    }
    CommandLineIO.printLine(context)
    CommandLineIO.writeError("Current context is now \"\(context)\"")
  }

  private func addressInLab() throws -> String {
    let address: String
    do throws(EngineUnreachableError) { address = try DockerClientSettings().endpoint(ofContext: context).host } catch {
      throw LabError.refused(error.reason)
    }
    if try LabFolderLocator.current().isLabHost(address) { return address }
    if address.hasPrefix("ssh://"), try !NodeLogin.find([RemoteLocation(destination: address).host]).isEmpty {
      return address
    }
    throw LabError.refused(
      "the context \(context) leads to \(address), which is no node of a lab, and this shell's docker stays in the lab. `swarmlab status` lists the nodes."
    )
  }
}

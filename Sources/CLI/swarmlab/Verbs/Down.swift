import ArgumentParser
import Control
import DockerCLI
import LabClient
import LabStore
import OSSupport
import RealContainers

/// Ends a lab and leaves nothing behind.
struct Down: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "down", abstract: "End a lab and remove all that it has.")

  @OptionGroup var lab: LabOption

  func run() throws {
    let folder = try lab.folder().isAbandonedCopy ? lab.folder() : lab.existing()
    let engine = (try? folder.plan())?.realEngine
    let remainders = try folder.clear()
    do { try folder.contexts.removeAll() } catch {
      Terminal.complain("swarmlab: the lab's Docker contexts stay: \(error.message). Use `docker context rm -f`.")
    }
    do throws(RealEngineError) { try engine?.clear() } catch {
      throw LabError.refused(
        "lab \(folder.name) is gone, but what has the label swarmlab.lab=\(folder.name) on its real engine is not: \(error). "
          + "The next lab of this name with real containers clears it away.")
    }
    Terminal.say("Lab \(folder.name) is gone.")
    for remainder in remainders { Terminal.complain("\(remainder)") }
  }
}

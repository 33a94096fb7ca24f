import ArgumentParser
import ClusterControl
import LabStore
import OSSupport

/// The lab that a command takes on a terminal if it names none, the standard one does not exist, and there is one other.
enum OnlyLab {
  /// Nil if there is no such lab. The first use says on standard error which lab it is.
  static let name: String? = {
    guard CommandLineIO.canAsk, CommandLineIO.environmentVariable("SWARMLAB_LAB") == nil,
      let labs = try? LabFolderLocator.current().labs, labs.count == 1, labs[0].name != LabNameRules.standard
    else { return nil }
    CommandLineIO.writeError("swarmlab: using \(labs[0].name), the only lab.")
    return labs[0].name
  }()

  /// Names that lab in a command, unless the command makes a lab, or deletes any part of one.
  static func select(for command: inout any ParsableCommand) {
    if var verb = command as? any ClusterControlSubcommand, verb.keepsHistory, verb.lab.givenName == nil {
      verb.lab.givenName = name
      command = verb
    } else if var verb = command as? any TakesOnlyLab, verb.needsLab, verb.lab.givenName == nil {
      verb.lab.givenName = name
      command = verb
    }
  }
}

/// A command that needs an existing lab, and deletes nothing.
private protocol TakesOnlyLab: ParsableCommand {
  var lab: LabNameOption { get set }
  var needsLab: Bool { get }
}

extension TakesOnlyLab {
  var needsLab: Bool { true }
}

extension OpenShellCommand: TakesOnlyLab {
  /// A script without a node gets an empty lab, in which it can make machines.
  var needsLab: Bool { command == nil || node != nil }
}

extension ShellEnvCommand: TakesOnlyLab {
  var needsLab: Bool { !unset }
}

extension CreateNodeContextCommand: TakesOnlyLab {}
extension DashboardCommand: TakesOnlyLab {}
extension ForkLabCommand: TakesOnlyLab {}
extension HistoryReportCommand: TakesOnlyLab {}
extension LabStatusCommand: TakesOnlyLab {}
extension ListPortsCommand: TakesOnlyLab {}
extension NodeExecCommand: TakesOnlyLab {}
extension PrintTraceHashCommand: TakesOnlyLab {}
extension SaveLabCommand: TakesOnlyLab {}
extension StopLabCommand: TakesOnlyLab {}

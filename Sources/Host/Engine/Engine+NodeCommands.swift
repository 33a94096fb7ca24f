import Shell
import SimBase
import Workloads

/// What a command that administers a node has to say.
public struct NodeCommandReply: Sendable, Error {
  public var output: String = ""
  public var error: String = ""
  /// Nil while it goes on.
  public var code: Int32? = 0

  public init(output: String = "", error: String = "", code: Int32? = 0) {
    (self.output, self.error, self.code) = (output, error, code)
  }
}

struct NodeCommandCaller: Sendable, Equatable {
  let owner: ProcessOwner
  let external: ExternalID
}

/// `systemctl`, `ufw` and their like in a container that is a machine. The engine passes them to the world as `MachineNews`.
extension Engine {
  /// Passes a command on; false where it is none of them.
  mutating func startNodeCommand(
    _ command: ExternalCommand, _ external: ExternalID, for owner: ProcessOwner, in number: ContainerNumber
  ) -> Bool {
    guard machineFlags(of: number) != nil, let words = NodeTools.command(command.arguments) else { return false }
    memory.nextProgram += 1
    let id = memory.nextProgram
    memory.nodeCommands[id] = NodeCommandCaller(owner: owner, external: external)
    noteMachine(number) { .command($0, id: id, words) }
    return true
  }

  /// Forgets a command whose process was signalled; false where there is none.
  mutating func endNodeCommand(_ external: ExternalID, of owner: ProcessOwner) -> Bool {
    let caller = NodeCommandCaller(owner: owner, external: external)
    return memory.nodeCommands.first { $0.value == caller }.flatMap { memory.nodeCommands.removeValue($0.key) } != nil
  }

  /// Whether a process still waits for a command.
  public func awaitsNodeCommand(_ id: Int) -> Bool { memory.nodeCommands.contains(id) }

  public mutating func answerNodeCommand(
    _ id: Int, with reply: NodeCommandReply, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    guard let caller = memory.nodeCommands[id] else { return }
    if reply.code != nil { memory.nodeCommands[id] = nil }
    for (stream, text) in [(OutputStream.output, reply.output), (.error, reply.error)] where !text.isEmpty {
      step(caller.owner, .wrote(caller.external, stream, Array(text.utf8)), at: now, into: &out)
    }
    if let code = reply.code { step(caller.owner, .ended(caller.external, code), at: now, into: &out) }
    rescheduleOwner(caller.owner)
  }
}

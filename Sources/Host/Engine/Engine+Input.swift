import SimBase
import Workloads

extension Engine {
  /// Writes bytes from an attached client to the stdin of a container's main process.
  public mutating func sendInput(
    to key: ContainerKey, _ bytes: [UInt8], at now: Instant, into out: inout Outbox<EngineNotice>
  ) throws(EngineError) {
    let number = try find(key)
    let config = disk.containers[existing: number].config.value
    guard config.openStdin else { return }
    if !hasBegun(number) {
      memory.earlyInput[number, default: EarlyInput()].bytes += bytes
      return
    }
    if !config.tty || isReal(number) {
      step(.main(number), .bytes(bytes), at: now, into: &out)
      reschedule(number)
      return
    }
    let atPrompt = memory.running[number]?.process?.isAtPrompt ?? false
    for effect in memory.running[existing: number].terminal.type(bytes, atPrompt: atPrompt) {
      switch effect {
      case .echo(let shown): write(shown, to: .output, of: number, at: now, into: &out)
      case .input(let line): step(.main(number), .bytes(line), at: now, into: &out)
      case .endOfInput: step(.main(number), .endOfInput, at: now, into: &out)
      case .signal(let signal): step(.main(number), .signal(signal), at: now, into: &out)
      }
    }
    reschedule(number)
  }

  /// Closes an attached client's side of a container's stdin. The process sees end of file only if `StdinOnce` is set.
  public mutating func closeInput(
    of key: ContainerKey, at now: Instant, into out: inout Outbox<EngineNotice>
  ) throws(EngineError) {
    let number = try find(key)
    let config = disk.containers[existing: number].config.value
    if !config.openStdin || !config.stdinOnce || config.tty { return }
    if !hasBegun(number) {
      memory.earlyInput[number, default: EarlyInput()].hasEnded = true
      return
    }
    step(.main(number), .endOfInput, at: now, into: &out)
    reschedule(number)
  }

  /// Delivers the input that a client sent before the main process started. Clients attach before starting a container.
  mutating func deliverEarlyInput(_ number: ContainerNumber, at now: Instant, into out: inout Outbox<EngineNotice>) {
    guard let early = memory.earlyInput.removeValue(number) else { return }
    let id = disk.containers[existing: number].id
    if !early.bytes.isEmpty { try? sendInput(to: .id(id), early.bytes, at: now, into: &out) }
    if early.hasEnded { try? closeInput(of: .id(id), at: now, into: &out) }
  }

  private func hasBegun(_ number: ContainerNumber) -> Bool {
    switch memory.running[number]?.phase {
    case .starting, nil: false
    case .running, .ending: true
    }
  }
}

/// Stdin data buffered for a container or exec whose process has not started yet.
struct EarlyInput: Sendable {
  var bytes: [UInt8] = []
  var hasEnded = false
}

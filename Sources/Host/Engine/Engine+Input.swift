import SimBase
import Workloads

extension Engine {
  /// Writes bytes from an attached client to the stdin of a container's main process.
  public mutating func sendInput(
    to key: ContainerReference, bytes: [UInt8], at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    let config = disk.containers[existing: number].config.value
    guard config.openStdin else { return }
    if !hasProcessStarted(number) {
      memory.earlyInput[number, default: BufferedStdin()].bytes += bytes
      return
    }
    if !config.tty || runsOnRealDocker(number) {
      stepProcess(.main(number), input: .bytes(bytes), at: now, into: &out)
      rescheduleContainerTimer(number)
      return
    }
    let atPrompt = memory.running[number]?.simulated?.process?.isAtPrompt ?? false
    for effect in memory.running[existing: number].simulated?.terminal.processKeyboardInput(bytes, atPrompt: atPrompt)
      ?? []
    {
      switch effect {
      case .echo(let shown): writeContainerOutput(shown, to: .output, of: number, at: now, into: &out)
      case .input(let line): stepProcess(.main(number), input: .bytes(line), at: now, into: &out)
      case .endOfInput: stepProcess(.main(number), input: .endOfInput, at: now, into: &out)
      case .signal(let signal): stepProcess(.main(number), input: .signal(signal), at: now, into: &out)
      }
    }
    rescheduleContainerTimer(number)
  }

  /// Closes an attached client's side of a container's stdin. The process sees end of file only if `StdinOnce` is set.
  public mutating func closeInput(
    of key: ContainerReference, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    let config = disk.containers[existing: number].config.value
    if !config.openStdin || !config.stdinOnce || config.tty { return }
    if !hasProcessStarted(number) {
      memory.earlyInput[number, default: BufferedStdin()].hasEnded = true
      return
    }
    stepProcess(.main(number), input: .endOfInput, at: now, into: &out)
    rescheduleContainerTimer(number)
  }

  /// Delivers the stdin data that a client sent before the container's main process started. Such data can exist
  /// because clients attach first and start the container afterwards.
  mutating func deliverBufferedStdin(
    to containerNumber: ContainerNumber, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let early = memory.earlyInput.removeValue(containerNumber) else { return }
    let id = disk.containers[existing: containerNumber].id
    if !early.bytes.isEmpty { try? sendInput(to: .id(id), bytes: early.bytes, at: now, into: &out) }
    if early.hasEnded { try? closeInput(of: .id(id), at: now, into: &out) }
  }

  private func hasProcessStarted(_ containerNumber: ContainerNumber) -> Bool {
    switch memory.running[containerNumber]?.phase {
    case .starting, nil: false
    case .running, .ending: true
    }
  }
}

/// Stdin data buffered for a container or exec whose process has not started yet.
struct BufferedStdin: Sendable {
  var bytes: [UInt8] = []
  var hasEnded = false
}

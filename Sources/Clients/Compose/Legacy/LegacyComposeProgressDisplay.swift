import DockerCLI
import SimBase

/// Shows progress in the format of docker-compose 1.29: `Creating shop_web_1 ... done`.
///
/// Creating and starting a container are shown as one step. In a pipe, a step's line is printed when it begins and
/// again when it ends. On a terminal, the line is updated in place. Source: docker/compose 1.29.2 `compose/parallel.py`
/// (`ParallelStreamWriter`).
final class LegacyComposeProgressDisplay: ComposeProgressDisplay {
  private struct ContainerProgressLine {
    var title: String
    var isDone = false
  }

  private let call: ComposeInvocation
  private var lines: [ContainerProgressLine] = []
  private var width = 0

  init(_ call: ComposeInvocation) {
    self.call = call
    super.init(session: call.session, mode: call.mode, title: "")
  }

  private static let verbs = [
    "Creating": "Creating", "Recreate": "Recreating", "Starting": "Starting", "Stopping": "Stopping",
    "Removing": "Removing", "Restarting": "Restarting", "Killing": "Killing",
  ]

  override func reportProgress(
    of id: String, status: String, state: ResourceProgressState = .working, text: String = "", parent: String? = nil
  ) {
    guard let (kind, name) = id.splitOnce(" ") else { return }
    switch (kind, status) {
    case ("Network", "Creating"): call.session.printError("Creating network \(name.goQuoted) with the default driver")
    case ("Volume", "Creating"): call.session.printError("Creating volume \(name.goQuoted) with default driver")
    case ("Network", "Removing"), ("Volume", "Removing"):
      call.session.printError("Removing \(kind.lowercased()) \(name)")
    case ("Service", "Building"): call.session.printError("Building \(name)")
    case ("Container", "Running"): call.session.printError("\(name) is up-to-date")
    case ("Container", _): updateLine(named: displayName(name), status: status, state: state)
    default: break
    }
  }

  /// Returns the name to show in a container's progress line. `docker-compose start` shows the service's name, and
  /// other commands show the container's name.
  private func displayName(_ name: String) -> String {
    guard call.command == "start" else { return name }
    let parts = name.split(separator: "_")
    return parts.count > 2 ? parts.dropFirst().dropLast().joined(separator: "_") : name
  }

  override func reportInitialStatus(ofContainers names: [String], status: String) {
    if let verb = Self.verbs[status] { width = max(width, names.map { "\(verb) \(displayName($0))".count }.max() ?? 0) }
    super.reportInitialStatus(ofContainers: names, status: status)
  }

  private func updateLine(named name: String, status: String, state: ResourceProgressState) {
    let isOpen = lines.contains { !$0.isDone && $0.title.hasSuffix(" " + name) }
    if let verb = Self.verbs[status] {
      if isOpen { return }
      let title = "\(verb) \(name)"
      width = max(width, title.count)
      lines.append(ContainerProgressLine(title: title))
      call.session.host.write(Array("\(title.padded(to: width)) ... \r\n".utf8), to: .error)
    } else if state == .failed {
      finishLine(named: name, result: "error", colourCode: "31")
    } else if ["Started", "Stopped", "Removed", "Killed"].contains(status) {
      finishLine(named: name, result: "done", colourCode: "32")
    }
  }

  private func finishLine(named name: String, result resultText: String, colourCode colour: String) {
    guard let index = lines.lastIndex(where: { !$0.isDone && $0.title.hasSuffix(" " + name) }) else { return }
    lines[index].isDone = true
    let title = lines[index].title.padded(to: width)
    var text = "\(title) ... \(resultText)\r\n"
    if call.mode == .terminal {
      let up = lines.count - index
      text = "\u{1B}[\(up)A\u{1B}[2K\r\(title) ... \u{1B}[\(colour)m\(resultText)\u{1B}[0m\r\u{1B}[\(up)B"
    }
    call.session.host.write(Array(text.utf8), to: .error)
  }

  /// Marks all unfinished lines as done, such as those of containers that were created but not started.
  override func finish() {
    for line in lines where !line.isDone {
      finishLine(named: line.title.splitOnce(" ")?.after ?? "", result: "done", colourCode: "32")
    }
    super.finish()
  }
}

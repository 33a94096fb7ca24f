import ClusterControl
import DockerCLI
import Shell

/// `less` and `more` in the dashboard's terminals.
extension BuiltInProgramProcess {
  /// Whether somebody can page through the output. A lesson's block never waits for a key.
  private var canPage: Bool {
    shell.console.hasPager && !shell.console.isScripted && shell.process.writesToShellOutput(id)
  }

  func runPager(named name: String, arguments: [String]) -> Int {
    let options: PagerOptions
    do { options = try PagerOptions(program: name, arguments: arguments) } catch {
      return printMessageAndReturnStatus(
        "\(name): \(error.option) is not supported; the options are -E, -F, -I, -N, -R, -S and +G\n", status: 1)
    }
    if options.paths.isEmpty, isTerminal(.input) {
      return printMessageAndReturnStatus(
        "\(name): missing filename: use `\(name) FILE` or `COMMAND | \(name)`\n", status: 1)
    }
    var unreadPaths = (options.paths.isEmpty ? ["-"] : options.paths)[...]
    var status = 0
    func readChunk() -> [UInt8]? {
      while let path = unreadPaths.first {
        if path == "-", let bytes = readInput() { return bytes }
        unreadPaths.removeFirst()
        if path == "-" { continue }
        do { return try readFile(path) } catch {
          status = printMessageAndReturnStatus("\(name): \(path): \(error.reason)\n", status: 1)
        }
      }
      return nil
    }
    if canPage {
      showInPager(PagerContent(options), readChunk: readChunk)
    } else {
      while let bytes = readChunk() { write(bytes, to: .output) }
    }
    return isInterrupted ? 130 : status
  }

  /// Shows the input as it arrives, until the user closes the pager. Without any input no pager opens, so that it
  /// does not hide the error of the command before it.
  private func showInPager(_ content: PagerContent, readChunk: @escaping () -> [UInt8]?) {
    let console = shell.console
    while true {
      guard let bytes = readChunk() else { return }
      content.append(bytes)
      let fitsScreen = content.state == .reading && content.lineCount < console.visibleRows
      guard content.options.printsShortText, fitsScreen else { break }
      write(bytes, to: .output)
    }
    console.pager = content
    backend.scheduler.startTask {
      while content.state == .reading, console.pager === content {
        if let bytes = readChunk() { content.append(bytes) } else { content.state = .complete }
        console.notifyOfChange()
      }
    }
    backend.scheduler.wait { console.pager !== content || self.isInterrupted }
    if console.pager === content { console.pager = nil }
  }
}

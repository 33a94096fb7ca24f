import Shell
import SimBase

/// Simulates `ps`, `pgrep`, `pidof` and `kill -0`.
///
/// **Differs from Docker:** `ps` has busybox's columns in every image, since a process's resource use is not modelled.
struct ProcessListing {
  private enum Column: String {
    case pid, user, uid, time, comm, args, cmd, command

    var title: String { [.comm, .args].contains(self) ? "COMMAND" : rawValue.uppercased() }

    var width: Int {
      switch self {
      case .pid, .uid, .time: 5
      case .user: 8
      case .comm, .args, .cmd, .command: 16
      }
    }
  }

  let rows: [ProcessListRow]
  /// The container's files, for the names of its users.
  let files: FileTree

  func runPs(_ options: ParsedToolArguments) throws(ToolArgumentError) -> BuiltinCommandResult {
    func list(_ name: String) -> [String] {
      options.allValues(of: name).flatMap { $0.split(separator: ",") }.map(String.init)
    }
    var columns: [Column] = []
    var titles: [String] = []
    for field in list("o").isEmpty ? ["pid", "user", "time", "args"] : list("o") {
      let parts = field.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      guard let column = Column(rawValue: parts[0]) else { throw .notModelled("the column '\(parts[0])'") }
      columns.append(column)
      titles.append(parts.dropFirst().first ?? column.title)
    }
    var shown = rows
    if options.hasOption("p") || options.hasOption("C") {
      shown = rows.filter { list("p").contains(String($0.containerPID)) || list("C").contains($0.programName) }
    }
    var lines = shown.map { row in columns.map { cell(of: row, in: $0) } }
    if !options.hasOption("no-headers"), !titles.allSatisfy(\.isEmpty) { lines.insert(titles, at: 0) }
    var text = ""
    for cells in lines {
      for (cell, column) in zip(cells.dropLast(), columns) { text += cell.padded(to: column.width) + " " }
      text += (cells.last ?? "") + "\n"
    }
    return BuiltinCommandResult(code: shown.isEmpty ? 1 : 0, output: text)
  }

  func runPgrep(_ options: ParsedToolArguments) -> BuiltinCommandResult {
    guard let pattern = options.operands.first,
      let regex = try? PosixRegex(
        options.hasOption("x") ? "^(\(pattern))$" : pattern, isExtended: true, ignoresCase: false)
    else { return BuiltinCommandResult(code: 2, error: "pgrep: give one valid regular expression\n") }
    var found = rows.filter { row in
      row.programName != "pgrep" && regex.matches(Array((options.hasOption("f") ? row.command : row.programName).utf8))
    }
    if options.hasOption("n") { found = found.suffix(1) }
    if options.hasOption("o") { found = Array(found.prefix(1)) }
    let lines = found.map { row in
      if options.hasOption("a") { return "\(row.containerPID) \(row.command)\n" }
      return options.hasOption("l") ? "\(row.containerPID) \(row.programName)\n" : "\(row.containerPID)\n"
    }
    return BuiltinCommandResult(
      code: found.isEmpty ? 1 : 0, output: options.hasOption("c") ? "\(found.count)\n" : lines.joined())
  }

  func runPidof(_ options: ParsedToolArguments) -> BuiltinCommandResult {
    let names = options.operands.map { String($0.split(separator: "/").last ?? "") }
    var found = rows.filter { names.contains($0.programName) }.map(\.containerPID).sorted(by: >).map(String.init)
    found.removeAll(where: options.allValues(of: "o").contains)
    if found.isEmpty { return BuiltinCommandResult(code: 1) }
    let shown = found.prefix(options.hasOption("s") ? 1 : found.count)
    return BuiltinCommandResult(output: options.hasOption("q") ? "" : shown.joined(separator: " ") + "\n")
  }

  /// Runs `kill -0`, which only asks whether processes exist.
  func probe(_ processIDs: ArraySlice<String>) -> BuiltinCommandResult {
    let missing = processIDs.filter { text in !rows.contains { $0.containerPID == Int(text) } }
    let lines = missing.map { "sh: can't kill pid \($0): No such process\n" }
    return BuiltinCommandResult(code: missing.isEmpty ? 0 : 1, error: lines.joined())
  }

  private func cell(of row: ProcessListRow, in column: Column) -> String {
    switch column {
    case .pid: String(row.containerPID).leftPadded(to: column.width)
    case .uid: String(row.user).leftPadded(to: column.width)
    case .user: String(UserIdentity.userName(of: row.user, in: files).prefix(column.width))
    case .time: " 0:00"
    case .comm: row.programName
    case .args, .cmd, .command: row.command
    }
  }
}

extension ProcessListRow {
  fileprivate var programName: String { Self.programName(in: command) }

  /// Returns the name of the executable. An image's entry point script replaces itself with the program that follows it.
  static func programName(in command: String) -> String {
    let words = command.split(separator: " ")
    let path = words.first { !$0.hasSuffix("entrypoint.sh") } ?? command[...]
    return String(path.split(separator: "/").last ?? path)
  }
}

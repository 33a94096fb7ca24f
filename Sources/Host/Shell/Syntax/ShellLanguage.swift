/// Checks whether a shell script is complete, and lists the commands that the shell implements.
public enum ShellLanguage {
  /// Returns whether a script is complete: no quote, here-document, parenthesis or compound command is open, and it
  /// does not end in a backslash. A script with any other syntax error counts as complete.
  public static func isComplete(_ script: String) -> Bool {
    let backslashes = script.reversed().prefix { $0 == "\\" }.count
    if backslashes % 2 == 1 { return false }
    if let error = ShellParser.parseScript(script, isBash: true).error { return !error.isIncomplete }
    return !ShellParser.endsInUnterminatedHereDocument(script)
  }

  /// The names of all builtins and applets, sorted.
  public static let ownCommands: [String] =
    (Applet.names + ShellBuiltin.allCases.map(\.rawValue)).sorted()
}

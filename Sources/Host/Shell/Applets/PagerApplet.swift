import SimBase

/// The `less` and `more` applets. They copy their input, as the real ones do when their output is not a terminal.
enum PagerApplet {
  /// The options that change only how a screen looks or scrolls, and so have no effect without one.
  private static let screenOptions: [String] = "cdEeFfIiKMmNnQqRrSXw".map(String.init)

  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var reader = CommandLineOptionReader(invocation.arguments)
    while let option = reader.nextOption() {
      if !screenOptions.contains(option) { return invocation.failWithError("invalid option -- '\(option)'") }
    }
    // An operand such as `+G` is the position at which the screen starts.
    let paths = reader.operands.filter { !$0.hasPrefix("+") }
    if paths.isEmpty, invocation.terminals.contains(0) { return invocation.failWithError("missing filename") }
    return .filter(CatFilter(), paths)
  }
}

import SimBase

/// The shell completions for a partial `docker` command line, derived from the command tree and usage lines.
package enum DockerShellCompletion: Equatable {
  /// A fixed list of candidates: command names or flags.
  case words([String])
  /// The word being typed should be completed with the name of an existing object. The associated value is the kind of
  /// object, such as `SERVICE`, `NODE` or `FILE`.
  case names(of: String)

  /// Computes the completions for the arguments typed after `docker`. `plugins` are additional commands.
  package init(after typedArguments: [String], wantsFlag: Bool, plugins: [CLICommand]) {
    var command = DockerCommandTree.root
    command.children += plugins
    var rest = typedArguments[...]
    var arguments = 0
    while let word = rest.popFirst() {
      if word.hasPrefix("-") {
        let option = command.options.first { word == "--" + $0.name || word == $0.short.map { "-\($0)" } }
        guard let option, !option.typeName.isEmpty, rest.popFirst() == nil else { continue }
        // The names of `--network`, `--secret-add` and `--compose-file` give the type of their value.
        let parts = option.name.split(separator: "-").filter { $0 != "add" && $0 != "rm" }
        self = .names(of: parts.last?.uppercased() ?? "")
        return
      } else if arguments == 0, let child = command.subcommand(word) {
        command = child
      } else {
        arguments += 1
      }
    }
    if arguments > 0, command.endsFlagsAtArgument || !command.children.isEmpty {
      self = .words([])
    } else if wantsFlag {
      self = .words(command.options.filter { !$0.isHidden }.map { "--" + $0.name } + ["--help"])
    } else if !command.children.isEmpty {
      self = .words(command.children.filter { !$0.isHidden }.map(\.name))
    } else {
      let slots = command.use.split(separator: " ").dropFirst().filter { $0 != "[OPTIONS]" }
      let slot = slots.dropFirst(arguments).first ?? slots.last ?? ""
      let choices = slot.split { !$0.isLetter }.map(String.init)
      let kind = choices.first { $0.allSatisfy(\.isUppercase) && $0 != "SOURCE" }
      self = slot.hasPrefix("(") ? .words(choices) : .names(of: kind ?? "FILE")
    }
  }
}

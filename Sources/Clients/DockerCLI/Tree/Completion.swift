import SimBase

/// What may follow the words of a docker command line, as its tree and its use lines say.
package enum Completion: Equatable {
  /// Commands or flags.
  case words([String])
  /// Something that has a name, as use lines call it: `SERVICE`, `NODE`, `FILE`.
  case names(of: String)

  /// What follows these words after `docker`. `plugins` are commands beside docker's own.
  package init(after words: [String], wantsFlag: Bool, plugins: [Command]) {
    var command = CommandTree.root
    command.children += plugins
    var (rest, arguments) = (words[...], 0)
    while let word = rest.popFirst() {
      if word.hasPrefix("-") {
        let option = command.options.first { word == "--" + $0.name || word == $0.short.map { "-\($0)" } }
        guard let option, !option.word.isEmpty, rest.popFirst() == nil else { continue }
        // `--network`, `--secret-add` and `--compose-file` say what they take.
        let parts = option.name.split(separator: "-").filter { $0 != "add" && $0 != "rm" }
        self = .names(of: parts.last?.uppercased() ?? "")
        return
      } else if arguments == 0, let child = command.child(word) {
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

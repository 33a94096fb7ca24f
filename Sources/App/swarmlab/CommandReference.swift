/// Writes `docs/reference/commands.md` from the commands' help texts, without what they would repeat on one page.
struct CommandReference {
  /// Each command's full name and help text, with every group before its subcommands.
  let sections: [(title: String, help: String)]
  let exitStatus: String

  var lines: [String] {
    let shared = sharedOptions
    let introduction = [
      "# Commands", "", "Generated from the parser by `make docs`.",
      "An option without a description is a [shared option](#shared-options). Every command has `--help`.", "",
      "Exit status: " + exitStatus,
    ]
    let commands = sections.flatMap { title, help in
      var text = withoutParagraphsOfGroup(help, of: title)
      text = withoutDescriptions(of: shared, in: text)
      text = withSubcommandsOnOneLine(text)
      text = withoutOptionsInUsage(text, of: title)
      return section(title, text.replacing("OVERVIEW: ", with: "").replacing(/OPTIONS:\n(?:\n|\z)/, with: ""))
    }
    return introduction + commands + section("Shared options", shared.joined())
  }

  private func section(_ title: String, _ text: String) -> [String] {
    ["", "## \(title)", "", "```text", text.replacing(/\n+\z/, with: ""), "```"]
  }

  /// The options, with their descriptions, that more than three commands have in the same words.
  private var sharedOptions: [String] {
    let options = sections.flatMap { $0.help.matches(of: /(?m)^  -.*\n(?: {26}.*\n)*/).map { String($0.output) } }
    return Dictionary(grouping: options, by: \.self).filter { $0.value.count > 3 }.keys.sorted()
  }

  private func withoutDescriptions(of options: [String], in help: String) -> String {
    options.reduce(help) { text, option in
      let isEverywhere = sections.allSatisfy { $0.help.contains(option) }
      let name = option.prefix { $0 != "\n" }.split(separator: "  ")[0]
      return text.replacing(option, with: isEverywhere ? "" : "  \(name)\n")
    }
  }

  /// Drops the paragraphs that the command's group has already shown, such as the list of faults.
  private func withoutParagraphsOfGroup(_ help: String, of title: String) -> String {
    let groupTitle = title.split(separator: " ").dropLast().joined(separator: " ")
    let shown = sections.first { $0.title == groupTitle }?.help.split(separator: "\n\n") ?? []
    return help.split(separator: "\n\n").filter { !shown.contains($0) }.joined(separator: "\n\n") + "\n"
  }

  /// Keeps only the names of subcommands, since each has a section of its own.
  private func withSubcommandsOnOneLine(_ help: String) -> String {
    help.replacing(/(?m)^  See 'swarmlab help .*\n/, with: "")
      .replacing(/(?m)^(.*SUBCOMMANDS:)\n((?:  .*\n)+)\n?/) { list in
        let names = list.2.matches(of: /(?m)^  (\S+(?: \(default\))?)/).map(\.1)
        return "\(list.1) \(names.joined(separator: ", "))\n"
      }
  }

  /// Drops the optional flags from the usage line, since they are listed below it, and the line if nothing else is left.
  private func withoutOptionsInUsage(_ help: String, of title: String) -> String {
    help.replacing(/(?m)^USAGE: .*/) { usage in
      usage.output.replacing(#/ \[--[a-z-]+(?: <[^>]*>)?(?: \.\.\.)?\]/#, with: "")
    }
    .replacing("USAGE: \(title)\n\n", with: "")
  }
}

import ArgumentParser

/// Prints a script that makes a shell ask `ShellCompletion`.
struct CompletionCommand: ParsableCommand {
  enum Shell: String, CaseIterable, ExpressibleByArgument { case bash, zsh, fish }

  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "completion", abstract: "Print a script that completes commands, faults, nodes, labs and lessons.",
    discussion: """
      Examples:
        eval "$(swarmlab completion bash)"
        swarmlab completion fish | source
      """)

  @Argument(help: "Your shell.") var shell: Shell = .bash

  func run() { CommandLineIO.printLine(script) }

  private var script: String {
    switch shell {
    case .bash:
      """
      _swarmlab() {
        local IFS=$' \\n'
        COMPREPLY=($("${COMP_WORDS[0]}" \(ShellCompletion.verb) "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null))
      }
      complete -o default -F _swarmlab swarmlab
      """
    case .zsh:
      """
      #compdef swarmlab
      _swarmlab() {
        compadd -- $("$words[1]" \(ShellCompletion.verb) "${(@)words[2,CURRENT]}" 2>/dev/null) || _files
      }
      if [[ $funcstack[1] == _swarmlab ]]; then
        _swarmlab
      else
        (( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i; }
        compdef _swarmlab swarmlab
      fi
      """
    case .fish:
      """
      function __swarmlab_words
        set -l words (commandline -opc)
        set -l typed (commandline -ct)
        $words[1] \(ShellCompletion.verb) $words[2..] "$typed" 2>/dev/null | string match -er .
        or __fish_complete_path "$typed"
      end
      complete -c swarmlab -f -a '(__swarmlab_words)'
      """
    }
  }
}

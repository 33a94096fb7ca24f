/// A parsed shell command.
indirect enum Command: Sendable {
  case simple(SimpleCommand)
  case pipeline([Command], isNegated: Bool)
  case and(Command, Command)
  case or(Command, Command)
  case sequence([Command])
  case background(Command)
  case subshell(Command)
  case conditional([IfClause], otherwise: Command?)
  case loop(Loop)
  case forEach(ForLoop)
  case choice(Word, [CaseBranch])
  case function(name: String, body: Command)
  case redirected(Command, [Redirection])
}

/// A POSIX simple command: assignments, words and redirections.
struct SimpleCommand: Sendable {
  var assignments: [Assignment] = []
  var words: [Word] = []
  var redirections: [Redirection] = []
}

/// A shell variable assignment, `name=word`, before a command.
struct Assignment: Sendable {
  var name: String
  var value: Word
}

/// An `if` or `elif` condition with its `then` body.
struct IfClause: Sendable {
  var condition: Command
  var body: Command
}

/// A `while` or `until` loop.
struct Loop: Sendable {
  var condition: Command
  var body: Command
  var isUntil: Bool
}

/// A `for name in words` loop. Without words, it iterates over the positional parameters.
struct ForLoop: Sendable {
  var name: String
  var words: [Word]?
  var body: Command
}

/// One branch of a shell `case` command: its patterns and its body.
struct CaseBranch: Sendable {
  var patterns: [Word]
  var body: Command?
}

/// A redirection of one of a command's file descriptors.
struct Redirection: Sendable {
  enum Kind: Sendable {
    case read, write, append, readWrite
    case duplicate
    /// `&>` and `&>>`: standard output and standard error together.
    case both(append: Bool)
    case here, hereString
  }
  var descriptor: Int
  var kind: Kind
  /// A path, a descriptor's number, or the text of a here-document.
  var target: Word
}

/// A word of a shell command, before expansion.
struct Word: Sendable {
  var parts: [WordPart] = []

  /// The word's text if it needs no expansion, as is usual; otherwise nil.
  var plainText: String? {
    guard parts.count == 1, case .text(let text, let isQuoted) = parts[0] else { return nil }
    return isQuoted || !text.utf8.contains(where: { "*?[{".utf8.contains($0) }) ? text : nil
  }

  /// The text of a word that has nothing to expand and no quotes: reserved words, names.
  var bareText: String? {
    var text = ""
    for part in parts {
      guard case .text(let piece, isQuoted: false) = part else { return nil }
      text += piece
    }
    return text
  }
}

/// A part of a shell word: literal text, or an expansion.
indirect enum WordPart: Sendable {
  case text(String, isQuoted: Bool)
  case parameter(Parameter, isQuoted: Bool)
  case command(Command, isQuoted: Bool)
  case arithmetic(Word, isQuoted: Bool)
  /// `~` or `~user` at a word's start.
  case tilde(String)
}

/// A parameter expansion, `$name` or `${name…}`.
struct Parameter: Sendable {
  enum Operation: Sendable {
    case plain
    case length
    /// `${x:-w}`; without the colon, an empty value counts as set.
    case orElse(Word, colon: Bool)
    case orAssign(Word, colon: Bool)
    case orFail(Word, colon: Bool)
    case ifSet(Word, colon: Bool)
    case removePrefix(Word, longest: Bool)
    case removeSuffix(Word, longest: Bool)
    case slice(offset: Word, length: Word?)
    case replace(Word, with: Word, all: Bool)
  }
  var name: String
  var operation: Operation
}

/// A syntax error in a shell script.
struct SyntaxError: Error, Sendable {
  /// The text that the shell prints after `syntax error: `.
  var message: String
  /// Whether more input could complete the command, in which case an interactive shell asks for another line.
  var isIncomplete = false
}

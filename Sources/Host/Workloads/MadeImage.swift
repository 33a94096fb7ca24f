import EngineTypes
import Shell
import SimBase
import SimServers
import SimSockets

/// An image that was made here: what there is to tell by how its containers behave.
public struct MadeImage: Sendable {
  /// What it says about its containers.
  public var config: ImageConfig
  /// Its names.
  public var names: [ImageReference]
  /// Its files.
  public var files: FileTree

  /// An image with all that is known of it.
  public init(config: ImageConfig, names: [ImageReference], files: FileTree) {
    (self.config, self.names, self.files) = (config, names, files)
  }

  /// Why its containers behave as they do.
  public enum Behaviour: Hashable, Sendable {
    /// What its command does is known; the name is the program's.
    case command(String)
    /// It behaves like an image that is known, since this program in it is.
    case program(String, like: String)
    /// It behaves like an image that is known, since its own name reminds of that one.
    case name(like: String)
    /// Nothing in it is known: it says that it started, and serves.
    case generic

    /// The sentence about it.
    public var sentence: String {
      switch self {
      case .command(let name): "Behaves as its command says: \(name)"
      case .program(let name, let like): "Behaves like \(like): its program \(name) is modelled, not run"
      case .name(let like): "Behaves like \(like): its name is known. It is modelled, not run"
      case .generic: "Behaves like any server: its program is not known. It is modelled, not run"
      }
    }
  }

  /// The words of a command without what only starts others: `tini --`, `exec`, a shell for one plain line.
  static func plain(_ words: [String]) -> [String] {
    var words = words[...]
    while let first = words.first {
      let name = baseName(first)
      if ["exec", "tini", "dumb-init", "busybox"].contains(name), words.count > 1 {
        words = words.dropFirst().drop { $0.hasPrefix("-") }
      } else if ["sh", "ash", "bash", "dash"].contains(name), words.count == 3, words[words.startIndex + 1] == "-c",
        !words[words.startIndex + 2].contains(where: { "|&;<>()$`\n".contains($0) })
      {
        let line = words[words.startIndex + 2]
        words = line.split(separator: " ").map { $0.filter { $0 != "'" && $0 != "\"" } }[...]
      } else {
        break
      }
    }
    return Array(words)
  }

  static func baseName(_ path: some StringProtocol) -> String { String(path.split(separator: "/").last ?? "") }

  /// Where a word of its command leads.
  func path(_ word: String) -> String {
    FileTree.absolute(word, from: config.workingDirectory.isEmpty ? "/" : config.workingDirectory)
  }

  /// The file that a word of its command names.
  func file(_ word: String) -> (path: String, bytes: [UInt8])? {
    let search = (config.env.last { $0.hasPrefix("PATH=") } ?? Persona.usualPath).dropFirst(5)
    let path = files.exists(path(word)) ? path(word) : files.program(named: word, on: search) ?? path(word)
    return (try? files.read(path)).map { (path, $0) }
  }
}

extension Persona {
  /// Takes on the behaviour of an image that was made on this one, and says what it was known by; nil if it has no command.
  ///
  /// Its command counts first, then the program in it, then its name. Where its command is a script, what the script starts
  /// may still be known by the other two.
  public mutating func become(_ image: MadeImage, with library: PersonaLibrary) -> MadeImage.Behaviour? {
    let words = entered((image.config.entrypoint ?? []) + (image.config.command ?? []))
    let plain = MadeImage.plain(words)
    guard let first = plain.first else { return nil }
    let name = MadeImage.baseName(first)
    // Apache's `httpd` is another one than busybox's.
    let isThere = (has(tool: name) || runsAnything) && !(name == "httpd" && program(for: plain) != nil)
    if isThere, let server = CommandServer.known(plain, in: image.path(".")), !server.isDaemon {
      run(Program(onStop: .none), for: words)
      serve([server.service])
      return .command(server.name)
    }
    if let (program, services) = CommandServer.packaged(name, in: image, on: self) {
      run(program, for: words)
      serve(services)
      return .command(name)
    }
    let likeness = KnownProgram.likeness(plain, of: image, in: library)
    let isKnown = knows(words, plain, image)
    if let likeness { lend(from: likeness.persona) }
    if isKnown { return .command(name) }
    if let likeness {
      run(stranger.value, for: words)
      return likeness.behaviour
    }
    run(stranger.value, for: words)
    answersPlainly = true
    serve(image.config.exposedPorts.filter { $0.transport == .tcp }.map { PersonaService($0.number, PlainServer.page) })
    return .generic
  }

  /// Whether the image's own programs, its tools or a shell do what a command asks for.
  private func knows(_ words: [String], _ plain: [String], _ image: MadeImage) -> Bool {
    let name = MadeImage.baseName(plain[0])
    if Persona.interpreters.contains(name), plain.count > 1 { return false }
    if let file = image.file(plain[0]), file.bytes.starts(with: "#!".utf8) {
      let line = String(decoding: file.bytes.prefix { $0 != 0x0A }, as: UTF8.self)
      return ["sh", "bash", "ash", "dash"].contains { line.hasSuffix("/\($0)") || line.hasSuffix(" \($0)") }
    }
    switch try? launch(words) {
    // A shell finds out only later that there is no such program.
    case .command: return has(tool: name) || program(for: plain) != nil || words.count == 3 && plain == words
    case .program: return !runsAnything
    case nil: return false
    }
  }

  /// Lets a command, as the image has it, run a program.
  private mutating func run(_ program: Program, for words: [String]) {
    guard let first = words.first else { return }
    binaries.insert(Binary(MadeImage.baseName(first), arguments: Array(words.dropFirst()), program: program), at: 0)
  }

  /// Answers on these ports, where nothing does yet.
  private mutating func serve(_ more: [PersonaService]) {
    for service in more where service.port == nil || !services.contains(where: { $0.port == service.port }) {
      services.append(service)
    }
  }

  /// Takes over what a persona does: its own program, and the answers on its ports. Interpreters run that program, too, since
  /// what is written in their languages is not understood.
  private mutating func lend(from likeness: Persona) {
    if let program = likeness.binaries.first?.program { stranger = program }
    serve(likeness.services)
    let names = Persona.interpreters.filter(has(tool:))
    if names.isEmpty { return }
    var binary = Binary("", program: stranger.value)
    binary.names = names
    binaries.append(binary)
  }
}

import EngineTypes
import ImageCatalog
import Shell
import SimBase
import SimServers

/// Recognizes the programs of well-known tutorials in images that users build themselves. It serves the programs that do
/// more than `ProgramLauncher` can describe, and those of which a lesson has only a fragment.
enum TutorialProgramMatcher {
  /// The persona that an image matches, and the reason for the match.
  struct PersonaMatch {
    var persona: Persona
    var behaviour: ContainerBehavior.Origin
    var isUsersOwn: Bool = false
  }

  /// For each known tutorial, the strings that identify its program, and the server that simulates it.
  private static let texts: [(words: [String], server: ImageModel.Server)] = [
    (["redis", "Hello World! I have been seen"], .visitCounter),
    (["redis", "cannot connect to Redis"], .friendlyHello),
    (["voter_id", "rpush"], .vote), (["FROM votes GROUP BY vote"], .result),
    (["Processing vote for"], .voteWorker), (["Starting accountservice"], .accounts),
  ]

  /// Finds the persona that should simulate a locally built image, or returns nil if none matches.
  ///
  /// The first choice is a user-defined persona with the image's name. The second is a persona for the program that the
  /// command runs. The last is a built-in persona with the image's name.
  static func matchPersona(for commandLine: [String], of image: LocallyBuiltImage, in library: ImagePersonaLibrary)
    -> PersonaMatch?
  {
    for name in image.names {
      if let own = library.userPersonas.first(where: { LocallyBuiltImage.baseName($0.name) == name.lastComponent }) {
        return PersonaMatch(persona: own, behaviour: .name(like: own.name), isUsersOwn: true)
      }
    }
    for word in commandLine + commandLine.compactMap(impliedSourceFile) where !word.hasPrefix("-") {
      guard let (path, bytes) = image.findFile(word) else { continue }
      // A compiled program has no settings to read, and may have many megabytes.
      let text = bytes.prefix(512).contains(0) ? "" : String(decoding: bytes, as: UTF8.self)
      let name = LocallyBuiltImage.baseName(path)
      if let server = server(recognizedIn: bytes),
        let persona = persona(serving: server, in: library)
      {
        return PersonaMatch(
          persona: adaptPersona(persona, toSource: text, commandLine: commandLine, image: image),
          behaviour: .program(name, like: String(persona.name.split { "/_".contains($0) }.last ?? "")))
      }
      // Scripts are recognized by their content only; binaries also by their file name.
      let isScript = ["py", "js", "rb", "php", "sh"].contains { name.hasSuffix(".\($0)") } || text.hasPrefix("#!")
      for known in isScript ? [] : candidatePersonaNames(forFile: name) {
        if let persona = persona(calledLike: known, for: image, in: library), !persona.services.isEmpty {
          return PersonaMatch(persona: persona, behaviour: .program(name, like: known))
        }
      }
    }
    for name in image.names {
      // What a Dockerfile has built is better evidence than the last word of a name.
      let certain = library.matchingPersona(of: name).flatMap { $0.guessedOriginal == nil ? $0 : nil }
      let known = certain ?? persona(calledLike: name.lastComponent, for: image, in: library)
      guard let persona = known, !persona.services.isEmpty || !persona.binaries.isEmpty
      else {
        continue
      }
      return PersonaMatch(
        persona: adaptPersona(persona, toSource: "", commandLine: commandLine, image: image),
        behaviour: .name(like: LocallyBuiltImage.baseName(persona.name)))
    }
    return nil
  }

  /// Returns the persona of the tutorial's image that runs a server. The user's persona of that name replaces it.
  private static func persona(serving server: ImageModel.Server, in library: ImagePersonaLibrary) -> Persona? {
    guard let profile = ImageCatalog.profiles.first(where: { $0.model.servers.first?.kind == server }) else {
      return nil
    }
    return library.userPersonas(endingIn: LocallyBuiltImage.baseName(profile.name)).persona(forTag: nil)
      ?? library.builtInPersona(named: profile.name, profile: profile)
  }

  /// Returns the persona that the name of a file or an image suggests. Docker's tutorials prescribe some names. Any other
  /// name counts only if the image also exposes a port of that persona.
  private static func persona(calledLike word: String, for image: LocallyBuiltImage, in library: ImagePersonaLibrary)
    -> Persona?
  {
    if let own = library.userPersonas(endingIn: word).persona(forTag: nil) { return own }
    if let server = server(ofTutorialImage: word, in: image) { return persona(serving: server, in: library) }
    guard let profile = ImagePersonaLibrary.model(endingIn: word) else { return nil }
    let sharesPort = image.config.exposedPorts.contains { profile.config.tcpPorts.contains($0.number) }
    return sharesPort || library.hasImagesOfFormat1
      ? library.builtInPersona(named: profile.name, profile: profile) : nil
  }

  private static func server(recognizedIn source: [UInt8]) -> ImageModel.Server? {
    guard let server = texts.first(where: { $0.words.allSatisfy(source.includes) })?.server else { return nil }
    // These models call the host `db`, and would fail a program whose database has another name.
    guard server == .result || server == .voteWorker else { return server }
    return ["@db/", "@db:", "=db;", "/db/", "\"db\"", "'db'"].contains(where: source.includes) ? server : nil
  }

  private static func server(ofTutorialImage name: String, in image: LocallyBuiltImage) -> ImageModel.Server? {
    let fields = name.split { "-_".contains($0) }
    let suggested: ImageModel.Server
    switch fields.last {
    case "friendlyhello" where fields.count == 1: return .friendlyHello
    case "web" where name.hasPrefix("stackdemo") && fields.count == 2: return .visitCounter
    case "vote": suggested = .vote
    case "result": suggested = .result
    case "worker": suggested = .voteWorker
    default: return nil
    }
    if name.includes("voting") { return suggested }
    // These are common words, so the working folder must have the program's source.
    let names: [String] = (try? image.files.listDirectory(image.absolutePath("."))) ?? []
    let hasSource = names.contains { server(recognizedIn: image.findFile($0)?.bytes ?? []) == suggested }
    return hasSource ? suggested : nil
  }

  /// Returns candidate persona names for a file, such as `accountservice` for `accountservice-linux-amd64`.
  private static func candidatePersonaNames(forFile name: String) -> [String] {
    let stem = (name.split(separator: ".").first.map(String.init) ?? name).lowercased()
    return [stem] + ["-linux", "-jar"].compactMap { stem.firstRange(of: $0).map { String(stem[..<$0.lowerBound]) } }
  }

  /// Returns the source file that a command argument implies, such as `app.py` for gunicorn's `app:app`. For `flask`
  /// and `npm`, returns the file that they run by default.
  private static func impliedSourceFile(of argument: String) -> String? {
    switch argument {
    case "flask": "app.py"
    case "npm": "server.js"
    default: argument.contains(":") ? argument.split(separator: ":").first.map { "\($0).py" } : nil
    }
  }

  // MARK: Ports and hosts

  /// Makes a persona listen on the port that the tutorial program uses. The port comes from the program's source code,
  /// the command line or the image. If the program counts visits, the persona also takes its Redis host.
  private static func adaptPersona(
    _ persona: Persona, toSource text: String, commandLine: [String], image: LocallyBuiltImage
  )
    -> Persona
  {
    guard persona.services.count == 1, let old = persona.services[0].port?.number else { return persona }
    var persona = persona
    let original = persona.catalogModel?.servers.first?.kind
    if original == .visitCounter, let host = pythonKeywordArgument("host=", after: "Redis(", in: text) {
      persona.services[0].server = .visitCounter(redisHost: host)
    }
    let exposed = image.config.exposedPorts
    let said = pythonKeywordArgument("port=", after: ".run(", in: text).flatMap { UInt16($0) }
    let assumedPort: UInt16? =
      if exposed.count == 1 { exposed[0].number } else if commandLine.first == "flask" || text.includes(".run(") {
        5_000
      } else { nil }
    guard let port = said ?? assumedPort, port != old else { return persona }
    persona.services[0] = ContainerServiceDefinition(port, persona.services[0].server)
    persona.binaries = persona.binaries.map { binary in
      var program = binary.program.value
      program.prologue = program.prologue.map { step in
        switch step {
        case .print(let line): .print(line.replacing(String(old), with: String(port)))
        case .writeError(let line): .writeError(line.replacing(String(old), with: String(port)))
        case .pause, .checkProxy, .gap, .missFile: step
        }
      }
      var binary = binary
      binary.program = Shared(program)
      return binary
    }
    return persona
  }

  /// Returns a keyword argument of a Python call, such as `80` for `port=` after `.run(`.
  private static func pythonKeywordArgument(_ keyword: String, after call: String, in text: String) -> String? {
    guard let call = text.firstRange(of: call) else { return nil }
    let argumentText = text[call.upperBound...].prefix { $0 != ")" }
    guard let range = argumentText.firstRange(of: keyword) else { return nil }
    let value = argumentText[range.upperBound...].drop { $0 == "'" || $0 == "\"" || $0 == " " }
    return String(value.prefix { $0.isLetter || $0.isNumber || "-_.".contains($0) })
  }
}

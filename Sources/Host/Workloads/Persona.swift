import SimBase
import SimServers
import SimSockets

/// What an image is and how containers made from it behave: a value, so that users may write their own.
public struct Persona: Equatable, Sendable {
  /// A layer of an image's file system. Images that name a layer alike share it.
  public struct Layer: Hashable, Sendable {
    /// What tells it from others; its digest is made of it.
    public var name: String
    /// Its size unpacked, in bytes.
    public var size: UInt64

    /// A layer of so many bytes.
    public init(_ name: String, size: UInt64) {
      self.name = name
      self.size = size
    }

    /// How many bytes come over the wire: packed, it is about two fifths.
    public var downloadSize: UInt64 { size * 2 / 5 }
  }

  /// A program that the image has, and the names by which a command line may call it.
  public struct Binary: Equatable, Sendable {
    /// Its names without directories.
    public var names: [String]
    /// The only arguments for which this is so; nil for any.
    public var arguments: [String]?
    /// What it does; all its runs share this.
    public var program: Shared<Program>

    /// A binary.
    public init(_ names: String..., arguments: [String]? = nil, program: Program) {
      self.names = names
      self.arguments = arguments
      self.program = Shared(program)
    }
  }

  /// A file that an image brings along.
  public struct File: Hashable, Sendable {
    /// Where it is.
    public var path: String
    /// What it says.
    public var text: String

    /// A file.
    public init(_ path: String, _ text: String) {
      self.path = path
      self.text = text
    }
  }

  /// Which everyday tools an image has.
  public enum Toolbox: UInt8, Hashable, Sendable {
    /// None at all: a single binary in an empty file system.
    case none
    /// Busybox and all its applets.
    case busybox
    /// The usual commands of a slim Debian, without network tools.
    case debian
  }

  /// The repository that it stands for, as users write it: `nginx`, `hashicorp/http-echo`.
  public var name: String
  /// The tags that it is for; empty for all.
  public var tags: [String] = []
  /// Its layers, lowest first.
  public var layers: [Layer]
  /// How long before the world's zero it was built.
  public var age: Duration = .hours(24 * 21)
  /// Whether it was imported from an archive, so that nobody knows by which commands it was made.
  public var isImported = false
  /// What the image says about its containers.
  public var config = ImageConfig()
  /// Scripts that run the words after them: `/docker-entrypoint.sh`.
  public var wrappers: [String] = []
  /// What they put before a command that is meant for the image's own program; nil if nothing.
  public var entryPoint: EntryPoint?
  /// The version that its tag names; nil if none.
  public var release: String?
  /// Whether its tag says that it is made on Alpine, whatever its layers are.
  var isAlpine = false
  /// Whether its files have owners, and what else people look for (`furnish`).
  var isFurnished = true
  /// The programs that it has; the first is what its default command runs.
  public var binaries: [Binary] = []
  /// Its everyday tools.
  public var toolbox = Toolbox.debian
  /// Tools beyond the toolbox: `curl`.
  public var extraTools: [String] = []
  /// Whether any command at all runs, as the first program does: for images of which we know nothing.
  public var runsAnything = false
  /// Whether it runs a step of a build.
  var isForBuilding: Bool = false
  /// Whether a program of which nothing is known answers plainly on every port that its container declares.
  public var answersPlainly = false
  /// Files beyond the usual ones.
  public var files: [File] = []
  /// What it answers on its ports, and what works by itself.
  public var services: [PersonaService] = []
  /// What programs do that have come into an image as files, and of which nothing is known.
  public var stranger = Shared(Program(prologue: [.pause(.milliseconds(200)), .print("started")]))

  /// A persona of this name.
  public init(_ name: String, layers: [Layer]) {
    self.name = name
    self.layers = layers
  }

  /// Whether the owners and modes of its files are like the real image's.
  public var knowsOwners: Bool { isFurnished && !runsAnything }
  /// Whether it is made on Alpine.
  var isOnAlpine: Bool { isAlpine || layers.first == .alpine }

  /// Its size unpacked, in bytes.
  public var size: UInt64 { layers.reduce(0) { $0 + $1.size } }
}

/// One of the programs by which a container talks over the network: it answers on a port, or works without one.
public struct PersonaService: Hashable, Sendable {
  /// Its usual port; nil for a worker.
  public var port: ContainerPort?
  /// What it is.
  public var server: ServerDescription

  /// A service on a port, or a worker.
  public init(_ port: UInt16?, _ server: ServerDescription) {
    self.port = port.map { ContainerPort($0) }
    self.server = server
  }
}

/// What the first word of a command line turned out to be.
public enum Launch: Equatable, Sendable {
  /// One of the persona's programs.
  case program(Shared<Program>)
  /// A command for the shell's applets, or the shell itself.
  case command([String])
}

/// Why a command cannot run in an image, in runc's words.
public enum LaunchRefusal: Error, Hashable, Sendable {
  /// A bare name that is nowhere on the PATH.
  case notOnPath(String)
  /// A path where nothing is.
  case noSuchFile(String)
  /// Something that may not be executed.
  case notExecutable(String)
  /// A directory.
  case directory(String)
  /// It would begin in a directory that is not there.
  case noWorkingDirectory(String)

  /// The sentence about it.
  public var sentence: String {
    switch self {
    case .notOnPath(let name): "exec: \"\(name)\": executable file not found in $PATH"
    case .noSuchFile(let path): "exec: \"\(path)\": stat \(path): no such file or directory"
    case .notExecutable(let path): "exec: \"\(path)\": permission denied"
    case .noWorkingDirectory(let path):
      "chdir to cwd (\"\(path)\") set in config.json failed: no such file or directory"
    case .directory(let path): "exec: \"\(path)\": is a directory: permission denied"
    }
  }

  /// The exit code that goes with it.
  public var exitCode: Int32 {
    switch self {
    case .notExecutable, .directory: 126
    case .notOnPath, .noSuchFile, .noWorkingDirectory: 127
    }
  }
}

extension Persona {
  /// What a command line does in this image. `isMain` says whether it is a container's first process: of a program that is not
  /// known, that one is taken to serve, and every other to do its work and end.
  public func launch(_ words: [String], isMain: Bool = true) throws(LaunchRefusal) -> Launch {
    let words = entered(words)
    guard let first = words.first else { throw .notOnPath("") }
    let name = String(first.split(separator: "/").last ?? "")
    let isBare = !first.contains("/")
    if let program = program(for: words) { return .program(program) }
    if isBare || Persona.toolDirectories.contains(where: { first == $0 + name }) {
      if has(tool: name) {
        if let program = Program(plainCommand: words) { return .program(Shared(program)) }
        return .command(words)
      }
    }
    if startsServer(words) { return .command(words) }
    if let program = unknownProgram(words, isMain: isMain) { return .program(program) }
    throw isBare ? .notOnPath(first) : .noSuchFile(first)
  }

  /// The persona's own program that these words call; nil if they call none.
  func program(for words: [String]) -> Shared<Program>? {
    let name = words.first?.split(separator: "/").last.map(String.init) ?? ""
    let arguments = Array(words.dropFirst())
    let program = binaries.first { $0.names.contains(name) && ($0.arguments ?? arguments) == arguments }?.program
    if program != nil || has(tool: name), let answer = Inquiry.answer(words, in: self) { return Shared(answer) }
    return program
  }

  private static let toolDirectories = ["/bin/", "/usr/bin/", "/sbin/", "/usr/sbin/", "/usr/local/bin/"]
}

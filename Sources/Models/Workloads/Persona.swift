import EngineTypes
import SimBase
import SimServers
import SimSockets

/// Describes an image and the simulated behaviour of its containers. It is plain data, so users can define their own.
public struct Persona: Equatable, Sendable {
  /// A layer of an image's file system. Images share layers that have the same name.
  public struct Layer: Hashable, Sendable {
    /// The layer's unique name, from which its digest is derived.
    public var name: String
    /// The unpacked size, in bytes.
    public var size: UInt64

    public init(_ name: String, size: UInt64) {
      self.name = name
      self.size = size
    }

    /// The compressed size in bytes, estimated as two fifths of the unpacked size.
    public var downloadSize: UInt64 { size * 2 / 5 }
  }

  /// An executable in the image, with the names by which it can be invoked.
  public struct Binary: Equatable, Sendable {
    /// The executable's names, without directories.
    public var names: [String]
    /// The exact arguments that this entry matches; nil to match any arguments.
    public var arguments: [String]?
    /// The simulated program that this executable runs. Every process that runs it shares this one value.
    public var program: Shared<SimulatedProgram>

    public init(_ names: String..., arguments: [String]? = nil, program: SimulatedProgram) {
      self.names = names
      self.arguments = arguments
      self.program = Shared(program)
    }
  }

  /// A text file in an image.
  public struct File: Hashable, Sendable {
    public var path: String
    public var text: String

    public init(_ path: String, _ text: String) {
      self.path = path
      self.text = text
    }
  }

  /// The set of standard command-line tools that an image has.
  public enum StandardToolSet: UInt8, Hashable, Sendable {
    /// The image has no standard tools, only a single binary in an otherwise empty file system.
    case none
    /// Busybox and all its applets.
    case busybox
    /// The usual commands of a slim Debian, without network tools.
    case debian
  }

  /// The repository that the persona simulates, as users write it, such as `nginx` or `hashicorp/http-echo`.
  public var name: String
  /// The tags that the persona applies to; empty for all tags.
  public var tags: [String] = []
  /// The image's layers, base layer first.
  public var layers: [Layer]
  /// How long before simulated time zero the image was built.
  public var age: Duration = .hours(24 * 21)
  /// Whether the image was imported from an archive, and so has no build history.
  public var isImported = false
  /// The image's defaults for containers.
  public var config = ImageConfig()
  /// Entrypoint scripts that execute their arguments, such as `/docker-entrypoint.sh`.
  public var wrappers: [String] = []
  /// Describes when the image's entrypoint script prepends the main program's name to the container's command; nil if
  /// it never does.
  public var entryPoint: EntrypointScript?
  /// The version number that the image's tag contains, such as `1.27` in `nginx:1.27`; nil if the tag has none.
  public var release: String?
  /// Whether the tag marks the image as Alpine-based, regardless of its layers.
  var isAlpine = false
  /// Whether the file system has realistic owners, modes and configuration files (see `addRealisticOwnersAndConfigFiles`).
  var hasDetailedFiles = true
  /// The image's executables. The default command runs the first.
  public var binaries: [Binary] = []
  public var toolbox = StandardToolSet.debian
  /// The tools that the image has in addition to its standard tool set, such as `curl`.
  public var extraTools: [String] = []
  /// The tools that the catalogue lists for the image (see `ImageTools`).
  var ownTools: [String] = []
  /// Whether every command runs the image's main program, which is the first of `binaries`. This is true for images
  /// that the simulator does not know.
  public var runsAnything = false
  /// The well-known image that this one is taken for, because of the last word of its name; nil if it is no guess.
  public internal(set) var guessedOriginal: String?
  /// Whether the catalogue cannot tell that the image has this tag.
  public internal(set) var hasUnlistedTag: Bool = false
  var builtImageEvidence: BuiltImageEvidence = BuiltImageEvidence()
  /// Whether the persona is used for a build step.
  var isForBuilding: Bool = false
  /// False in a lab that has real containers already.
  public var advisesConversion: Bool = true
  /// Whether the persona is used for a main process whose server was read from the user's files.
  public var servesReadProgram: Bool = false
  /// Whether a fallback HTTP server, which is not specific to this image, responds on every port that the container
  /// declares.
  public var usesGenericServer = false
  /// The architectures for which the image is published; empty for all.
  public var architectures: [MachineArchitecture] = []
  /// Files in addition to the standard ones.
  public var files: [File] = []
  /// The image's servers and background workers.
  public var services: [ContainerServiceDefinition] = []
  /// The simulated program that runs in place of any unrecognized executable file that was added to the image.
  public var fallbackProgram = Shared(SimulatedProgram(prologue: [.pause(.milliseconds(200)), .print("started")]))

  public init(_ name: String, layers: [Layer]) {
    self.name = name
    self.layers = layers
  }

  /// Whether the file owners and modes match the real image's.
  public var hasRealisticOwners: Bool { hasDetailedFiles && hasKnownContents }
  /// Whether what the persona lacks, such as a file or an account, is also missing from the real image.
  public var hasKnownContents: Bool { !runsAnything && guessedOriginal == nil }
  /// Whether the image is based on Alpine.
  public var isOnAlpine: Bool { isAlpine || layers.first == .alpine }

  /// The image's unpacked size, in bytes.
  public var size: UInt64 { layers.reduce(0) { $0 + $1.size } }
}

/// A network program of a container: a server on a port, or a background worker without one.
public struct ContainerServiceDefinition: Hashable, Sendable {
  /// The default port; nil for a worker.
  public var port: ContainerPort?
  public var server: SimulatedServerDefinition

  /// Creates a server on a port, or a worker if `port` is nil.
  public init(_ port: UInt16?, _ server: SimulatedServerDefinition) {
    self.port = port.map { ContainerPort($0) }
    self.server = server
  }
}

/// The result of resolving a command line in an image.
public enum ResolvedCommand: Equatable, Sendable {
  /// One of the persona's programs.
  case program(Shared<SimulatedProgram>)
  /// A command line that the simulated shell runs: either an applet or an invocation of the shell itself.
  case command([String])
}

/// The reason why a command cannot start in an image, with runc's error message.
public enum CommandLaunchError: Error, Hashable, Sendable {
  /// A bare command name was not found in `PATH`.
  case notOnPath(String)
  /// The command's path does not exist.
  case noSuchFile(String)
  /// The file is not executable.
  case notExecutable(String)
  /// The command's path is a directory.
  case directory(String)
  /// The working directory does not exist.
  case noWorkingDirectory(String)

  /// runc's exact error message.
  public var message: String {
    switch self {
    case .notOnPath(let name): "exec: \"\(name)\": executable file not found in $PATH"
    case .noSuchFile(let path): "exec: \"\(path)\": stat \(path): no such file or directory"
    case .notExecutable(let path): "exec: \"\(path)\": permission denied"
    case .noWorkingDirectory(let path):
      "chdir to cwd (\"\(path)\") set in config.json failed: no such file or directory"
    case .directory(let path): "exec: \"\(path)\": is a directory: permission denied"
    }
  }

  /// The exit code that Docker reports for this error.
  public var exitCode: Int32 {
    switch self {
    case .notExecutable, .directory: 126
    case .notOnPath, .noSuchFile, .noWorkingDirectory: 127
    }
  }
}

extension Persona {
  /// Resolves a command line to one of this image's simulated programs or to a shell command.
  ///
  /// An unknown program acts as a server if it is the container's main process. Otherwise it exits successfully.
  public func resolveCommand(_ commandLine: [String], isMainProcess isMain: Bool = true) throws(CommandLaunchError)
    -> ResolvedCommand
  {
    let commandLine = commandLineAfterEntrypoint(commandLine)
    guard let first = commandLine.first else { throw .notOnPath("") }
    let name = String(first.split(separator: "/").last ?? "")
    let isBare = !first.contains("/")
    if dumpsNginxConfig(commandLine) { return .command(commandLine) }
    if let program = simulatedProgram(for: commandLine) { return .program(program) }
    if isMain, ImageTools.environmentRunners.contains(name), commandLine.dropFirst().first == "run",
      hasTool(named: name)
    {
      // The runner's environment may have a server that the image's own folders lack.
      return (try? resolveCommand(Array(commandLine.dropFirst(2)))) ?? .program(fallbackProgram)
    }
    if isMain, launchesApplication(commandLine) { return .program(fallbackProgram) }
    if isBare || Persona.toolDirectories.contains(where: { first == $0 + name }) {
      if hasTool(named: name) {
        if let program = SimulatedProgram(plainCommand: commandLine) { return .program(Shared(program)) }
        return .command(commandLine)
      }
    }
    if isServerCommandInUnknownImage(commandLine) { return .command(commandLine) }
    if let program = programForUnknownImage(commandLine, isMainProcess: isMain) { return .program(program) }
    if isListedToolOfUnknownImage(name) { return .command(commandLine) }
    throw isBare ? .notOnPath(first) : .noSuchFile(first)
  }

  /// Returns the persona's program that a command line invokes, if any.
  func simulatedProgram(for commandLine: [String]) -> Shared<SimulatedProgram>? {
    let name = commandLine.first?.split(separator: "/").last.map(String.init) ?? ""
    let arguments = Array(commandLine.dropFirst())
    let program = binaries.first { $0.names.contains(name) && ($0.arguments ?? arguments) == arguments }?.program
    if program != nil || hasTool(named: name), let answer = InformationalCommand.makeProgram(commandLine, in: self) {
      return Shared(answer)
    }
    if program != nil, guessedOriginal == nil, let refusal = programRefusingDockerOption(in: commandLine) {
      return Shared(refusal)
    }
    return program
  }

  /// Returns whether a command line is `nginx -T`. The engine runs that, since it has the container's files.
  public func dumpsNginxConfig(_ commandLine: [String]) -> Bool {
    commandLine.dropFirst().contains { $0 == "-T" || $0 == "-qT" || $0 == "-Tq" } && proxyKind == .nginx
      && LocallyBuiltImage.baseName(commandLine[0]) == "nginx"
  }

  private static let toolDirectories = ["/bin/", "/usr/bin/", "/sbin/", "/usr/sbin/", "/usr/local/bin/"]
}

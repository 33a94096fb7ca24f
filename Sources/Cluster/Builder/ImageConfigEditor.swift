import Shell
import SimBase
import SimSockets
import Workloads

/// Applies Dockerfile instructions to an image's config. It does not change files.
///
/// A build applies instructions one at a time; a commit or import applies them all at once.
///
/// Source: moby/moby `daemon/builder/dockerfile/dispatchers.go`.
public struct ImageConfigEditor: Sendable {
  /// An instruction that cannot be applied to the config.
  public struct InstructionError: Error, Hashable, Sendable {
    /// The error message.
    public var message: String
  }

  /// The image config, with all instructions applied so far.
  public var config: ImageConfig
  /// The image's author, from `MAINTAINER` or the base image; empty if there is none.
  public var author = ""
  /// Whether this stage has set `CMD` itself. If it has not, `ENTRYPOINT` clears the `CMD` inherited from the base
  /// image.
  public var hasCommand = false
  /// The declared build arguments, with their values.
  public var arguments: [DockerfileInstruction.NameValuePair] = []

  /// Creates an editor that starts from `config`.
  public init(_ config: ImageConfig) { self.config = config }

  /// The shell that runs shell-form commands.
  public var shell: [String] { config.shell ?? ["/bin/sh", "-c"] }

  /// The variables used for expansion. The image's environment overrides build arguments.
  public var variables: SortedMap<String, String> {
    var table = SortedMap<String, String>()
    for pair in arguments { if let value = pair.value { table[pair.name] = value } }
    for entry in config.env {
      let name = String(entry.prefix { $0 != "=" })
      table[name] = String(entry.dropFirst(name.count + 1))
    }
    return table
  }

  /// Applies an instruction to the config, and returns the text that `docker history` shows for it. Returns nil for
  /// `FROM`, `RUN`, `COPY`, `ADD` and `ARG`, which the builder executes itself.
  public mutating func applyInstructionReturningHistoryText(_ instruction: DockerfileInstruction)
    throws(InstructionError) -> String?
  {
    do throws(DockerfileWordExpander.ExpansionError) {
      switch instruction.kind {
      case .from, .run, .copy, .arg: return nil
      case .env(let pairs):
        return "ENV " + joinWithSpaces(try setEnvironmentReturningHistoryText(pairs, from: instruction))
      case .label(let pairs):
        return "LABEL " + joinWithSpaces(try setLabelsReturningHistoryText(pairs, from: instruction))
      case .expose(let ports): return try exposePortsReturningHistoryText(ports, from: instruction)
      case .workdir(let path):
        config.workingDirectory = absolutePath(try expandArgument(path, of: instruction))
        return "WORKDIR \(config.workingDirectory)"
      case .user(let name):
        config.user = try expandArgument(name, of: instruction)
        return "USER \(config.user)"
      case .volume(let paths):
        let paths = try expandArguments(paths, of: instruction)
        for path in paths where !config.volumes.contains(path) { config.volumes.append(path) }
        return "VOLUME [\(paths.joined(separator: " "))]"
      case .stopSignal(let name):
        let name = try expandArgument(name, of: instruction)
        if Signal(name) == nil { throw makeExpansionError(reason: "invalid signal: \(name)") }
        config.stopSignal = name
        return "STOPSIGNAL \(name)"
      case .cmd(let command):
        config.command = command.map { commandArguments(of: $0) } ?? []
        hasCommand = true
        return "CMD \(formatQuotedList(config.command ?? []))"
      case .entrypoint(let command):
        config.entrypoint = command.map { commandArguments(of: $0) } ?? []
        // The base image's command was meant for its own entrypoint, so it is cleared.
        if !hasCommand { config.command = nil }
        return "ENTRYPOINT \(formatQuotedList(config.entrypoint ?? []))"
      case .healthcheck(let check): return setHealthCheckReturningHistoryText(check)
      case .shell(let arguments):
        config.shell = arguments
        return "SHELL [\(arguments.joined(separator: " "))]"
      case .onBuild(let text):
        config.triggers.append(text)
        return "ONBUILD \(text)"
      case .maintainer(let name):
        author = name
        return "MAINTAINER \(name)"
      }
    } catch {
      throw InstructionError(message: error.message)
    }
  }

  /// Returns the argument list that runs a command, with the shell prepended for the shell form.
  public func commandArguments(of command: DockerfileInstruction.Command) -> [String] {
    command.isShellForm ? shell + [command.arguments.joined(separator: " ")] : command.arguments
  }

  /// Resolves a path against the working directory.
  public func absolutePath(_ path: String) -> String {
    if path.hasPrefix("/") { return FileTree.normalizedPath(path) }
    return FileTree.normalizedPath((config.workingDirectory.isEmpty ? "/" : config.workingDirectory) + "/" + path)
  }

  /// Applies a `LABEL` instruction without expanding variables, as is done for labels that the client passes with
  /// `--label`.
  public mutating func applyUnexpandedLabelInstruction(_ instruction: DockerfileInstruction) -> String? {
    guard case .label(let pairs) = instruction.kind else { return nil }
    return "LABEL " + joinWithSpaces(pairs.map { setLabelReturningHistoryText($0.name, to: $0.value ?? "") })
  }

  /// Expands the variables in one argument of a Dockerfile instruction.
  public func expandVariables(in argument: String, of instruction: DockerfileInstruction) throws(InstructionError)
    -> String
  {
    do throws(DockerfileWordExpander.ExpansionError) { return try expandArgument(argument, of: instruction) } catch {
      throw InstructionError(message: error.message)
    }
  }

  /// Expands the variables in one argument of an instruction. Throws the expander's own `ExpansionError` on failure.
  func expandArgument(_ argument: String, of instruction: DockerfileInstruction) throws(DockerfileWordExpander
    .ExpansionError)
    -> String
  {
    try DockerfileWordExpander.expandToString(argument, variables: variables, escape: instruction.escape)
  }

  /// Expands the variables in each of the given arguments of an instruction.
  func expandArguments(_ arguments: [String], of instruction: DockerfileInstruction) throws(DockerfileWordExpander
    .ExpansionError) -> [String]
  {
    var texts: [String] = []
    for word in arguments { texts.append(try expandArgument(word, of: instruction)) }
    return texts
  }

  private func makeExpansionError(reason: String) -> DockerfileWordExpander.ExpansionError {
    DockerfileWordExpander.ExpansionError(reason: reason)
  }

  private mutating func setEnvironmentReturningHistoryText(
    _ pairs: [DockerfileInstruction.NameValuePair], from instruction: DockerfileInstruction
  ) throws(DockerfileWordExpander.ExpansionError) -> [String] {
    var set: [String] = []
    // All values of one instruction see the variables as they were before it.
    for pair in pairs {
      set.append(
        "\(try expandArgument(pair.name, of: instruction))=\(try expandArgument(pair.value ?? "", of: instruction))")
    }
    for entry in set {
      let name = entry.prefix { $0 != "=" }
      if let index = config.env.firstIndex(where: { $0.prefix { $0 != "=" } == name }) {
        config.env[index] = entry
      } else {
        config.env.append(entry)
      }
    }
    return set
  }

  private mutating func setLabelsReturningHistoryText(
    _ pairs: [DockerfileInstruction.NameValuePair], from instruction: DockerfileInstruction
  ) throws(DockerfileWordExpander.ExpansionError) -> [String] {
    var set: [String] = []
    for pair in pairs {
      set.append(
        setLabelReturningHistoryText(
          try expandArgument(pair.name, of: instruction), to: try expandArgument(pair.value ?? "", of: instruction)))
    }
    return set
  }

  /// Sets a label and returns its `key=value` text for the image's history.
  public mutating func setLabelReturningHistoryText(_ key: String, to value: String) -> String {
    config.labels.removeAll { $0.key == key }
    config.labels.append(ImageConfig.Label(key, value))
    config.labels.sort { $0.key < $1.key }
    return "\(key)=\(value)"
  }

  private mutating func exposePortsReturningHistoryText(
    _ portSpecs: [String], from instruction: DockerfileInstruction
  ) throws(DockerfileWordExpander.ExpansionError) -> String {
    var named: [String] = []
    for word in portSpecs {
      named += try DockerfileWordExpander.expandToWords(word, variables: variables, escape: instruction.escape)
    }
    var exposed = Set(config.exposedPorts)
    for text in Set(named).sorted() {
      let numbers = text.prefix { $0 != "/" }.split(separator: "-", omittingEmptySubsequences: false)
      let transport = String(text.dropFirst(text.prefix { $0 != "/" }.count + 1))
      guard let low = numbers.first.flatMap({ UInt16($0) }), let high = numbers.last.flatMap({ UInt16($0) }),
        numbers.count <= 2, low <= high
      else { throw makeExpansionError(reason: "Invalid containerPort: \(text.prefix { $0 != "/" })") }
      guard let kind = transport.isEmpty ? .tcp : ContainerPort.Transport(name: transport) else {
        throw makeExpansionError(reason: "Invalid proto: \(transport)")
      }
      for number in low...high { exposed.insert(ContainerPort(number, kind)) }
    }
    config.exposedPorts = exposed.sorted()
    return "EXPOSE \(named.sorted().joined(separator: " "))"
  }

  private mutating func setHealthCheckReturningHistoryText(_ check: HealthCheck) -> String {
    config.healthCheck = check
    let durations = [check.interval, check.timeout, check.startPeriod, check.startInterval]
    let figures = durations.map(\.description).joined(separator: " ")
    return "HEALTHCHECK &{[\(check.test.joined(separator: " "))] \(figures) \(check.retries)}"
  }

  private func joinWithSpaces(_ strings: [String]) -> String { strings.joined(separator: " ") }

  private func formatQuotedList(_ strings: [String]) -> String {
    "[" + strings.map(\.goQuoted).joined(separator: " ") + "]"
  }
}

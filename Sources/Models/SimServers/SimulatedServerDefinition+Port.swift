import SimBase
import SimSockets

extension SimulatedServerDefinition {
  /// Returns the listening port: the default, unless the command line, configuration or environment overrides it.
  public func listeningPort(default defaultPort: UInt16, in context: ProgramEnvironment) -> UInt16 {
    let configured: String?
    switch (self, defaultPort) {
    case (.site(let site), _):
      let variable = site.portOption == "port" ? context.environmentVariable("WHOAMI_PORT_NUMBER") : nil
      configured =
        site.portOption.flatMap { context.commandLineOption($0) } ?? variable
        ?? (site.isRegistry ? context.environmentVariable("REGISTRY_HTTP_ADDR") : nil)
    case (.redis, _): configured = context.redisSetting("port")
    case (.rows, _):
      // PostgreSQL accepts both `-c port=5433` and `-p 5433`.
      let setting = context.commandWords.first { $0.hasPrefix("port=") }?.dropFirst(5)
      configured =
        setting.map(String.init) ?? context.optionValue(forAnyOf: ["p", "port"])
        ?? context.environmentVariable("PGPORT")
    case (.opaque, 3_306):
      configured = context.optionValue(forAnyOf: ["port", "P"]) ?? context.environmentVariable("MYSQL_TCP_PORT")
    case (.opaque, 27_017): configured = context.optionValue(forAnyOf: ["port"])
    case (.opaque, 11_211): configured = context.optionValue(forAnyOf: ["p", "port"])
    case (.opaque, 5_672): configured = context.environmentVariable("RABBITMQ_NODE_PORT")
    case (.worker, _), (.opaque, _): configured = nil
    }
    return configured.flatMap { UInt16($0.split(separator: ":").last ?? "") } ?? defaultPort
  }
}

extension ProgramEnvironment {
  /// The container's command line, with arguments that contain spaces (such as `sh -c` scripts) split into words.
  fileprivate var commandWords: [String] {
    arguments.flatMap { $0.includes(" ") ? $0.split(separator: " ").map(String.init) : [$0] }
  }

  /// Returns the value of the first of these options that is on the command line. The value may directly follow a short
  /// option, as in `-p7000`.
  fileprivate func optionValue(forAnyOf names: [String]) -> String? {
    let arguments = commandWords
    for name in names {
      if let value = ProgramEnvironment.commandLineOption(name, in: arguments) { return value }
      guard name.count == 1 else { continue }
      if let word = arguments.first(where: { $0.hasPrefix("-" + name) && UInt16($0.dropFirst(2)) != nil }) {
        return String(word.dropFirst(2))
      }
    }
    return nil
  }

  /// Returns a Redis setting from the command line, or else from the configuration file that the command line names.
  func redisSetting(_ name: String) -> String? {
    if let value = optionValue(forAnyOf: [name]) { return value }
    return redisSettingValues(name).last?.first
  }

  /// Returns the values of each occurrence of a Redis setting: first in the configuration file, then on the command
  /// line.
  func redisSettingValues(_ name: String) -> [[String]] {
    let file = commandWords.first { $0.hasSuffix(".conf") }.flatMap(read).map(String.init(configFile:)) ?? ""
    var lines = file.split(whereSeparator: \.isNewline).map {
      $0.split(whereSeparator: \.isWhitespace).map(String.init)
    }
    for word in commandWords.drop(while: { !$0.hasPrefix("--") }) {
      if word.hasPrefix("--") { lines.append([String(word.dropFirst(2))]) } else { lines[lines.count - 1].append(word) }
    }
    return lines.filter { $0.first?.lowercased() == name }.map {
      $0.dropFirst().map { $0.filter { !"\"'".contains($0) } }
    }
  }
}

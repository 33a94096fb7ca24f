import SimBase
import SimSockets

extension ServerDescription {
  /// The port that it listens on: the usual one, unless the first process's words, its configuration or its variables say
  /// another.
  public func port(_ usual: UInt16, in place: NetPlace) -> UInt16 {
    let said: String?
    switch (self, usual) {
    case (.site(let site), _):
      let variable = site.portOption == "port" ? place.variable("WHOAMI_PORT_NUMBER") : nil
      said =
        site.portOption.flatMap { place.option($0) } ?? variable
        ?? (site.isRegistry ? place.variable("REGISTRY_HTTP_ADDR") : nil)
    case (.redis, _): said = place.redisSetting("port")
    case (.rows, _):
      // `-c port=5433` is a setting, `-p 5433` the same.
      let setting = place.words.first { $0.hasPrefix("port=") }?.dropFirst(5)
      said = setting.map(String.init) ?? place.spelled(["p", "port"]) ?? place.variable("PGPORT")
    case (.opaque, 3_306): said = place.spelled(["port", "P"])
    case (.opaque, 27_017): said = place.spelled(["port"])
    case (.opaque, 11_211): said = place.spelled(["p", "port"])
    case (.opaque, 5_672): said = place.variable("RABBITMQ_NODE_PORT")
    case (.worker, _), (.opaque, _): said = nil
    }
    return said.flatMap { UInt16($0.split(separator: ":").last ?? "") } ?? usual
  }
}

extension NetPlace {
  /// The first process's words, with those that a shell was given as one line taken apart.
  fileprivate var words: [String] {
    arguments.flatMap { $0.includes(" ") ? $0.split(separator: " ").map(String.init) : [$0] }
  }

  /// What the first of these options is given; a letter may have its value right behind it: `-p7000`.
  fileprivate func spelled(_ names: [String]) -> String? {
    let words = words
    for name in names {
      if let value = NetPlace.option(name, in: words) { return value }
      guard name.count == 1 else { continue }
      if let word = words.first(where: { $0.hasPrefix("-" + name) && UInt16($0.dropFirst(2)) != nil }) {
        return String(word.dropFirst(2))
      }
    }
    return nil
  }

  /// A setting of redis: an option, or a line of the configuration file that its words name.
  func redisSetting(_ name: String) -> String? {
    if let value = spelled([name]) { return value }
    return redisValues(name).last?.first
  }

  /// Each time that a setting of redis is given, with its values: in the configuration file first, then as options.
  func redisValues(_ name: String) -> [[String]] {
    let file = words.first { $0.hasSuffix(".conf") }.flatMap(read).map { SavedText($0).text } ?? ""
    var lines = file.split(whereSeparator: \.isNewline).map {
      $0.split(whereSeparator: \.isWhitespace).map(String.init)
    }
    for word in words.drop(while: { !$0.hasPrefix("--") }) {
      if word.hasPrefix("--") { lines.append([String(word.dropFirst(2))]) } else { lines[lines.count - 1].append(word) }
    }
    return lines.filter { $0.first?.lowercased() == name }.map {
      $0.dropFirst().map { $0.filter { !"\"'".contains($0) } }
    }
  }
}

import SimBase

/// Fills a tutorial's placeholders, such as `<service-id>`, with the names of what its commands have created.
struct TutorialPlaceholders {
  private enum Kind: String, CaseIterable {
    case service, stack, network, volume, secret, config, image
  }

  /// The account on the lab's Docker Hub.
  static let user = "student"

  /// The newest object of each kind that has not been removed.
  private var names: [Kind: String] = [:]
  private var hasServices = false
  /// The names that the commands have given to services and containers.
  private var createdNames: Set<String> = []

  /// Rewrites `[username]` and `{username}` as `<username>`, up to the first quote. `[OPTIONS]` only shows a form, and stays.
  static func usingAngleBrackets(in script: String) -> String {
    guard script.hasAny(of: "[{") else { return script }
    let unquoted = script.prefix { !"\"'\n".contains($0) }
    let rewritten = unquoted.replacing(/([ \/=:@])[\[{]([A-Za-z]{2}[\w -]{0,38}\w)[\]}]/) { match in
      match.2.contains(where: \.isLowercase) ? "\(match.1)<\(match.2)>" : String(match.0)
    }
    return String(rewritten + script[unquoted.endIndex...])
  }

  /// Returns a placeholder of several words, such as `<your-password>`, that a command takes for text.
  static func quotedPlaceholder(in script: String) -> Substring? {
    if !script.includes("<") || script.includes("</") || !ShellSnippet.isComplete(script) { return nil }
    return script.firstMatch(of: /<[A-Za-z]+(?:[ _-][A-Za-z]+)+>/)?.0
  }

  /// Leaves the placeholders as they are, unless all have a value. `node` is the value for a node's placeholder.
  func filling(_ given: String, node: String, page: TutorialIndex) -> String {
    guard TutorialMachines.removingSudo(from: given).hasPrefix("docker "), !given.includes("<<") else { return given }
    let script = Self.replacingIDs(in: given, page: page)
    var isFilled = true
    let filled = script.replacing(/<\w[\w -]{0,40}>|\$\{[A-Z]+_(?:ID|NAME)\}|\$?\b[A-Z]+[_-](?:ID|NAME)\b(?![=}])/) {
      match in
      let before = script[..<match.range.lowerBound]
      if Self.isVariable(match.0, after: before, page: page) { return String(match.0) }
      let value = value(of: match.0, after: before, in: script, node: node)
      if value == nil { isFilled = false }
      return value ?? ""
    }
    return isFilled ? filled : script
  }

  /// Returns whether a word such as `SERVICE_NAME` or `$SERVICE_NAME` is a variable that something sets.
  private static func isVariable(_ word: Substring, after before: Substring, page: TutorialIndex) -> Bool {
    if word.first == "<" { return false }
    if before.last != " " || before.contains(/\s(?:-e|--env)\s$/) { return true }
    let name = word.filter { !"${}".contains($0) }
    return word.first == "$" && ["\(name)=", "for \(name) "].contains(where: page.text.includes)
  }

  /// Notes what a command creates or removes. `stackFile` is the text of the stack file that it names.
  mutating func follow(_ script: String, stackFile: String?) {
    let words = script.split { $0.isWhitespace || $0 == "=" || $0 == "\\" }.prefix { $0 != "#" }.map(String.init)
    guard words.count > 3, words[0] == "docker", ShellSnippet.isComplete(script) else { return }
    func value(after flag: String) -> String? { words.drop { $0 != flag }.dropFirst().first }
    if let name = value(after: "--name") { createdNames.insert(name.lowercased()) }
    guard let kind = Kind(rawValue: words[1]) else {
      if words[1] == "build" { names[.image] = value(after: "-t").map { String($0.prefix { $0 != ":" }) } }
      return
    }
    switch (kind, words[2]) {
    case (.service, "create"):
      names[kind] = value(after: "--name") ?? (hasServices ? nil : "$(docker service ls -q)")
      hasServices = true
    case (.stack, "deploy"):
      let operands = zip(words, words.dropFirst()).filter {
        !$1.hasPrefix("-") && !["-c", "--compose-file"].contains($0)
      }
      guard let stack = operands.last?.1 else { return }
      names[kind] = stack
      names[.service] = stackFile?.firstMatch(of: /(?m)^services:\s+([\w.-]+):/).map { "\(stack)_\($0.1)" }
      hasServices = true
    case (.secret, "create"), (.config, "create"): names[kind] = words[words.count - 2]
    case (.network, "create"), (.volume, "create"): names[kind] = words.last
    case (_, "rm") where words.contains(names[kind] ?? ""): names[kind] = nil
    default: break
    }
  }

  private func value(of placeholder: Substring, after before: Substring, in script: String, node: String) -> String? {
    let words = placeholder.lowercased().split { !$0.isLetter }.map(String.init)
    let subject = words.filter { !["id", "name", "your", "the", "of", "or", "my"].contains($0) }
    if subject.contains(where: ["user", "username", "account", "dockerhub"].contains) { return Self.user }
    // In any language, the two parts of `<…>/<…>` are an account and an image.
    if before.last == " ", script[placeholder.endIndex...].hasPrefix("/<") { return Self.user }
    if before.hasSuffix(">/") { return "my-image" }
    if subject == ["docker"] { return Self.user }
    if subject == ["container"], !script.includes("--name") { return "$(docker ps --latest -q)" }
    if subject.count == 2, subject[1] == "container", createdNames.contains(subject[0]) {
      return "$(docker ps -q -f name=\(subject[0]) | head -n 1)"
    }
    if before.last == "=" || before.hasSuffix("--replicas "),
      subject.contains(where: ["number", "count", "replicas", "n"].contains)
    {
      return "3"
    }
    if subject == ["node"] || subject.first == "worker" && !subject.contains("ip") { return node }
    guard subject.count == 1, let kind = Kind(rawValue: subject[0]) else { return nil }
    let creators = ["docker \(kind) create", "docker \(kind) deploy"] + (kind == .image ? ["docker build"] : [])
    return creators.contains(where: script.includes) ? "my-\(kind)" : names[kind]
  }

  /// Replaces the author's IDs of services and nodes by the names beside them in the page's sample output.
  private static func replacingIDs(in script: String, page: TutorialIndex) -> String {
    guard script.contains(/^(?:sudo )?docker (?:service|node)\s/) else { return script }
    return script.replacing(/\s([0-9a-z]{12}|[0-9a-z]{25})(?= |=|$)/) { match in
      guard match.1.contains(where: \.isNumber) else { return String(match.0) }
      return " " + (page.namesByID[match.1.prefix(12)] ?? match.1)
    }
  }
}

import SimBase

/// What an `ip` command line asks to see.
struct IPQuery {
  enum Object: String, CaseIterable { case address, link, route }
  enum Family: String { case inet, inet6 }
  enum Scope: String { case global, host }

  let object: Object
  private(set) var family: Family?
  private(set) var scope: Scope?
  private(set) var device: String?
  /// `default` or a subnet, if only that route is shown.
  private(set) var routePrefix: String?
  /// The address of `ip route get`.
  private(set) var destination: IPv4Address?

  var includesLoopback: Bool { (device ?? "lo") == "lo" && scope != .global }

  init(_ options: ParsedToolArguments) throws(ToolArgumentError) {
    var words = options.operands[...]
    let name = words.popFirst() ?? "address"
    guard let object = Object.allCases.first(where: { $0.rawValue.hasPrefix(name) }) else {
      throw .notModelled("'\(name)', unlike address, link and route,")
    }
    self.object = object
    if options.hasOption("4") { family = .inet }
    if options.hasOption("6") { family = .inet6 }
    if let text = options["f"] {
      family = Family(rawValue: text)
      if family == nil { throw .notModelled("the family '\(text)'") }
    }
    let verb = words.popFirst() ?? "show"
    if object == .route, "get".hasPrefix(verb) {
      // `ip route get 1` means 1.0.0.0.
      let text = words.popFirst() ?? ""
      destination = IPv4Address(text) ?? IPv4Address(text + ".0.0.0")
      if destination == nil || !words.isEmpty { throw .notModelled("`route get` with anything but one IPv4 address") }
    } else if !["show", "list", "lst"].contains(where: { $0.hasPrefix(verb) }) {
      throw .notModelled("the command '\(verb)'")
    }
    while !words.isEmpty { try readSelector(from: &words) }
  }

  private mutating func readSelector(from words: inout ArraySlice<String>) throws(ToolArgumentError) {
    let word = words.removeFirst()
    switch (object, word) {
    case (_, "dev") where !words.isEmpty: device = words.removeFirst()
    case (.address, "up"), (.link, "up"): break  // Every interface is up.
    case (.address, "primary"), (.address, "permanent"): break  // So is every address.
    case (.route, "table") where words.first == "main": words.removeFirst()
    case (.address, "scope"):
      scope = words.popFirst().flatMap(Scope.init)
      if scope == nil { throw .notModelled("a scope other than global and host") }
    case (.route, "default"), (.route, "0.0.0.0/0"), (.route, "0/0"): routePrefix = "default"
    case (.route, _) where word.first?.isNumber == true: routePrefix = word
    default:
      guard object != .route, device == nil, ["up", "scope"].contains(words.first ?? "up") else {
        throw .notModelled("the selector '\(word)'")
      }
      device = word
    }
  }
}

import SimBase

/// The `find` applet, with `-name`, `-path`, `-type`, `-mindepth` and `-maxdepth`.
enum FindApplet {
  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var arguments = invocation.arguments[...]
    var roots: [String] = []
    while let word = arguments.first, !word.hasPrefix("-"), word != "!", word != "(" {
      roots.append(arguments.removeFirst())
    }
    var names: [GlobPattern] = []
    var paths: [GlobPattern] = []
    var kinds: [String] = []
    var minDepth = 0
    var maxDepth = Int.max
    let supported = ["-name", "-path", "-type", "-mindepth", "-maxdepth"]
    while let word = arguments.popFirst() {
      if word == "-print" { continue }
      guard supported.contains(word) else {
        return invocation.failWithError(
          "'\(word)' is unknown or not modelled; the lab supports \(supported.joined(separator: " "))")
      }
      guard let value = arguments.popFirst() else { return invocation.failWithError("missing argument to '\(word)'") }
      switch (word, Int(value)) {
      case ("-name", _): names.append(GlobPattern(value))
      case ("-path", _): paths.append(GlobPattern(value))
      case ("-type", _) where value.count == 1 && "bcdflps".includes(value): kinds.append(value)
      case ("-mindepth", let depth?) where depth >= 0: minDepth = depth
      case ("-maxdepth", let depth?) where depth >= 0: maxDepth = depth
      default: return invocation.failWithError("invalid argument '\(value)' to '\(word)'")
      }
    }
    var status = 0
    // A stack: the next path to visit is last.
    var waiting = (roots.isEmpty ? ["."] : roots).reversed().map { ($0, 0) }
    while let (word, depth) = waiting.popLast() {
      let absolute = invocation.absolutePath(of: word)
      guard let entry = invocation.files.entryWithoutFollowingLink(absolute) else {
        invocation.sink.writeError("find: \(word): No such file or directory")
        status = 1
        continue
      }
      let base = word.split(separator: "/").last.map(String.init) ?? word
      let letter = if entry.isDirectory { "d" } else if entry.isLink { "l" } else { "f" }
      if depth >= minDepth, names.allSatisfy({ $0.matches(base) }), paths.allSatisfy({ $0.matches(word) }),
        kinds.allSatisfy({ $0 == letter })
      {
        invocation.sink.print(word)
      }
      if entry.isDirectory && depth < maxDepth {
        let names = (try? invocation.files.listDirectory(absolute)) ?? []
        waiting += names.reversed().map { ((word.hasSuffix("/") ? word : word + "/") + $0, depth + 1) }
      }
    }
    return .done(status)
  }
}

import SimBase

/// The `find` applet, with `-name`, `-path`, `-type`, `-mindepth` and `-maxdepth`.
enum FindApplet {
  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var arguments = invocation.arguments[...]
    var roots: [String] = []
    while let word = arguments.first, !word.hasPrefix("-") { _ = (arguments.removeFirst(), roots.append(word)) }
    var name: GlobPattern?
    var path: GlobPattern?
    var kind: String?
    var depths = 0...Int.max
    while let word = arguments.popFirst() {
      if word == "-print" { continue }
      guard let value = arguments.popFirst() else { return invocation.failWithError("missing argument to '\(word)'") }
      switch word {
      case "-name": name = GlobPattern(value)
      case "-path": path = GlobPattern(value)
      case "-type": kind = value
      case "-maxdepth": depths = depths.lowerBound...max(depths.lowerBound, Int(value) ?? 0)
      case "-mindepth": depths = min(Int(value) ?? 0, depths.upperBound)...depths.upperBound
      default: return invocation.failWithError("unrecognized: \(word)")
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
      if depths.contains(depth), name?.matches(base) ?? true, path?.matches(word) ?? true,
        kind.map({ $0 == letter }) ?? true
      {
        invocation.sink.print(word)
      }
      if entry.isDirectory && depth < depths.upperBound {
        let names = (try? invocation.files.listDirectory(absolute)) ?? []
        waiting += names.reversed().map { ((word.hasSuffix("/") ? word : word + "/") + $0, depth + 1) }
      }
    }
    return .done(status)
  }
}

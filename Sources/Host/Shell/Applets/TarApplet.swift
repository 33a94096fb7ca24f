import Archives
import SimBase

/// The `tar` applet, which creates, lists and extracts archives.
///
/// **Differs from Docker:** `-z` writes the gzip format without compressing, and an archive is read only from a file.
struct TarApplet {
  private var verb: Character?
  private var file: String = "-"
  private var directory: String = "."
  private var names: [String] = []
  private var strippedParts: Int = 0
  private var isVerbose: Bool = false
  private var gzips: Bool = false

  private struct TarCommandError: Error { let text: String }

  static func start(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    do throws(TarCommandError) {
      var tar = TarApplet()
      try tar.parseArguments(call.arguments)
      switch tar.verb {
      case "c": try tar.createArchive(&call)
      case "x", "t": try tar.extractOrListArchive(&call)
      default: throw TarCommandError(text: "specify one of -c, -t and -x")
      }
      return .done(0)
    } catch { return call.fail(error.text, 2) }
  }

  private mutating func parseArguments(_ words: [String]) throws(TarCommandError) {
    var reader = OptionReader(Self.expandOldStyleOptions(words))
    while let option = reader.nextOption() {
      let (name, attached) = splitAssignment(option)
      switch Self.longNames[name] ?? name {
      case "c", "x", "t": verb = (Self.longNames[name] ?? name).first
      case "f": file = attached ?? reader.takeOptionValue() ?? ""
      case "C": directory = attached ?? reader.takeOptionValue() ?? ""
      case "v": isVerbose = true
      case "z": gzips = true
      case "p", "--numeric-owner": break
      case "j" where verb != "c", "J" where verb != "c": break
      case "--strip-components":
        guard let count = (attached ?? reader.takeOptionValue()).flatMap({ UInt16($0) }) else {
          throw TarCommandError(text: "--strip-components needs a number")
        }
        strippedParts = Int(count)
      default: throw TarCommandError(text: "option '\(name)' is not modelled")
      }
    }
    names = reader.operands
  }

  private static let longNames: SortedMap<String, String> = [
    "--create": "c", "--directory": "C", "--extract": "x", "--file": "f", "--gzip": "z", "--list": "t",
    "--preserve-permissions": "p", "--verbose": "v",
  ]

  /// Converts old-style options such as `czf FILE` to `-c -z -f FILE`.
  private static func expandOldStyleOptions(_ words: [String]) -> [String] {
    guard let first = words.first, !first.hasPrefix("-") else { return words }
    var rest = words.dropFirst()
    let options = first.flatMap { ["-\($0)"] + ("fC".contains($0) ? [rest.popFirst() ?? ""] : []) }
    return options + rest
  }

  private func createArchive(_ call: inout Applet.AppletInvocation) throws(TarCommandError) {
    if names.isEmpty { throw TarCommandError(text: "Cowardly refusing to create an empty archive") }
    if names.contains(where: { $0.hasPrefix("/") }) {
      call.sink.writeError("tar: Removing leading `/' from member names")
    }
    var archive = TarArchive()
    var open = Array(names.reversed())
    while let name = open.popLast() {
      let path = FileTree.absolutePath(name, from: call.absolutePath(directory))
      if path == call.absolutePath(file) { continue }
      guard let entry = call.files.entryWithoutFollowingLink(path) else {
        throw TarCommandError(text: "\(name): Cannot stat: \(FileError.notFound.message)")
      }
      let member = entry.isDirectory && !name.hasSuffix("/") ? name + "/" : name
      do throws(FileError) {
        if entry.isDirectory { open += try call.files.listDirectory(path).reversed().map { member + $0 } }
        if case .file = entry.content { _ = try call.files.read(path) }
      } catch { throw TarCommandError(text: "\(name): Cannot open: \(error.message)") }
      if member != "/" { archive.add(member.split(separator: "/").joined(separator: "/"), entry) }
      if isVerbose { file == "-" ? call.sink.writeError(member) : call.sink.print(member) }
    }
    let bytes = gzips ? CompressionFormat.gzipWithoutCompression(archive.bytes) : archive.bytes
    if file == "-" { return call.sink.out += bytes }
    do { try call.files.write(call.absolutePath(file), bytes, at: call.now) } catch {
      throw TarCommandError(text: "\(file): Cannot open: \(error.message)")
    }
  }

  private func extractOrListArchive(_ call: inout Applet.AppletInvocation) throws(TarCommandError) {
    if file == "-" {
      throw TarCommandError(text: "reading standard input is not modelled: save the archive, and name it with -f")
    }
    let (bytes, archive): ([UInt8], TarArchive)
    do { bytes = try call.files.read(call.absolutePath(file)) } catch {
      throw TarCommandError(text: "\(file): Cannot open: \(error.message)")
    }
    do { archive = try TarArchive.unpack(bytes, limit: ShellProcess.maxMemory).archive } catch {
      throw TarCommandError(text: "\(file): \(error.message)")
    }
    let root = call.absolutePath(directory)
    if !call.files.isDirectory(root) {
      throw TarCommandError(text: "\(directory): Cannot open: \(FileError.notFound.message)")
    }
    func isItemUnderPath(_ item: TarArchive.Item, _ name: String) -> Bool {
      (FileTree.normalizedPath(item.path) + "/").hasPrefix(
        FileTree.normalizedPath(name) == "/" ? "/" : FileTree.normalizedPath(name) + "/")
    }
    for name in names where !archive.items.contains(where: { isItemUnderPath($0, name) }) {
      throw TarCommandError(text: "\(name): Not found in archive")
    }
    for var item in archive.items where names.isEmpty || names.contains(where: { isItemUnderPath(item, $0) }) {
      let parts = item.path.split(separator: "/")
      if verb == "t" || isVerbose { call.sink.print(parts.joined(separator: "/") + (item.isDirectory ? "/" : "")) }
      if verb == "t" || parts.count <= strippedParts { continue }
      item.path = FileTree.normalizedPath(parts.dropFirst(strippedParts).joined(separator: "/"))
      do { try call.files.extract(item, under: root, keepingOwner: call.user.userID == 0, at: call.now) } catch {
        throw TarCommandError(text: "\(item.path.dropFirst()): Cannot open: \(error.message)")
      }
    }
  }
}

import Archives
import EngineTypes
import SimBase

/// A build as BuildKit's clients ask for it, with all that was fetched from the client for it.
///
/// It is one request, and so one input of a lab's history. The answer is a stream of ``BuildNews``.
public struct BuildOrder: Sendable {
  /// The options, in the words of BuildKit's Dockerfile frontend: `target`, `build-arg:NAME`, `context:NAME`.
  public var options: Table<String, String>
  /// The names of the image; nil where no image is wanted.
  public var names: [String]?
  /// The Dockerfile.
  public var dockerfile = ""
  /// How large the `.dockerignore` is, which the client has obeyed.
  public var ignoreFileBytes = 0
  /// Whether the context has only what the Dockerfile names.
  public var isPartial = false
  /// The context and those of `--build-context`, by name.
  public var folders = Table<String, TarArchive>()
  /// The secrets that the Dockerfile mounts, as far as the client has them.
  public var secrets = Table<String, [UInt8]>()

  /// Where it is posted: no route of Docker's.
  public static let route = "/lab/build"
  /// The name of the context among the folders.
  public static let context = "context"

  /// An order without files.
  public init(options: Table<String, String>, names: [String]?) { (self.options, self.names) = (options, names) }

  /// The options of one kind, such as `label`, by name.
  public func options(_ kind: String) -> Table<String, String> {
    Table(options.filter { $0.key.hasPrefix(kind + ":") }.map { (String($0.key.dropFirst(kind.count + 1)), $0.value) })
  }

  /// The body of the request: an archive of a document, the folders and the secrets.
  public var bytes: [UInt8] {
    func list(_ texts: [String]) -> JSON { .array(texts.map(JSON.string)) }
    let document: JSON = [
      "options": .object(options.map { JSON.Field($0.key, .string($0.value)) }), "names": names.map(list) ?? .null,
      "dockerfile": .string(dockerfile), "ignoreFileBytes": .int(Int64(ignoreFileBytes)), "partial": .bool(isPartial),
      "folders": list(folders.keys), "secrets": list(secrets.keys),
    ]
    var archive = TarArchive()
    for (number, part) in ([Array(document.text.utf8)] + folders.values.map(\.bytes) + secrets.values).enumerated() {
      archive.add(TarArchive.Item(path: "\(number)", kind: .file(part), mode: 0o600))
    }
    return archive.bytes
  }

  /// The order in the body of a request; nil if there is none.
  public init?(_ bytes: [UInt8]) {
    var parts: ArraySlice<[UInt8]> = []
    for case .file(let part) in TarArchive(bytes)?.items.map(\.kind) ?? [] { parts.append(part) }
    guard let first = parts.popFirst(), let document = try? JSON.parse(first) else { return nil }
    func list(_ key: String) -> [String]? { document[key].array?.compactMap(\.string) }
    options = Table((document["options"].fields ?? []).map { ($0.key, $0.value.string ?? "") })
    names = list("names")
    dockerfile = document["dockerfile"].string ?? ""
    ignoreFileBytes = Int(document["ignoreFileBytes"].int ?? 0)
    isPartial = document["partial"] == true
    for name in list("folders") ?? [] { folders[name] = parts.popFirst().flatMap { TarArchive($0) } }
    for name in list("secrets") ?? [] { secrets[name] = parts.popFirst() }
  }
}

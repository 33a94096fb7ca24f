import DockerCLI
import EngineTypes
import SimBase

/// A field of a spec: its name and unit in a stack file, and how a plan judges a change of it.
struct SpecField: Sendable {
  /// How a stack file writes a value.
  enum Unit: Sendable {
    case plain, duration, bytes, cpus, fileMode, image
    /// A command line, which is compared as a whole.
    case words
    /// An object that stands for a word, as `Mode.Global` does for `global`.
    case keyword(String)
    /// A line of `/etc/hosts`.
    case hostEntry
    /// An object or list whose values make one text when they are joined by this separator.
    case joined(String)
  }

  enum Shape: Sendable {
    case value(Unit)
    /// Text under keys that the user chooses.
    case map
    /// A list of `NAME=value`.
    case variables
    /// A list whose elements have no key but their value.
    case set(Unit)
    /// A list of objects, which are matched by their keys.
    case entries(EntryKind, [SpecField])
  }

  /// Who decides whether a change works.
  enum Judgement: Sendable, Hashable {
    /// The copy's managers and engines act on the field as real ones do.
    case simulated
    /// The field decides neither where nor whether a task runs.
    case inert
    /// It depends on what a node has, which the plan's unknown facts cover.
    case perNode
    /// It depends on the real program or on its image's files. The rule says which changes can stop the program.
    case byRule(SettingRule)
  }

  /// The keys that lead to the field in the Engine API, from the spec or from a list's entry.
  let keys: [String]
  /// The name in a stack file; for a field that has none there, the name of docker's option.
  let name: String
  let shape: Shape
  let judgement: Judgement
  /// The value, in the API's unit, that Docker uses if the field is absent; nil if that is zero, false or empty.
  let defaultValue: String?

  init(_ path: String, _ name: String, _ shape: Shape, _ judgement: Judgement, default defaultValue: String? = nil) {
    keys = path.split(separator: ".").map(String.init)
    self.name = name
    self.shape = shape
    self.judgement = judgement
    self.defaultValue = defaultValue
  }

  var path: String { keys.joined(separator: ".") }

  func value(in object: JSON) -> JSON { keys.reduce(object) { $0[$1] } }

  /// Returns the field as part of the object at `parentPath`, whose settings have the prefix `parentName`.
  func nested(in parentPath: String, named parentName: String = "") -> SpecField {
    SpecField("\(parentPath).\(path)", parentName + name, shape, judgement, default: defaultValue)
  }
}

extension SpecField {
  /// A kind of list whose entries are objects.
  enum EntryKind: Sendable {
    case mount, port, network, secret, config, ulimit, subnet

    /// Returns what identifies an entry from one spec to the next.
    func key(of entry: JSON) -> String {
      switch self {
      case .mount: return entry["Target"].plainText
      case .network: return entry["Target"].plainText
      case .secret, .config: return entry["File"]["Name"].string ?? entry["ConfigName"].plainText
      case .ulimit: return entry["Name"].plainText
      case .subnet: return entry["Subnet"].plainText
      case .port:
        let number = entry["PublishedPort"].isNull ? ":" + entry["TargetPort"].plainText : entry["PublishedPort"].text
        return number + (entry["Protocol"].string.flatMap { $0 == "tcp" ? nil : "/" + $0 } ?? "")
      }
    }

    /// The names of the settings that `shortSyntax` shows.
    var namesInShortSyntax: [String] {
      switch self {
      case .mount: ["type", "source", "target", "read_only"]
      case .port: ["published", "target", "protocol"]
      case .network, .subnet: ["name"]
      case .secret, .config: ["source", "target"]
      case .ulimit: ["name", "soft", "hard"]
      }
    }

    /// Returns an entry on one line, given the texts of its settings by name.
    func shortSyntax(_ texts: [String: String]) -> String {
      func joined(_ names: String...) -> String { names.compactMap { texts[$0] }.joined(separator: ":") }
      switch self {
      case .mount:
        let type = texts["type"].flatMap { ["volume", "bind"].contains($0) ? nil : " (\($0))" } ?? ""
        return joined("source", "target") + (texts["read_only"] == nil ? "" : ":ro") + type
      case .port: return joined("published", "target") + (texts["protocol"].map { "/" + $0 } ?? "")
      case .network, .subnet: return joined("name")
      case .secret, .config:
        return texts["source"] == texts["target"] || texts["target"] == nil
          ? joined("source") : "\(joined("source")) as \(joined("target"))"
      case .ulimit: return "\(joined("name"))=\(texts["soft"] ?? "0"):\(texts["hard"] ?? "0")"
      }
    }
  }
}

extension SpecField.Unit {
  /// Returns a value of the API as one text, still in the API's unit.
  func rawText(of value: JSON) -> String {
    switch self {
    case .keyword(let word): return word
    case .joined(let separator): return value.scalars.map(\.plainText).joined(separator: separator)
    default: return value.plainText
    }
  }

  /// Returns the result of `rawText` as a stack file writes it.
  func text(of raw: String) -> String {
    let number = Int64(raw) ?? 0
    switch self {
    case .duration: return Duration.nanoseconds(number).description
    case .cpus: return JSON.double(Double(number) / 1e9).text
    case .fileMode: return "0" + String(number, radix: 8)
    case .bytes:
      let units: [(letter: String, size: Int64)] = [("G", 1 << 30), ("M", 1 << 20), ("K", 1 << 10)]
      let unit = units.first { number > 0 && number.isMultiple(of: $0.size) }
      return unit.map { "\(number / $0.size)\($0.letter)" } ?? raw
    case .hostEntry: return raw.splitOnce(" ").map { "\($0.after):\($0.before)" } ?? raw
    case .image: return raw.splitOnce("@").map { "\($0.before)@\($0.after.prefix("sha256:".count + 12))" } ?? raw
    case .plain, .words, .keyword, .joined: return raw
    }
  }
}

extension JSON {
  /// A string without its quotes, nothing for null, and any other value as JSON.
  var plainText: String { isNull ? "" : string ?? text }

  /// The strings, numbers and flags at any depth, in document order.
  fileprivate var scalars: [JSON] { (array ?? fields?.map(\.value))?.flatMap(\.scalars) ?? [self] }
}

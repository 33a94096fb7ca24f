import EngineTypes
import SimBase
import Workloads
import YAML

/// A file of personas: images that a user describes, one or several YAML documents.
///
/// `docs/PERSONAS.md` is the reference of the format.
public struct PersonaFile: Sendable, Equatable {
  /// The file's name, for error messages.
  public var name: String
  /// What it says.
  public var text: String

  /// A file that has been read.
  public init(name: String, text: String) {
    self.name = name
    self.text = text
  }

  /// An image as a file describes it.
  public struct Entry: Sendable, Equatable {
    /// What it is and does.
    public var persona: Persona
    /// The references under which every machine has it from the start; none where it is pulled when it is needed.
    public var atHand: [ImageReference]
  }

  /// The images in the order of the file. Throws at the first thing that cannot be read.
  public func entries() throws(PersonaTrouble) -> [Entry] {
    var documents: [Field] = []
    do throws(YAMLTrouble) {
      var stream = try YAMLStream(Array(text.utf8))
      while let node = try stream.next() { documents.append(Field(node: node, path: "", file: name)) }
    } catch {
      throw PersonaTrouble(name, line: error.line, "not YAML: \(error.problem).")
    }
    documents.removeAll(where: \.isNothing)
    if documents.isEmpty { throw PersonaTrouble(name, line: 1, "there is no image in it; begin with `image: NAME`.") }
    var entries: [Entry] = []
    for document in documents { entries.append(try PersonaReader(document).entry()) }
    return entries
  }

  /// The images of several files, in order. Throws where two describe one image.
  public static func entries(of files: [PersonaFile]) throws(PersonaTrouble) -> [Entry] {
    var all: [Entry] = []
    var seen = Table<String, String>()
    for file in files {
      for entry in try file.entries() {
        for tag in entry.persona.tags.isEmpty ? ["*"] : entry.persona.tags {
          let name = "\(entry.persona.name):\(tag)"
          if let other = seen[name] {
            throw PersonaTrouble(file.name, line: nil, "\(name) is described in \(other) already.")
          }
          seen[name] = file.name
        }
        all.append(entry)
      }
    }
    return all
  }
}

/// What is wrong with a file of personas: which file, which line, what, and what to write instead.
public struct PersonaTrouble: Error, Equatable, CustomStringConvertible {
  /// The file's name.
  public let file: String
  /// The line, counted from 1; nil where it is about the whole file.
  public let line: Int?
  /// The sentence.
  public let message: String

  init(_ file: String, line: Int?, _ message: String) {
    self.file = file
    self.line = line
    self.message = message
  }

  /// `web.yml:7: …`.
  public var description: String { line.map { "\(file):\($0): \(message)" } ?? "\(file): \(message)" }
}

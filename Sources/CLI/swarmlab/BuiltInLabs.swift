import EmbeddedFiles
import OSSupport

/// The lessons, tutorials and example files in the binary. A file of the user's with the same name comes first.
enum BuiltInLabs {
  static let names: [String] = EmbeddedFiles.labs.keys.sorted()

  /// The file name that a word stands for: `101`, `001.ko`, `101-losing-a-quorum` or `labs/101-losing-a-quorum.lab.md`.
  static func name(of word: String) -> String? {
    names.first { name in
      guard name.hasSuffix(".lab.md") else { return [name, "labs/" + name].contains(word) }
      let number = String(name.prefix(3)) + (name.hasSuffix(".ko.lab.md") ? ".ko" : "")
      return [name, "labs/" + name, String(name.dropLast(".lab.md".count)), number].contains(word)
    }
  }

  /// The built-in file to use in place of a path at which there is no file.
  static func substitute(for path: String) -> String? {
    !Files.exists(path) || Files.isFolder(path) ? name(of: path) : nil
  }

  static func bytes(of name: String) -> [UInt8] { Array(EmbeddedFiles.labs[name, default: ""].utf8) }
}

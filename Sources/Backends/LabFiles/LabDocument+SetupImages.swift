import EngineTypes
import ImageCatalog
import SimBase

extension LabDocument {
  /// The images that the set-up's commands may name. The rest of the file may name one that its reader has to build.
  ///
  /// A word without a tag or an owner counts only after `pull`, since it is more often a service's or a folder's name.
  package var imagesOfSetup: [String] {
    var names: [String] = []
    for case .command(let command) in items.prefix(setupItemCount) {
      for line in command.script.split(whereSeparator: { "\n;&|".contains($0) }) {
        let words: [String] = line.split { $0.isWhitespace || "'\"=".contains($0) }.map(String.init)
        let pulled: ArraySlice<String> = words.drop { $0 != "pull" }.dropFirst()
        names += words.filter { $0.contains(":") || $0.contains("/") || pulled.contains($0) }
      }
    }
    return names.filter { (try? ImageReference($0)) != nil }
  }

  /// The repositories among `imagesOfSetup` that only a node can have. A port mapping such as `80:80` is none.
  package var localImageNamesOfSetup: [String] {
    let references: [ImageReference] = imagesOfSetup.compactMap { try? ImageReference($0) }
    let names: [String] = references.filter(ImageCatalog.isLocalOnly).map(\.familiarName)
    return Set(names.filter { $0.first?.isLetter == true }).sorted()
  }
}

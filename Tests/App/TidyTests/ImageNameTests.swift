import Foundation
import Testing

@Suite struct ImageNameTests {
  /// Names that the sources use for a program, a package, a protocol, a language or a thing of Docker's.
  private static let ordinaryWords: Set<String> = [
    "bash", "busybox", "caddy", "composer", "docker", "fluentd", "golang", "gradle", "haproxy", "httpd", "mariadb",
    "memcached", "mongo",
    "mysql", "nats", "nginx", "node", "perl", "php", "python", "redis", "registry", "ruby", "traefik",
  ]

  /// Other such uses, by the name of their file.
  private static let otherUses: [String: Set<String>] = [
    "ImagePersonaYAMLParser.swift": ["debian"], "ImageStartRules+Images.swift": ["couchdb", "postgres"],
    "InformationalCommand.swift": ["postgres"], "Persona+Tag.swift": ["alpine"], "ScenarioReader.swift": ["ubuntu"],
    "OfficialImageTags.swift": ["alpine", "debian", "ubuntu"], "ServiceAddressFinder.swift": ["postgres"],
    "TutorialProgramMatcher.swift": ["stackdemo"], "SettingJudge.swift": ["alpine"],
  ]

  /// Code that runs images, as a user would, and says nothing about them.
  private static let users: [String] = ["/Bench/", "/Chaos/", "/GeneratedTraefikStack.swift"]

  /// The first string of each record lists its names.
  private static let catalogued: Set<String> = {
    let files = Repository.swift.filter { $0.module == "ImageCatalog" && !$0.path.contains("ServiceNames") }
    let text = files.flatMap(\.lines).joined(separator: " ").replacingOccurrences(of: "\"\"\"", with: "\"")
    let calls = [" Record(", " springBoot("].flatMap { text.components(separatedBy: $0) }.map(quotedPieces)
    let lists = calls.filter { $0.count > 1 && $0[0].allSatisfy(\.isWhitespace) }.map { $0[1] }
    return Set(lists.flatMap { $0.split(separator: " ").map(String.init) })
  }()

  /// Splits at quotation marks, so that the pieces at odd indices are the strings.
  private static func quotedPieces(of text: String) -> [String] {
    var text = text
    return text.withUTF8 { bytes in
      guard let start = bytes.baseAddress, memchr(start, Int32(UInt8(ascii: "\"")), bytes.count) != nil else {
        return []
      }
      return bytes.split(separator: UInt8(ascii: "\""), omittingEmptySubsequences: false).map {
        String(decoding: UnsafeBufferPointer(rebasing: $0), as: UTF8.self)
      }
    }
  }

  @Test("only the catalogue names an image, or compares an image's name with a word") func imagesAreNamedOnce() {
    #expect(Self.catalogued.count > 300)
    let comparisons = ["persona.name == ", "persona == ", "familiarName == ", "lastComponent == "]
    for file in Repository.swift where file.module != "ImageCatalog" && !Self.users.contains(where: file.path.contains)
    {
      let allowed = Self.otherUses[String(file.path.split(separator: "/").last ?? "")] ?? []
      for (line, number) in zip(file.lines, 1...) {
        let pieces = Self.quotedPieces(of: line)
        for index in stride(from: 1, to: pieces.count, by: 2) {
          let name =
            pieces[index].utf8.firstIndex(of: UInt8(ascii: ":")).map { String(pieces[index][..<$0]) } ?? pieces[index]
          guard Self.catalogued.contains(name), !allowed.contains(name) else { continue }
          #expect(
            Self.ordinaryWords.contains(name) && !comparisons.contains(where: pieces[index - 1].hasSuffix),
            "\(file):\(number) names the image \(name); add the fact to its record in ImageCatalog")
        }
      }
    }
  }
}

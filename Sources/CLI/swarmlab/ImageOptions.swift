import ArgumentParser
import OSSupport
import Personas
import YAML

/// Which images there are beside the built-in ones, and which servers beside the lab's.
struct ImageOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Images of your own: a folder of YAML files, or one; $SWARMLAB_PERSONAS if left out. docs/PERSONAS.md has the format.",
      valueName: "path"))
  var personas: String?
  @Flag(help: "Refuse images that nobody described, as Docker Hub would.") var strictImages = false
  @Option(
    help: ArgumentHelp(
      "An NFS or SMB server or a log collector outside the lab, which is taken to be there. May be given many times.",
      valueName: "host[:port]"))
  var outsideServer: [String] = []

  func validate() throws {
    for address in outsideServer {
      let parts = address.split(separator: ":", omittingEmptySubsequences: false)
      let isHost = !parts[0].isEmpty && parts[0].allSatisfy { $0.isLetter || $0.isNumber || ".-_".contains($0) }
      if isHost, parts.count == 1 || parts.count == 2 && UInt16(parts[1]) != nil { continue }
      throw ValidationError("--outside-server \(address): write it as 10.0.0.9 or logs.example.com:24224.")
    }
  }

  /// Whether the command line says anything about images.
  var areGiven: Bool { personas != nil || strictImages || !outsideServer.isEmpty }

  /// The images that a new lab has.
  func shelf() throws -> PersonaShelf { try shelf(strict: strictImages, besides: nil) }

  /// The images that a lab has which names files itself, or asks for strictness.
  func shelf(strict: Bool, besides own: String?) throws -> PersonaShelf {
    let paths = [own, personas ?? Terminal.environment("SWARMLAB_PERSONAS")].compactMap { $0 }.filter { !$0.isEmpty }
    var files: [PersonaFile] = []
    for path in paths { files += try ImageOptions.files(at: path) }
    var shelf: PersonaShelf
    do throws(YAMLFileError) { shelf = try PersonaShelf(files, isStrict: strict || strictImages) } catch {
      throw LabError.refused(error.description)
    }
    shelf.outsideServers = outsideServer
    return shelf
  }

  private static func files(at path: String) throws -> [PersonaFile] {
    var paths = [path]
    if Files.isFolder(path) {
      paths = Files.names(in: path).sorted().filter { $0.hasSuffix(".yml") || $0.hasSuffix(".yaml") }
        .map { "\(path)/\($0)" }
      if paths.isEmpty { throw LabError.refused("\(path): there is no .yml or .yaml file in it to read images from.") }
    }
    var files: [PersonaFile] = []
    for path in paths {
      files.append(PersonaFile(name: path, text: try UserFile(path: path).readYAML()))
    }
    return files
  }
}

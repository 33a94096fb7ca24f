import Applications
import ArgumentParser
import EngineTypes
import ExperimentPlanning
import OSSupport
import Personas
import SimBase
import Workloads
import YAML

/// The command-line options that load personas (YAML descriptions of simulated images) and declare servers outside the
/// lab.
struct SimulatedImageOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "A YAML file, or a folder of them, that describes your own images. (default: $SWARMLAB_PERSONAS)",
      valueName: "path"))
  var personas: String?
  @Option(help: ArgumentHelp("The file in which `images lock` wrote what your images declare.", valueName: "file"))
  var imageLock: String?
  @Flag(help: "Fail to pull an image that is neither official, catalogued nor described, instead of using a stand-in.")
  var strictImages = false
  @Option(
    help: ArgumentHelp(
      "Assume that this NFS server, SMB server or log collector exists outside the lab. Can be repeated.",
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

  /// Whether any of these options is on the command line.
  var areGiven: Bool { imageLock != nil || areGivenBesideLock }
  var areGivenBesideLock: Bool { personas != nil || strictImages || !outsideServer.isEmpty }

  /// Loads the simulated image descriptions for a new lab, from `--personas` or `$SWARMLAB_PERSONAS`.
  func loadPersonaCatalog() throws -> ImagePersonaCatalog {
    try loadPersonaCatalog(strict: strictImages, additionalPath: nil)
  }

  /// Loads the personas (descriptions of simulated images) that these options select. Also loads those at
  /// `additionalPath`, which comes from a lab file.
  func loadPersonaCatalog(strict: Bool, additionalPath own: String?) throws -> ImagePersonaCatalog {
    let paths = [own, personas ?? CommandLineIO.environmentVariable("SWARMLAB_PERSONAS")].compactMap { $0 }.filter {
      !$0.isEmpty
    }
    var files: [ImagePersonaFile] = []
    for path in paths { files += try SimulatedImageOptions.readImageBehaviorFiles(at: path) }
    var catalog: ImagePersonaCatalog
    do throws(YAMLFileError) { catalog = try ImagePersonaCatalog(files, isStrict: strict || strictImages) } catch {
      throw LabError.refused(error.description)
    }
    catalog.outsideServers = outsideServer
    if let imageLock { catalog.imageFacts = try Self.readImageLock(at: imageLock).images }
    return catalog
  }

  /// Reads a lock, and warns if the stack files from which it was made now name other images.
  private static func readImageLock(at path: String) throws(LabError) -> ImageLock {
    let text = try Files.readText(path)
    let lock: ImageLock
    do { lock = try ImageLock(text: text) } catch { throw .refused("\(path) \(error.reason.printable)") }
    let files = lock.stackFiles.map { Files.parentFolder(of: Files.absolutePath(path)) + "/" + $0 }
    guard files.allSatisfy(Files.isRegularFile), let stack = try? StackImages(files: files, reading: .ofThisMachine())
    else {
      CommandLineIO.writeError("swarmlab: the stack of \(path) cannot be read, so the lock may be stale.")
      return lock
    }
    let differences = stack.differences(from: lock)
    if let message = ImageLock.stalenessMessage(ofFile: path, differences: differences) {
      CommandLineIO.writeError("swarmlab: \(message).")
    }
    return lock
  }

  private static func readImageBehaviorFiles(at path: String) throws -> [ImagePersonaFile] {
    var paths = [path]
    if Files.isFolder(path) {
      paths = Files.visibleEntryNames(in: path).sorted().filter { $0.hasSuffix(".yml") || $0.hasSuffix(".yaml") }
        .map { "\(path)/\($0)" }
      if paths.isEmpty { throw LabError.refused("\(path): there is no .yml or .yaml file in it to read images from.") }
    }
    var files: [ImagePersonaFile] = []
    for path in paths {
      files.append(ImagePersonaFile(name: path, text: try UserEditedFile(path: path).readText()))
    }
    return files
  }
}

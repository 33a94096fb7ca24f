import Archives
import Engine
import EngineTypes
import Shell
import SimBase
import Workloads

/// Reads the images in a `docker load` archive that was saved by swarmlab or by a real engine.
///
/// **Differs from Docker:** the programs in a loaded image are not run. Instead, an image from a real engine gets a
/// simulated behaviour, called a persona. If swarmlab knows the image's name, the name selects the persona. Otherwise
/// the image's files select it: Alpine, busybox or Debian.
///
/// Source: moby/moby `image/tarexport/load.go`.
struct ImageArchiveReader {
  /// An image archive that cannot be loaded.
  struct LoadError: Error {
    var message: String
  }

  /// The images in the archive, with their names.
  private(set) var images: [(image: Image, names: [ImageReference])] = []
  private let files: SortedMap<String, [UInt8]>
  private let packed: [UInt8]

  init(_ bytes: [UInt8], for engine: Engine) throws(LoadError) {
    packed = bytes
    let archive: TarArchive
    do { archive = try TarArchive.decompressAndParse(bytes).archive } catch { throw LoadError(message: error.message) }
    var files = SortedMap<String, [UInt8]>()
    for item in archive.items { if case .file(let bytes) = item.kind { files[item.path] = bytes } }
    // A layer shared by several images is stored once and linked to.
    for item in archive.items {
      switch item.kind {
      case .link(let target):
        files[item.path] = files[FileTree.absolutePath(target, from: FileTree.parentDirectory(of: item.path))]
      case .hardLink(let target): files[item.path] = files[FileTree.normalizedPath(target)]
      case .file, .directory: break
      }
    }
    self.files = files
    // Without `manifest.json`, Docker assumes the legacy format and looks for `repositories`.
    guard let manifest = files["/manifest.json"] else { throw missingFileError("repositories") }
    let list: JSON
    do { list = try JSON.parse(manifest) } catch { throw LoadError(message: error.message) }
    for entry in list.array ?? [] { images.append(try readImage(manifestEntry: entry, on: engine)) }
  }

  private func missingFileError(_ name: String) -> LoadError {
    let folder = "/var/lib/docker/tmp/docker-import-\(FNV.hash(packed) % 4_000_000_000)"
    return LoadError(message: "open \(folder)/\(name): no such file or directory")
  }

  private func readImage(manifestEntry entry: JSON, on engine: Engine) throws(LoadError) -> (Image, [ImageReference]) {
    let name = entry["Config"].string ?? ""
    guard let bytes = files["/" + name] else { throw missingFileError(name) }
    let document: JSON
    do { document = try JSON.parse(bytes) } catch { throw LoadError(message: error.message) }
    let names = (entry["RepoTags"].array ?? []).compactMap { $0.string.flatMap { try? ImageReference($0) } }
    let mark = ImageConfigCodec.PersonaMetadata(document)
    let architecture = document["architecture"].string.flatMap { $0.isEmpty ? nil : $0 }
    if let mark, let digest = mark.digest,
      var image = engine.publicRegistryImage(forPersona: mark.persona, tag: mark.tag, digest: digest)
    {
      image.architecture = architecture
      return (image, names)
    }
    let layers = try self.readLayers(manifestEntry: entry, configDocument: document, personaMetadata: mark)
    var config: ImageConfig
    do throws(JSONDecodingError) { config = try ImageConfig(document["config"]) } catch {
      throw LoadError(message: "invalid config")
    }
    if config.labels.isEmpty { config.labels = [] }
    var persona = (name: mark?.persona ?? "", tag: mark?.tag)
    if mark == nil { persona = engine.inferPersona(fromImageNames: names, files: FileTree(layers)) }
    var image = Image(
      persona: persona.name, tag: persona.tag, config: config, layers: layers,
      history: ImageConfigCodec.decodeHistory(document), author: document["author"].string ?? "",
      dockerVersion: document["docker_version"].string ?? "", created: ImageConfigCodec.parseDate(document["created"]),
      architecture: architecture)
    image.setConfigJSON(bytes)
    return (image, names)
  }

  private func readLayers(
    manifestEntry entry: JSON, configDocument document: JSON, personaMetadata mark: ImageConfigCodec.PersonaMetadata?
  ) throws(LoadError) -> [Image.Layer] {
    let names = (entry["Layers"].array ?? []).compactMap(\.string)
    let digests = ImageConfigCodec.decodeLayerDigests(document)
    if names.count != digests.count {
      throw LoadError(
        message: "invalid manifest, layers length mismatch: expected \(digests.count), got \(names.count)")
    }
    var layers: [Image.Layer] = []
    var size = 0
    for (name, digest) in zip(names, digests) {
      guard let bytes = files["/" + name] else { throw missingFileError(name) }
      let (archive, plain): (TarArchive, [UInt8])
      do { (archive, plain) = try TarArchive.decompressAndParse(bytes) } catch {
        throw LoadError(message: error.message)
      }
      size += plain.count
      if size > InputLimits.archiveBytes {
        throw LoadError(message: "the image unpacks to more than the limit of \(InputLimits.archiveBytes >> 20) MiB")
      }
      let content = LayerTarball(plain)
      if content.digest != digest {
        throw LoadError(
          message: "invalid diffID for layer \(layers.count): expected \"sha256:\(digest)\", got "
            + "\"sha256:\(content.digest)\"")
      }
      var layer = Image.Layer(content, unpacked: archive)
      if let known = mark?.layers, layers.count < known.count {
        let own = known[layers.count]
        layer.digest = own.digest
        layer.size = own.size
        layer.downloadSize = own.wire
      }
      layers.append(layer)
    }
    return layers
  }
}

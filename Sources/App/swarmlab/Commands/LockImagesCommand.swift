import Applications
import ArgumentParser
import DockerCLI
import EngineTransport
import EngineTypes
import Experiment
import ExperimentPlanning
import ImageLocking
import OSSupport
import Personas
import SimBase
import Workloads

struct ImagesCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "images", abstract: "Read your own images, so that labs need not guess them.",
    discussion: """
      Example:
        swarmlab images lock -c stack.yml
      """,
    subcommands: [LockImagesCommand.self])
}

/// Writes the facts about a stack's images to a lock file.
struct LockImagesCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "lock",
    abstract: "Write the ports, volumes, health checks and platforms of a stack's images to a file.",
    discussion: """
      It reads each image's manifest and configuration from its registry, with docker's logins. It needs no Docker \
      and downloads no layer. Values that may be credentials are left out, so the file can be committed. `up`, \
      `experiment` and `plan` take it with --image-lock.

      Examples:
        swarmlab images lock -c stack.yml
        swarmlab images lock -c stack.yml registry.example.com/shop/api:2
      """)

  @Argument(help: ArgumentHelp("Further images, such as those of a planned update.", valueName: "image"))
  var furtherImages: [String] = []
  @Option(
    name: [.customShort("c"), .customLong("compose-file")],
    help: ArgumentHelp("A stack file. Can be repeated.", valueName: "file"))
  var composeFiles: [String] = []
  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("A variable for the stack files. Can be repeated.", valueName: "name=value"))
  var env: [String] = []
  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("The file to write. An earlier lock is replaced, but no other file.", valueName: "file"))
  var output: String = "images.lock.json"
  @Option(help: ArgumentHelp("Read the images that the engine of this Docker context has.", valueName: "name"))
  var context: String?
  @Option(
    help: ArgumentHelp(
      "Accept any certificate, or none, from this registry, or from those in a network such as 10.0.0.0/8. Can be "
        + "repeated.", valueName: "host[:port]"))
  var insecureRegistry: [String] = []
  @Option(help: ArgumentHelp("How long a registry may take for one image.", valueName: "duration"))
  var timeout: String = "60s"
  @Flag(help: "Write nothing, and exit with 1 if the lock differs from the images.") var check: Bool = false

  private var timeLimit: SimBase.Duration { SimBase.Duration(parsing: timeout) ?? .zero }

  func validate() throws {
    if composeFiles.isEmpty, furtherImages.isEmpty {
      throw ValidationError("name the stack, as in `swarmlab images lock -c stack.yml`.")
    }
    if let file = furtherImages.first(where: Files.isRegularFile) {
      throw ValidationError("\(file) is a file. Name a stack with -c, as in `swarmlab images lock -c stack.yml`.")
    }
    if output.isEmpty || output == "-" { throw ValidationError("--output: name a file, such as images.lock.json.") }
    if timeLimit < .seconds(1) || timeLimit > .hours(1) {
      throw ValidationError("--timeout \(timeout): write a duration from 1s to 1h, such as 60s.")
    }
  }

  func run() throws {
    let earlier = try readEarlierLock()
    let stack = try readStack()
    let registries = try RegistryImageReader(
      insecureRegistries: insecureRegistry, timeout: timeLimit, showProgress: CommandLineIO.showProgress)
    let engine = try context.map { try ReadOnlyEngine(context: $0) }
    func read(_ reference: ImageReference) throws -> ImageFacts {
      try engine.map { try ImageFacts(reference, on: $0) } ?? registries.read(reference)
    }
    var images: [ImageFacts] = []
    var bases: [ImageFacts] = []
    var failures = 0
    for (index, use) in stack.uses.enumerated() {
      CommandLineIO.showProgress("[\(index + 1)/\(stack.uses.count)] \(use.reference.familiar)")
      let old = earlier?.images.first { $0.reference == use.reference }
      if check, engine == nil, let old, registries.confirms(old) {
        images.append(old)
        report("\(use.reference.familiar): unchanged, from its registry")
        continue
      }
      do {
        let plain = try readImage(of: use, earlier: old, addingBasesTo: &bases, with: read)
        let facts = plain.hidingCredentials(serviceNames: stack.serviceNames)
        images.append(facts)
        let change = old == nil ? "new" : old?.lockEntry == facts.lockEntry ? "unchanged" : "changed"
        report("\(use.reference.familiar): \(change), from its \(facts.origin.rawValue)")
      } catch {
        failures += 1
        if let old { images.append(old) }
        report("\(use.reference.familiar): \(old == nil ? "not locked" : "its earlier entry stays"): \(error).")
      }
    }
    if failures > 0, failures == stack.uses.count {
      throw LabError.refused("no image was read, so nothing is written.")
    }
    for base in bases where !images.contains(where: { $0.reference == base.reference }) {
      images.append(base.hidingCredentials(serviceNames: stack.serviceNames))
    }
    for old in earlier?.images ?? [] where !images.contains(where: { $0.reference == old.reference }) {
      report("\(old.reference.familiar): no longer used")
    }
    try finish(
      ImageLock(stackFiles: composeFiles.map(pathFromLock), images: images), earlier: earlier)
    if failures > 0 { throw LabError.refused("\(failures) of \(stack.uses.count) images could not be read.") }
  }

  private func readStack() throws -> StackImages {
    var stack: StackImages
    do {
      let variables = try ExperimentDefinitionOptions.parseVariables(env)
      stack = try StackImages(files: composeFiles, variables: variables, reading: .ofThisMachine())
    } catch { throw error.labError }
    for image in furtherImages {
      guard let reference = try? ImageReference(image) else {
        throw LabError.malformed("'\(image.printable)' is not the name of an image. Write one such as shop/api:2.")
      }
      stack.add(reference)
    }
    if stack.uses.isEmpty { throw LabError.malformed("\(composeFiles.joined(separator: ", ")): there is no image.") }
    return stack
  }

  /// Falls back on the Dockerfile of an image that has never been read, as it may not be pushed yet.
  private func readImage(
    of use: StackImages.Use, earlier: ImageFacts?, addingBasesTo bases: inout [ImageFacts],
    with read: (ImageReference) throws -> ImageFacts
  )
    throws -> ImageFacts
  {
    do { return try read(use.reference) } catch {
      guard earlier == nil || earlier?.origin == .dockerfile, let dockerfile = use.dockerfile else { throw error }
      report("\(use.reference.familiar): \(error). Its Dockerfile is read instead.")
      let facts = dockerfile.makeFacts(named: use.reference) { base in
        do {
          let facts = try read(base)
          bases.append(facts)
          return facts.config
        } catch {
          report("\(use.reference.familiar): what it inherits from \(base.familiar) is not read: \(error).")
          return nil
        }
      }
      guard let facts else { throw error }
      return facts
    }
  }

  private func readEarlierLock() throws -> ImageLock? {
    guard Files.exists(output) else { return nil }
    let text = Files.isRegularFile(output) ? (try? Files.readText(output)) : nil
    if text?.isEmpty == true { return nil }
    guard let text, ImageLock.isLock(text) else {
      throw LabError.refused("\(output) exists and is not an image lock, so it is left as it is. Name another file.")
    }
    do { return try ImageLock(text: text) } catch {
      if error.isOfLaterFormat { throw LabError.refused("\(output) \(error.reason)") }
      // A damaged lock, such as one with a merge conflict, is what this command repairs.
      return nil
    }
  }

  private func finish(_ lock: ImageLock, earlier: ImageLock?) throws {
    if check {
      if lock.images.map(\.lockEntry) == earlier?.images.map(\.lockEntry) { return }
      throw LabError.refused("\(output) is stale. Run this command without --check to renew it.")
    }
    let bytes = Array(lock.text.utf8)
    if bytes.count > ImageLock.byteLimit { throw LabError.refused("\(output) \(ImageLock.tooLarge.reason)") }
    let host = CurrentProcessCLIHost(variables: [:])
    let mode = host.fileMode(output)
    try Files.replaceUserFile(output, with: bytes)
    try? host.setMode(of: output, to: mode ?? 0o644)
    CommandLineIO.printLine("Wrote \(output). Use it with --image-lock \(output.shellWord).")
  }

  private func pathFromLock(_ path: String) -> String {
    let folder = cleanPath(Files.absolutePath(output)).split(separator: "/").dropLast()
    let file = cleanPath(Files.absolutePath(path)).split(separator: "/")
    let common = zip(folder, file).prefix { $0 == $1 }.count
    return (folder.dropFirst(common).map { _ in ".." } + file.dropFirst(common)).joined(separator: "/")
  }

  private func report(_ line: String) {
    CommandLineIO.showProgress("")
    CommandLineIO.writeError(line.printable)
  }
}

import Applications
import Capture
import EngineTypes
import ExperimentBackends
import ExperimentPlanning
import InProcessBackend
import LabFiles
import OSSupport
import Personas
import SimBase
import SimKernel
import Simulation
import World

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Runs fuzz inputs on copies of a small simulated swarm. An input that crashes or hangs ends this process; the wrapper
/// `scripts/fuzz` then reports that input and continues with the next.
struct Fuzzer {
  private let cluster: InProcessBackend
  private var snapshot: Simulation
  private let cases: FuzzCaseGenerator

  init(seed: UInt64) throws {
    let text = String(decoding: try Files.read("Tests/Data/Fuzz/samples.txt"), as: UTF8.self)
    let samples = text.split(separator: "\n\n").filter { !$0.hasPrefix("#") }.map(String.init)
    cases = FuzzCaseGenerator(Array(samples.dropFirst()), seed: seed)
    cluster = try InProcessBackend(LabDocument("---\nnodes: {managers: 1, workers: 1}\n---\n"), seed: 1)
    snapshot = cluster.simulation
    _ = runAndReturnRejectionMessage(samples[0])
    snapshot = cluster.simulation
  }

  /// Throws unless every unmodified sample is accepted, because a sample that is always rejected tests little.
  func requireSamplesAreAccepted() throws {
    let refusals = cases.originals.compactMap { sample in
      runAndReturnRejectionMessage(sample).map { "\(sample.prefix(70))\n  \($0)" }
    }
    if !refusals.isEmpty { throw LabError.refused("samples are refused:\n" + refusals.joined(separator: "\n")) }
  }

  /// Runs the numbered fuzz cases. Each case is first written to `path`, so that a crash leaves its input behind.
  func runCases(_ numbers: Range<Int>, recordingInputAt path: String) throws {
    for number in numbers {
      let input = cases[number]
      try Files.write(Array("\(number)\n\(input)\n".utf8), to: path, flushesToDisk: false)
      alarm(UInt32(getenv("FUZZ_SECONDS").map { atoi($0) } ?? 60))
      _ = runAndReturnRejectionMessage(input)
    }
  }

  /// Runs one fuzz input, advances the simulated clock and lists the resulting objects. Returns the error message if
  /// the swarm rejects the input, and nil otherwise.
  private func runAndReturnRejectionMessage(_ input: String) -> String? {
    cluster.reset(to: snapshot)
    let refusal: String?
    do {
      let fields = input.split(separator: " ", maxSplits: 2).map(String.init)
      switch fields.first {
      case "GET", "POST":
        refusal = try rejectionMessageForRequest(
          method: fields[0], target: fields.dropFirst().first ?? "", body: fields.dropFirst(2).joined())
      case "image:": refusal = try rejectionMessageForPersona(yaml: input)
      case "lab:": refusal = try rejectionMessageForLabFile(String(input.dropFirst("lab: ".count)))
      case "import:": refusal = try rejectionMessageForImport(of: String(input.dropFirst("import: ".count)))
      case "lock:": refusal = try rejectionMessageForImageLock(String(input.dropFirst("lock: ".count)))
      case "capture:":
        try restoreCapture(String(input.dropFirst("capture: ".count)))
        return nil
      default: refusal = try rejectionMessage(runningScript: input, on: cluster)
      }
    } catch { return "\(error)" }
    if refusal != nil { return refusal }
    cluster.simulation.advance(by: .seconds(7))
    _ = try? rejectionMessageForRequest(method: "POST", target: "/containers/new/stop")
    for path in ["/services?status=1", "/tasks", "/nodes", "/containers/json", "/containers/new/json"] {
      _ = try? rejectionMessageForRequest(method: "GET", target: path)
    }
    return nil
  }

  private func rejectionMessageForRequest(method: String, target: String, body: String = "") throws -> String? {
    var target = target
    if target.includes("VERSION") {
      let object = try cluster.simulation.send(
        Simulation.makeRequest("GET", String(target.split(separator: "/update")[0])), to: HostID(0))
      target = target.replacing("VERSION", with: try JSON.parse(object.body)["Version"]["Index"].text)
    }
    var request = Simulation.makeRequest(method, target, [:])
    request.body = Array(body.utf8)
    let answer = try cluster.simulation.send(
      RequestDateRewriter.convertingDatesToVirtualTime(in: request, epoch: .fixed), to: HostID(0))
    if answer.status >= 400 { return String(decoding: answer.body, as: UTF8.self) }
    return target.hasPrefix("/containers/create")
      ? try rejectionMessageForRequest(method: "POST", target: "/containers/new/start") : nil
  }

  private func rejectionMessage(runningScript script: String, on host: InProcessBackend) throws -> String? {
    let prompt = script.hasPrefix("swarmlab") ? "$" : "[root@manager1 ~]#"
    let document = try LabDocument("---\nnodes: {managers: 1, workers: 1}\n---\n```console\n\(prompt) \(script)\n```\n")
    var options = LabRunner.Options()
    options.commandTimeout = .seconds(30)
    let lines = LabRunner(document, file: "fuzz", on: host, options: options).runToEnd().steps.flatMap(\.actual)
    return lines.last?.hasPrefix("[exit") == true ? lines.suffix(4).joined(separator: "\n") : nil
  }

  private func rejectionMessageForLabFile(_ text: String) throws -> String? {
    MarkdownLinter(try LabDocument(text), file: "fuzz") { _ in nil }.warnings.first
  }

  /// Imports a page, or a scenario's index if the text is JSON.
  private func rejectionMessageForImport(of text: String) throws -> String? {
    let folder = ".build/fuzz-import-\(getpid())"
    let path = folder + (text.hasPrefix("{") ? "/index.json" : "/post.md")
    try Files.makeFolder(folder)
    defer { try? Files.remove(folder) }
    try Files.write(Array(text.utf8), to: path, flushesToDisk: false)
    try Files.write(Array("true\n".utf8), to: folder + "/run.sh", flushesToDisk: false)
    var lesson = try ImportedLesson.read(path, pictureFolder: "pictures")
    let labFile = try lesson.recordLabFile(named: "fuzz") { try InProcessBackend($0, seed: $1) }
    return labFile == nil ? "there are no commands" : nil
  }

  private func restoreCapture(_ text: String) throws {
    var spec = ExperimentSpec()
    spec.captured = try CapturedSwarm(bytes: Array(text.utf8), source: "fuzz")
    let plan = try ExperimentPlan(spec, ExperimentInputReader(RecordedExperimentInput()))
    _ = try plan.restoreCapturedSwarm(on: InProcessBackend(plan, seed: 1))
  }

  private func rejectionMessageForPersona(yaml text: String) throws -> String? {
    try rejectionMessageForShopImage(
      in: ImagePersonaCatalog([ImagePersonaFile(name: "fuzz.yml", text: text)], isStrict: false))
  }

  private func rejectionMessageForImageLock(_ text: String) throws -> String? {
    var catalog = try ImagePersonaCatalog([], isStrict: false)
    catalog.imageFacts = try ImageLock(text: text).images
    return try rejectionMessageForShopImage(in: catalog)
  }

  private func rejectionMessageForShopImage(in catalog: ImagePersonaCatalog) throws -> String? {
    let host = try InProcessBackend(LabDocument("---\nnodes: [manager1]\n---\n"), seed: 1, catalog: catalog)
    return try rejectionMessage(
      runningScript: "docker run -d -p 80:80 shop && sleep 3 && curl localhost/a && sleep 3", on: host)
  }
}

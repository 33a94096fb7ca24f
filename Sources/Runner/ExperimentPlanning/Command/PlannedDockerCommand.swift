import Applications
import DockerCLI
import EngineTypes
import SimBase

/// A docker command with everything that it reads, so that it can be repeated on any thread and seed.
///
/// It reaches only the engine that it is given, cannot write files, and never sees the user's Docker configuration.
package struct PlannedDockerCommand: Sendable {
  /// Asks a real manager's registry about an image, with or without the user's login.
  package typealias RegistryLookup = (_ image: String, _ usesLogin: Bool) -> EngineResponse

  private let arguments: [String]
  private let standardInput: [UInt8]?
  /// Whether docker would send the user's registry login to the manager.
  package private(set) var sendsLogin: Bool = false
  package private(set) var files: RecordedExperimentInput = RecordedExperimentInput()
  /// The real manager's answers to `GET /distribution`, by image.
  package private(set) var registryAnswers: SortedMap<String, EngineResponse> = [:]
  /// The specs of the services that the command creates or updates.
  package private(set) var serviceSpecs: [JSON] = []
  /// The names of the existing secrets that the command sends again.
  package private(set) var resentSecrets: [String] = []
  package private(set) var mask: SecretMask

  private static let globalOptions: [String] = ["--config=/dev/null/docker", "--host=unix:///var/run/docker.sock"]
  private static let clearedVariables: SortedMap<String, String> = [
    "DOCKER_TLS": "", "DOCKER_TLS_VERIFY": "", "DOCKER_API_VERSION": "", "DOCKER_CONTENT_TRUST": "",
  ]

  /// Runs the command once on a scratch copy of the swarm, and records what it reads and sends. Throws if docker
  /// rejects its arguments or files.
  package init(
    recording line: DryRunCommandLine, on engine: any EngineClient, input: ExperimentInputReader,
    standardInput: [UInt8]?, mask: SecretMask, registry: RegistryLookup?
  ) throws(ExperimentError) {
    arguments = line.arguments
    self.standardInput = standardInput
    self.mask = mask
    var answers = SortedMap<String, EngineResponse>()
    let recorder = RecordingEngineClient(engine) { image, usesLogin in
      if !answers.contains(image) { answers[image] = registry?(image, usesLogin) }
      return answers[image]
    }
    let failure = run(on: recorder, reading: input)
    files = input.recorded
    registryAnswers = answers
    sendsLogin = recorder.requests.contains(where: \.hasLogin)
    for request in recorder.requests where request.method == "POST" {
      let spec = (try? JSON.parse(request.body)) ?? .null
      self.mask.addValues(in: spec)
      if !spec["TaskTemplate"].isNull { serviceSpecs.append(spec) }
      if request.target.includes("/secrets/"), request.target.includes("/update") {
        resentSecrets.append(spec["Name"].string ?? "")
      }
    }
    if let failure, recorder.requests.allSatisfy({ $0.target.hasSuffix("/_ping") }) {
      throw .badInput(self.mask.masking(dockerError: failure))
    }
  }

  /// Runs the command. Returns docker's error, or nil if it succeeds.
  package func run(on engine: any EngineClient) -> String? {
    let client = RecordingEngineClient(engine) { image, _ in registryAnswers[image] }
    return run(on: client, reading: ExperimentInputReader(files)).map(mask.masking(dockerError:))
  }

  private func run(on engine: any EngineClient, reading input: ExperimentInputReader) -> String? {
    let host = ExperimentDockerCLIEnvironment(input, variables: Self.clearedVariables, engine: engine)
    host.standardInput = standardInput
    if DockerCommandLine.run(Self.globalOptions + arguments, in: host) == 0 { return nil }
    // Warnings come before the error, and the usage after it. Empty lines separate them.
    let paragraphs = String(decoding: host.errors, as: UTF8.self).split(separator: "\n\n")
    return String(paragraphs.prefix { !$0.hasPrefix("Usage:") }.last ?? "docker gave no reason")
  }
}

extension EngineRequest {
  /// Whether docker has added a login. In a plan that is an empty one, since the command sees no configuration.
  fileprivate var hasLogin: Bool { header("X-Registry-Auth")?.isEmpty == false }
}

/// Records the requests to an engine, and answers those about a registry's images itself where it can.
private final class RecordingEngineClient: EngineClient {
  private(set) var requests: [EngineRequest] = []
  private let engine: any EngineClient
  private let registryAnswer: (_ image: String, _ usesLogin: Bool) -> EngineResponse?

  init(_ engine: any EngineClient, registryAnswer: @escaping (String, Bool) -> EngineResponse?) {
    self.engine = engine
    self.registryAnswer = registryAnswer
  }

  func send(_ request: EngineRequest) throws(EngineUnreachableError) -> EngineResponse {
    requests.append(request)
    let image = request.target.firstMatch(of: /\/distribution\/(.+)\/json$/)?.1
    if let image, let answer = registryAnswer(String(image), request.hasLogin) { return answer }
    return try engine.send(request)
  }

  func open(_ request: EngineRequest) throws(EngineUnreachableError) -> any EngineStream { try engine.open(request) }
  func sleep(_ duration: Duration) { engine.sleep(duration) }
  var now: Timestamp { engine.now }
}

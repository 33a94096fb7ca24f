import ClusterControl
import EngineTransport
import EngineTypes
import OSSupport
import SimBase

/// A client for one real Docker engine that is listed in the `--backend` file.
final class RemoteEngine {
  let settings: RealSwarmConfigFile.Node
  /// The engine's `/info` response from before the run.
  private(set) var firstInfo: JSON = .null
  private let endpoint: EngineSocketConnector
  private let scheduler: CooperativeScheduler
  private var apiVersion: NegotiatedAPIVersion?

  init(_ settings: RealSwarmConfigFile.Node, _ scheduler: CooperativeScheduler) throws(EngineUnreachableError) {
    self.settings = settings
    self.scheduler = scheduler
    endpoint = try settings.engine.makeConnector()
  }

  var name: String { settings.name }
  var wasInSwarm: Bool { firstInfo["Swarm"]["LocalNodeState"].string != "inactive" }
  var wasManager: Bool { firstInfo["Swarm"]["ControlAvailable"].bool == true }

  func connect() throws(EngineUnreachableError) {
    apiVersion = NegotiatedAPIVersion(pingResponse: try send(NegotiatedAPIVersion.ping))
    firstInfo = try sendJSONRequest(method: "GET", path: "/info")
    if firstInfo["Swarm"].isNull {
      throw EngineUnreachableError(reason: "the server at that address is not a Docker engine")
    }
  }

  /// Starts a request, in an API version that the engine knows.
  func startRequest(_ request: EngineRequest) throws(EngineUnreachableError) -> any InFlightHTTPRequest {
    try endpoint.startExchange(apiVersion?.apply(to: request) ?? request, signalling: scheduler.wakeup)
  }

  /// Sends a request that the backend itself needs, rather than one from a lab command, and waits for the response. The
  /// wait ignores Ctrl+C, so that cleanup can finish.
  func send(_ request: EngineRequest, limit: Duration = .seconds(30)) throws(EngineUnreachableError) -> EngineResponse {
    let exchange = try startRequest(request)
    defer { exchange.close() }
    var body: [UInt8] = []
    scheduler.wait(atMost: limit) {
      let hasEnded = exchange.end != nil
      body += exchange.takeBytes()
      return hasEnded
    }
    guard try exchange.end?.get() != nil, var response = exchange.head else {
      throw EngineUnreachableError(reason: "no answer in \(limit.seconds) s")
    }
    response.body = body
    return response
  }

  /// Sends a JSON request, and returns the JSON response. Returns `null` for status 404, and throws for other errors.
  @discardableResult
  func sendJSONRequest(
    method: String, path: String, body: JSON? = nil, headers: [HTTPHeader] = [], timeout limit: Duration = .seconds(30)
  )
    throws(EngineUnreachableError) -> JSON
  {
    let headers = headers + (body == nil ? [] : [HTTPHeader("Content-Type", "application/json")])
    let response = try send(
      EngineRequest(method, path, headers: headers, body: Array((body?.text ?? "").utf8)), limit: limit)
    let answer = (try? JSON.parse(response.body)) ?? .null
    if response.status < 400 { return answer }
    if response.status == 404 { return .null }
    throw EngineUnreachableError(reason: response.errorText)
  }

  /// Returns the header with the user's login for an image, but none for a public image of Docker Hub. A swarm stores
  /// the login with the service. Another registry may admit the manager without a login, and refuse the workers.
  func neededLogin(forImage image: String, from settings: DockerClientSettings) -> [HTTPHeader] {
    let login = settings.loginHeaders(forImage: image)
    if login.isEmpty || (try? ImageReference(image))?.domain != "docker.io" { return login }
    let path = "/distribution/\(PercentEncoding.encode(image.utf8, allowing: "/:@"))/json"
    let isPublic = (try? sendJSONRequest(method: "GET", path: path))?["Descriptor"].isNull == false
    return isPublic ? [] : login
  }

  /// The `Swarm` section of the engine's current `/info`; `null` if it does not respond within five seconds.
  var swarm: JSON { (try? sendJSONRequest(method: "GET", path: "/info", timeout: .seconds(5)))?["Swarm"] ?? .null }

  /// Returns the address that the engine would advertise to a swarm. The API reports this address only for swarm
  /// members, so the method creates a temporary swarm.
  func discoverAdvertiseAddress() throws(EngineUnreachableError) -> String? {
    try sendJSONRequest(method: "POST", path: "/swarm/init", body: ["ListenAddr": "0.0.0.0:2377"])
    let address = swarm["NodeAddr"].string
    try leaveSwarm()
    return address
  }

  /// Makes the engine leave the swarm. It first waits for the ingress network to be set up, because an engine that
  /// leaves too early keeps that network until the engine restarts.
  func leaveSwarm() throws(EngineUnreachableError) {
    for _ in 0..<30 {
      let isSetUp = try !sendJSONRequest(method: "GET", path: "/networks/docker_gwbridge")["Containers"]["ingress-sbox"]
        .isNull
      scheduler.wait(atMost: .milliseconds(200))
      if isSetUp { break }
    }
    try sendJSONRequest(method: "POST", path: "/swarm/leave?force=true")
  }
}

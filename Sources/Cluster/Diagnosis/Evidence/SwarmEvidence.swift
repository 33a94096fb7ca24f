import EngineTypes
import SimBase

/// What an operator can collect about a swarm at one moment. The rules of a `Diagnosis` know nothing else.
package struct SwarmEvidence {
  package enum Source: String {
    /// A manager's answers, the machines themselves, and requests.
    case lab
    /// Only a manager's answers.
    case manager
    /// A capture, which has no error texts and no logs.
    case capture
  }

  package let source: Source
  package var now: Timestamp
  /// The node that answered; empty if none did.
  package var managerName: String = ""
  /// Why the swarm's objects could not be listed; nil if they were.
  package var leaderError: String?
  /// The managers' addresses, which a node knows even without a leader.
  package var managerAddresses: [String] = []
  /// `Swarm.Cluster` of `docker info`.
  package var settings: JSON = .null
  package var nodes: [ObservedNode] = []
  package var services: [ObservedService] = []
  package var networks: [ObservedNetwork] = []
  /// They are looked for only if a service has a route.
  package var plainProxies: [ObservedPlainProxy] = []
  /// All machines of a lab. Of a real swarm, only the one that answered.
  package var machines: [ObservedMachine] = []
  package var canSendRequests: Bool = false
  package var requests: [ObservedRequest] = []
  /// How many more requests have failed for something that the lab does not model.
  package var unjudgedRequestCount: Int = 0
  /// How many listening tasks got no request, because there are too many.
  package var untestedTaskCount: Int = 0
  package var idleConnections: [IdleConnection] = []
  package var poorServiceLinks: [PoorServiceLink] = []
  /// The token with which a worker joins. It is never read from a real swarm.
  package var joinToken: String?
  /// Failures and log lines before this time are ignored, as they are after a remedy.
  package var historyStart: Timestamp = Timestamp(unixNanoseconds: .min)
  /// What was asked for and not answered.
  package var unanswered: [String] = []

  package init(source: Source, now: Timestamp) {
    self.source = source
    self.now = now
  }

  /// Takes a manager's lists, in the shapes of the Engine API. `machines` must be set before, as they name the nodes.
  package mutating func addLists(nodes nodeList: [JSON], services: [JSON], tasks: [JSON], networks: [JSON]) {
    nodes = ObservedNode.decode(nodeList, machines: machines)
    self.networks = networks.filter { $0["Scope"] == "swarm" }.map(ObservedNetwork.init).sorted { $0.name < $1.name }
    let nodeNames = SortedMap(nodes.map { ($0.id, $0.name) })
    var tasksByService = SortedMap<String, [JSON]>()
    for task in tasks { tasksByService[task["ServiceID"].string ?? "", default: []].append(task) }
    let ingress = self.networks.first(where: \.isIngress)
    self.services = services.map { service in
      ObservedService(
        service, tasks: tasksByService[service["ID"].string ?? ""] ?? [], nodeNames: nodeNames, ingress: ingress,
        isCaptured: source == .capture)
    }
    self.services.sort { $0.name < $1.name }
    // A task without a service attaches a plain container to a network.
    for task in tasksByService[""] ?? [] where task["Status"]["State"] == "running" {
      let id = task["NetworksAttachments"][0]["Network"]["ID"].string
      if let index = self.networks.firstIndex(where: { $0.id == id }) { self.networks[index].containerCount += 1 }
    }
  }

  /// The UDP port of the overlay networks' traffic.
  package var dataPathPort: UInt16 {
    settings["DataPathPort"].int.flatMap { $0 > 0 ? UInt16(exactly: $0) : nil } ?? 4789
  }

  func node(named name: String?) -> ObservedNode? { nodes.first { $0.name == name } }
  func machine(named name: String?) -> ObservedMachine? { machines.first { $0.name == name } }
  func service(named name: String) -> ObservedService? { services.first { $0.name == name } }
  func services(on network: ObservedNetwork) -> [ObservedService] {
    services.filter { $0.networkIDs.contains(network.id) }
  }
}

/// A request to a published port, and what came of it.
package struct ObservedRequest {
  package enum Outcome: Equatable {
    /// The status is 0 for a program that does not speak HTTP.
    case answered(status: Int)
    case refused
    case reset
    case timedOut
  }

  /// A connection to a port on which a task does not listen.
  package struct RefusedCall {
    let callee: String
    let port: UInt16
    /// Whether the task has called a loopback address.
    let isToItself: Bool

    package init(callee: String, port: UInt16, isToItself: Bool) {
      self.isToItself = isToItself
      self.callee = callee
      self.port = port
    }
  }

  /// The service that should answer.
  package let service: String
  /// The proxy through which the request goes; nil if the service publishes the port itself.
  package let proxy: String?
  /// The node that sends it.
  package let node: String
  package let port: UInt32
  package let command: [String]
  /// Nil until the request is sent.
  package var outcome: Outcome?
  /// The status line or curl's error, and a body that has only one line.
  package var output: [String] = []
  /// The call that has failed behind a server's error.
  package var refusedCall: RefusedCall?
}

/// An open connection through a service's virtual IP that has carried nothing for longer than IPVS remembers it.
package struct IdleConnection {
  let clientContainerID: String
  let serverContainerID: String

  package init(clientContainerID: String, serverContainerID: String) {
    self.clientContainerID = clientContainerID
    self.serverContainerID = serverContainerID
  }
}

/// Two services between whose tasks pings are lost or delayed, although the nodes' links are sound.
package struct PoorServiceLink {
  let services: [String]
  let addedLatency: Duration
  let lossPercent: Int

  package init(between services: [String], addedLatency: Duration, lossPercent: Int) {
    self.services = services
    self.addedLatency = addedLatency
    self.lossPercent = lossPercent
  }
}

/// A line of a task's log or of a node's journal.
package struct ObservedLine {
  let time: Timestamp
  let text: String

  package init(time: Timestamp, text: String) {
    self.time = time
    self.text = text
  }
}

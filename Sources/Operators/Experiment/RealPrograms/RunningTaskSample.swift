import SimBase
import SimKernel

/// A running task in a lab with real containers, at the time of one sample.
package struct RunningTaskSample: Sendable, Archivable {
  package var service: String = ""
  package var containerID: String = ""
  package var host: HostID = HostID(0)
  /// Whether the task runs the user's program. Otherwise it runs as a model.
  package var isReal: Bool = true
  /// Whether the lab counts the task as serving. The lab's count does not know whether a real program listens.
  package var isCountedAsServing: Bool = true
  package var uptime: Duration = .zero
  /// For each TCP port, the time from the container's start until it listened there.
  package var listenDelays: SortedMap<UInt16, Duration> = [:]
  /// The connections that the task has tried to open since the previous sample.
  package var connections: [ObservedConnection] = []

  package init() {}

  package mutating func archive(_ a: inout Archive) {
    a.field(&service)
    a.field(&containerID)
    a.field(&host.number)
    a.field(&isReal)
    a.field(&isCountedAsServing)
    a.field(&uptime)
    a.archiveMap(&listenDelays, blankKey: 0, blankValue: .zero, key: { $0.field(&$1) }, value: { $0.field(&$1) })
    a.field(&connections)
  }
}

/// A port to which the real program of a service has tried to connect.
package struct ObservedConnection: Sendable, Hashable, Comparable, Archivable {
  package var caller: String = ""
  /// The name of a service, or the IP address if it belongs to none.
  package var target: String = ""
  package var port: UInt16 = 0
  package var isUDP: Bool = false

  package init() {}

  package init(from caller: String, to target: String, port: UInt16, isUDP: Bool = false) {
    self.caller = caller
    self.target = target
    self.port = port
    self.isUDP = isUDP
  }

  var portText: String { isUDP ? "\(port)/udp" : "\(port)" }

  package static func < (a: ObservedConnection, b: ObservedConnection) -> Bool {
    (a.caller, a.target, a.port, a.portText) < (b.caller, b.target, b.port, b.portText)
  }

  package mutating func archive(_ a: inout Archive) {
    a.field(&caller)
    a.field(&target)
    a.field(&port)
    a.field(&isUDP)
  }
}

import DockerCLI
import EngineTypes
import SimBase

/// A container of a project, as the engine lists it.
struct Replica: Sendable {
  let json: JSON
  /// As listed, or as this command has made it since.
  var state: String

  init(_ json: JSON) {
    self.json = json
    state = json["State"].string ?? ""
  }

  var id: String { json["Id"].string ?? "" }
  func label(_ name: String) -> String { json["Labels"][name].string ?? "" }
  var service: String { label(Label.service) }
  var number: Int { Int(label(Label.number)) ?? 0 }
  var isOneOff: Bool { label(Label.oneOff) == "True" }

  /// Its own name: one with a second slash is a link's.
  var name: String {
    let names = (json["Names"].array ?? []).compactMap(\.string)
    let own = names.first { $0.lastIndex(of: "/") == $0.startIndex } ?? names.first ?? ""
    return own.hasPrefix("/") ? String(own.dropFirst()) : own
  }

  /// Its name in logs: without the project, unless the file has given it one of its own.
  var shortName: String {
    let (project, name) = (label(Label.project), name)
    for separator in ["-", "_"] where name == [project, service, label(Label.number)].joined(separator: separator) {
      return String(name.dropFirst(project.count + 1))
    }
    return name
  }
}

/// Which containers of a project are meant.
struct ReplicaQuery {
  enum OneOffs { case with, without }

  var project: String
  var oneOffs = OneOffs.without
  /// Those that do not run, too.
  var hasStopped = true
  var services: [String] = []
  var number = 0
  /// Starting asks without it.
  var hasHash = true

  var query: Query {
    var filters = Filters(("label", "\(Label.project)=\(project)"))
    if hasHash { filters.add("label", Label.hash) }
    if services.count == 1 { filters.add("label", "\(Label.service)=\(services[0])") }
    if oneOffs == .without { filters.add("label", "\(Label.oneOff)=False") }
    if number > 0 { filters.add("label", "\(Label.number)=\(number)") }
    var query = filters.query
    if hasStopped { query["all"] = "1" }
    return query
  }
}

extension DaemonClient {
  /// The containers of a project.
  func replicas(_ query: ReplicaQuery) throws(Failure) -> [Replica] {
    let all = (try get("/containers/json", query.query).array ?? []).map { Replica($0) }
    return query.services.count > 1 ? all.filter { query.services.contains($0.service) } : all
  }

  /// The container of a service to talk to: the first by number, those of `run` last.
  func replica(
    of service: String, in project: String, number: Int = 0, oneOffs: ReplicaQuery.OneOffs = .with
  ) throws(Failure) -> Replica {
    let query = ReplicaQuery(
      project: project, oneOffs: oneOffs, hasStopped: false, services: [service], number: number)
    let found = try replicas(query).min { ($0.isOneOff ? 1 : 0, $0.number) < ($1.isOneOff ? 1 : 0, $1.number) }
    if let found { return found }
    throw Failure("service \(service.goQuoted) is not running\(number > 0 ? " container #\(number)" : "")")
  }
}

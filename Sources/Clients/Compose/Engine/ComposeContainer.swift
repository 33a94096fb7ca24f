import DockerCLI
import EngineTypes
import SimBase

/// A container of a Compose project, as `GET /containers/json` lists it.
struct ComposeContainer: Sendable {
  let json: JSON
  /// The container's state, such as `running`. It comes from the listing, and is updated when Compose changes the
  /// state.
  var state: String

  init(_ json: JSON) {
    self.json = json
    state = json["State"].string ?? ""
  }

  var id: String { json["Id"].string ?? "" }
  func labelValue(_ name: String) -> String { json["Labels"][name].string ?? "" }
  var service: String { labelValue(ComposeLabel.service) }
  var number: Int { Int(labelValue(ComposeLabel.number)) ?? 0 }
  var isOneOff: Bool { labelValue(ComposeLabel.oneOff) == "True" }

  /// The container's name. The engine also lists link aliases, such as `/web/db`, among a container's names; those are
  /// ignored.
  var name: String {
    let names = (json["Names"].array ?? []).compactMap(\.string)
    let own = names.first { $0.lastIndex(of: "/") == $0.startIndex } ?? names.first ?? ""
    return own.hasPrefix("/") ? String(own.dropFirst()) : own
  }

  /// The container's name in logs: without the project prefix, unless `container_name` sets it.
  var shortName: String {
    let project = labelValue(ComposeLabel.project)
    let name = name
    for separator in ["-", "_"]
    where name == [project, service, labelValue(ComposeLabel.number)].joined(separator: separator) {
      return String(name.dropFirst(project.count + 1))
    }
    return name
  }
}

/// A filter that selects containers of a Compose project.
struct ComposeContainerQuery {
  enum OneOffContainerFilter { case with, without }

  var project: String
  var oneOffs = OneOffContainerFilter.without
  /// Whether stopped containers are included.
  var includesStopped = true
  var services: [String] = []
  var number = 0
  /// Whether the query matches only containers that have Compose's config-hash label. Some commands, such as `start`,
  /// do not require the label.
  var requiresConfigHash = true

  var query: URLQueryParameters {
    var filters = APIListFilters(("label", "\(ComposeLabel.project)=\(project)"))
    if requiresConfigHash { filters.add(key: "label", value: ComposeLabel.hash) }
    if services.count == 1 { filters.add(key: "label", value: "\(ComposeLabel.service)=\(services[0])") }
    if oneOffs == .without { filters.add(key: "label", value: "\(ComposeLabel.oneOff)=False") }
    if number > 0 { filters.add(key: "label", value: "\(ComposeLabel.number)=\(number)") }
    var query = filters.query
    if includesStopped { query["all"] = "1" }
    return query
  }
}

extension DaemonClient {
  /// Lists the containers of a project that match `query`.
  func listComposeContainers(_ query: ComposeContainerQuery) throws(CLIError) -> [ComposeContainer] {
    let all = (try get("/containers/json", query: query.query).array ?? []).map { ComposeContainer($0) }
    return query.services.count > 1 ? all.filter { query.services.contains($0.service) } : all
  }

  /// Returns a service's running container with the lowest number, preferring regular containers to one-off ones.
  func findRunningContainer(
    of service: String, in project: String, number: Int = 0,
    oneOffs: ComposeContainerQuery.OneOffContainerFilter = .with
  ) throws(CLIError) -> ComposeContainer {
    let query = ComposeContainerQuery(
      project: project, oneOffs: oneOffs, includesStopped: false, services: [service], number: number)
    let found = try listComposeContainers(query).min {
      ($0.isOneOff ? 1 : 0, $0.number) < ($1.isOneOff ? 1 : 0, $1.number)
    }
    if let found { return found }
    throw CLIError("service \(service.goQuoted) is not running\(number > 0 ? " container #\(number)" : "")")
  }
}

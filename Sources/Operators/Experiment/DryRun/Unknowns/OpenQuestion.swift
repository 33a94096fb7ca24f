import Engine
import EngineTypes
import ExperimentPlanning
import ExperimentReports
import OSSupport
import SimBase
import SwarmModel
import SwarmWorker
import Timeline

/// Something on which the new tasks of a planned command depend, and that is not known.
struct OpenQuestion {
  enum Topic {
    case need(TaskNeed)
    /// Whether the login that a service has stored still opens the registry of an image.
    case storedLogin(ImageReference)
    /// Whether nodes get an image for which the registry wants a login, although the command sends none.
    case missingLogin(ImageReference)
    /// Whether a new spec ends a failure with this error.
    case repair(ServiceSpec, error: String)
  }

  let topic: Topic
  let service: String
  /// The machines for which the answer is not known; empty for a repair.
  var nodes: [String]
  /// The answer that the plan's own runs have taken.
  let isPresumedTrue: Bool

  var need: TaskNeed? {
    switch topic {
    case .need(let need): need
    case .storedLogin(let image), .missingLogin(let image): .image(image)
    case .repair: nil
    }
  }

  var key: String {
    switch topic {
    case .need, .missingLogin: need?.key ?? ""
    case .storedLogin: "login:" + service
    case .repair: "repair:" + service
    }
  }

  /// Makes a copy take the other answer.
  func reverse(in presumptions: inout Presumptions) {
    if case .repair(let spec, _) = topic { presumptions.repairs[service] = isPresumedTrue ? .fails(spec) : .works }
    if let need { presumptions.set(need, isPresumedTrue ? .absent : .present, on: nodes) }
  }

  func makeFact(services: [String], ifSo: String, ifNot: String) -> UnknownFact {
    let (subject, check, place) = wording
    var fact = UnknownFact(key: key, subject: subject, services: services, ifSo: ifSo, ifNot: ifNot, check: check)
    fact.nodes = nodes
    fact.checkPlace = place
    return fact
  }

  private var wording: (subject: String, check: String, place: String) {
    let names =
      nodes.count > 5 ? nodes.prefix(4).joined(separator: ", ") + " and \(nodes.count - 4) more" : nodes.englishList
    let there = nodes.count == 1 ? "on \(names)" : "on each of them"
    switch topic {
    case .need(.bindSource(let path)):
      return ("\(path) exists on \(names)", "ls -d " + path.shellWord, there)
    case .need(.image(let image)):
      let name = image.familiar.shellWord
      let check = "docker image inspect -f '{{.Id}}' \(name) || docker --config /nonexistent pull \(name)"
      return ("the image \(image.withoutDigest) is on \(names), or can be pulled there", check, there)
    case .missingLogin(let image):
      return (
        "\(names) can get \(image.withoutDigest), which its registry refuses without a login", "--with-registry-auth",
        "by adding this to the command, after `docker login \(image.domain)`"
      )
    case .storedLogin(let image):
      return (
        "the login stored in \(service) lets \(names) pull \(image.withoutDigest)",
        "docker service update --detach --with-registry-auth " + service.shellWord,
        "by renewing it, after `docker login \(image.domain)`"
      )
    case .need(.volume(let name, "local", _)):
      let mount = #"type=volume,dst=/x,volume-opt=type=TYPE,volume-opt=device=DEVICE,"volume-opt=o=OPTIONS""#
      let check = "docker run --rm --mount \(mount.shellWord) busybox true"
      return ("the volume \(name) can be mounted on \(names)", check, "\(there), with the volume's options")
    case .need(.volume(let name, let driver, _)):
      let check = "docker volume ls --filter " + "driver=\(driver)".shellWord
      return ("the plugin \(driver) provides the volume \(name) on \(names)", check, there)
    case .need(.logs(let driver, let collector?)):
      return (
        "the \(driver) collector at \(collector) answers \(names)",
        "nc -zv \(collector.host.shellWord) \(collector.port)", there
      )
    case .need(.logs(let driver, nil)):
      let check = "docker run --rm --log-driver \(driver.shellWord) busybox true"
      return ("the log driver \(driver) works on \(names)", check, "\(there), with the service's log options")
    case .repair(_, let error):
      return (
        "the change ends the failure of \(service) (\(error))", "docker service logs --tail 20 " + service.shellWord,
        "what its program says"
      )
    }
  }
}

extension ImageReference {
  fileprivate var withoutDigest: String { familiarName + (tag.map { ":" + $0 } ?? "") }
}

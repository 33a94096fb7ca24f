import SimBase
import SimServers
import YAML

/// Parses the calls that a persona makes to other services, either before it responds or for each queued job.
struct ServiceCallYAMLParser {
  private let field: YAMLField

  init(_ field: YAMLField) { self.field = field }

  /// Parses a mapping of named calls. The calls run in order, and each call's templates can use earlier calls' results.
  func parseCalls(in scope: PlaceholderTemplate.AvailablePlaceholders, host: YAMLField? = nil) throws(YAMLFileError)
    -> [OutgoingServiceRequest]
  {
    var scope = scope
    var calls: [OutgoingServiceRequest] = []
    for (name, value) in try field.pairs() {
      calls.append(try parseCall(named: name, from: value, scope: scope, host: host))
      scope.names.append(name)
    }
    return calls
  }

  private func parseCall(
    named name: String, from field: YAMLField, scope: PlaceholderTemplate.AvailablePlaceholders, host: YAMLField?
  )
    throws(YAMLFileError)
    -> OutgoingServiceRequest
  {
    if name.contains(where: { !$0.isLetter && !$0.isNumber && $0 != "-" && $0 != "_" }) {
      throw field.validationError("a call's name is one word, for templates: `visits`.")
    }
    var line = field
    var address = host
    var timeout: Duration?
    var otherwise: PlaceholderTemplate?
    if !field.isText {
      let pairs = try field.pairs()
      guard let does = pairs.first(where: { $0.key == "do" }) else {
        throw field.validationError("`do` is missing: what it asks, as `INCR hits`.")
      }
      line = does.value
      for (key, value) in pairs {
        switch key {
        case "do": break
        case "at": address = value
        case "else": otherwise = try value.parseTemplate(scope)
        case "within": timeout = try value.durationValue()
        default: throw value.unknownKeyError(validKeys: ["do", "at", "else", "within"])
        }
      }
    }
    let text = try line.stringValue()
    try line.validatePlaceholders(PlaceholderTemplate(text), in: scope)
    let host = try address?.parseTemplate(scope)
    do throws(OutgoingServiceRequest.ParseError) {
      var call = try OutgoingServiceRequest(name, text, at: host, otherwise: otherwise)
      if let timeout { call.timeout = timeout }
      return call
    } catch {
      throw line.validationError(error.message)
    }
  }

  // MARK: Workers

  /// Parses a queue worker, which listens on no port, from the keys `takes`, `calls`, `at` and `says`.
  func parseWorker() throws(YAMLFileError) -> QueueWorkerDefinition {
    var scope = PlaceholderTemplate.AvailablePlaceholders(hasRequest: false)
    let pairs = try field.pairs()
    func fieldForKey(_ key: String) -> YAMLField? { pairs.first { $0.key == key }?.value }
    for (key, value) in pairs where !["takes", "calls", "at", "says"].contains(key) {
      throw value.unknownKeyError(validKeys: ["takes", "calls", "at", "says"])
    }
    guard let takes = fieldForKey("takes") else {
      throw field.validationError("`takes` is missing: how it gets a job, as `{job: BLPOP votes 30}`.")
    }
    let jobs = try ServiceCallYAMLParser(takes).parseCalls(in: scope)
    guard let job = jobs.first, jobs.count == 1 else {
      throw takes.validationError("it takes its jobs by one call, as `{job: BLPOP votes 30}`.")
    }
    scope.names.append(job.name)
    var worker = QueueWorkerDefinition(job: job, work: [])
    if let calls = fieldForKey("calls") {
      worker.jobCalls = try ServiceCallYAMLParser(calls).parseCalls(in: scope, host: fieldForKey("at"))
    }
    worker.line = try fieldForKey("says")?.parseTemplate(scope)
    return worker
  }
}

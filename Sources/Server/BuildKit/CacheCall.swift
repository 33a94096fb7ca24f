import EngineTypes
import SimBase

/// `docker buildx du` and `prune`, by the engine's own routes for its build cache.
///
/// Source: moby/buildkit `api/services/control/control.proto` (`PruneRequest`, `UsageRecord`).
struct CacheCall {
  let engine: any BuildEngine
  let call: GRPCCall

  func list() {
    withRecords { records in
      var answer: Proto = [:]
      for record in records { answer.add(1, .message(usage(record))) }
      call.finish(with: answer)
    }
  }

  func prune(_ request: Proto) {
    let (conditions, unusedFor, sizeFields) = (request.texts(1), request.number(3), 4...6)
    var filters = [JSON.Field("unused-for", [.string("\(unusedFor)ns")])]
    for condition in conditions.flatMap({ $0.split(separator: ",") }) {
      // `type==regular`, `id~=abc`
      let name = condition.prefix { $0 != "=" && $0 != "~" }
      filters.append(JSON.Field(String(name), [.string(String(condition.dropFirst(name.count + 2)))]))
    }
    if sizeFields.contains(where: request.has) {
      return call.finish(GRPCError("a lab does not prune its build cache by size: prune all, or by --filter until=1h"))
    }
    withRecords { records in
      ask("POST", "/build/prune?filters=" + DateRewriting.percentEncoded(JSON.object(filters).text)) { answer in
        let gone = answer["CachesDeleted"].array ?? []
        for record in records where gone.contains(record["ID"]) { call.send(usage(record)) }
        call.finish()
      }
    }
  }

  private func usage(_ record: JSON) -> Proto {
    func text(_ key: String) -> Proto.Content? { record[key].string.map { .text($0) } }
    func number(_ key: String) -> Proto.Content? { record[key].int.map { .number(Int($0)) } }
    func date(_ key: String) -> Proto.Content? { Timestamp(rfc3339: record[key].string ?? "").map { .date($0) } }
    return [
      1: text("ID"), 4: number("Size"), 6: date("CreatedAt"), 7: date("LastUsedAt"), 8: number("UsageCount"),
      9: text("Description"), 10: text("Type"),
    ]
  }

  private func withRecords(_ goOn: @escaping ([JSON]) -> Void) {
    ask("GET", "/system/df?type=build-cache") { goOn($0["BuildCache"].array ?? []) }
  }

  private func ask(_ method: String, _ target: String, then goOn: @escaping (JSON) -> Void) {
    var body: [UInt8] = []
    _ = engine.ask(EngineRequest(method, target)) {
      body += $0
    } end: { refusal in
      if let refusal { call.finish(GRPCError(refusal)) } else { goOn((try? JSON.parse(body)) ?? .null) }
    }
  }
}

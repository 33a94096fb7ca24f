import EngineTypes
import SimBase
import SwiftProtobuf

/// Implements `docker buildx du` and `prune` with the engine's build-cache routes.
///
/// Source: moby/buildkit `api/services/control/control.proto` (`PruneRequest`, `UsageRecord`).
struct BuildCacheHandler {
  let engine: any BuildEngine
  let call: GRPCCall

  func sendDiskUsage() {
    fetchCacheRecords { records in call.finish(with: PBUsageResponse.with { $0.records = records.map(makeUsageRecord) })
    }
  }

  func prune(_ request: PBPruneRequest) {
    var filters = [JSON.Field("unused-for", [.string("\(request.unusedNanoseconds)ns")])]
    for condition in request.filters.flatMap({ $0.split(separator: ",") }) {
      // `type==regular`, `id~=abc`
      let name = condition.prefix { $0 != "=" && $0 != "~" }
      filters.append(JSON.Field(String(name), [.string(String(condition.dropFirst(name.count + 2)))]))
    }
    if [request.reservedSpace, request.maxUsedSpace, request.minFreeSpace] != [0, 0, 0] {
      return call.finishWithStatus(
        GRPCError("a lab does not prune its build cache by size: prune all, or by --filter until=1h"))
    }
    fetchCacheRecords { records in
      requestJSON(method: "POST", target: "/build/prune?filters=" + PercentEncoding.encode(JSON.object(filters).text)) {
        answer in
        let gone = answer["CachesDeleted"].array ?? []
        for record in records where gone.contains(record["ID"]) { call.send(makeUsageRecord(record)) }
        call.finishWithStatus()
      }
    }
  }

  private func makeUsageRecord(_ record: JSON) -> PBUsageRecord {
    .with {
      $0.id = record["ID"].string ?? ""
      $0.summary = record["Description"].string ?? ""
      $0.type = record["Type"].string ?? ""
      $0.size = record["Size"].int ?? 0
      $0.uses = record["UsageCount"].int ?? 0
      if let date = Timestamp(rfc3339: record["CreatedAt"].string ?? "") { $0.created = PBDate(date) }
      if let date = Timestamp(rfc3339: record["LastUsedAt"].string ?? "") { $0.lastUsed = PBDate(date) }
    }
  }

  private func fetchCacheRecords(then completion: @escaping ([JSON]) -> Void) {
    requestJSON(method: "GET", target: "/system/df?type=build-cache") { completion($0["BuildCache"].array ?? []) }
  }

  private func requestJSON(method: String, target: String, then completion: @escaping (JSON) -> Void) {
    var body: [UInt8] = []
    _ = engine.sendRequest(EngineRequest(method, target)) {
      body += $0
    } onEnd: { refusal in
      if let refusal { call.finishWithStatus(GRPCError(refusal)) } else { completion((try? JSON.parse(body)) ?? .null) }
    }
  }
}

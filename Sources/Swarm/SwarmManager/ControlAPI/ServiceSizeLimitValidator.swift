import EngineTypes
import SimBase
import SwarmModel
import SwarmStore

/// Rejects service specs that Docker would accept but that exceed the simulator's `InputLimits`.
enum ServiceSizeLimitValidator {
  /// Throws if the spec exceeds a limit. For an update, `replaced` is the existing service.
  static func validate(_ spec: ServiceSpec, replacing replaced: Service?, in store: Store, taskLimit: Int)
    throws(APIError)
  {
    func requireCount(_ count: Int, atMost limit: Int, itemName: String) throws(APIError) {
      if count > limit { throw APIError(.invalidParameter, "too many \(itemName): a lab's limit is \(limit)") }
    }
    try requireCount(spec.endpoint?.ports.count ?? 0, atMost: InputLimits.publishedPorts, itemName: "published ports")
    try requireCount(
      spec.task.placement?.preferences.count ?? 0, atMost: InputLimits.nesting, itemName: "placement preferences")
    if let replaced, replicaCount(of: spec) <= replicaCount(of: replaced.spec.value) { return }
    // A service from before this limit gets no tasks if it is beyond it, and so does not count.
    let others = store.services.lazy.filter { $0.key != replaced?.id }.map {
      replicaCount(of: $0.value.value.spec.value)
    }
    let total = others.filter { $0 <= InputLimits.tasks }.reduce(0, +).saturatingAdd(replicaCount(of: spec))
    try requireCount(total, atMost: taskLimit, itemName: "replicas in all services together")
  }

  private static func replicaCount(of spec: ServiceSpec) -> Int {
    switch spec.mode {
    case .replicated(let count), .replicatedJob(_, let count): Int(clamping: count)
    case .global, .globalJob: 0
    }
  }
}

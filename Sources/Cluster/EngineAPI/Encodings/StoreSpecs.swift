import Crypto
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore

/// Exports the specs of a swarm's objects as Engine API JSON, so that two swarms can be compared.
package enum StoreSpecs {
  /// Returns one JSON object for each node, service, network, volume, config and secret, and for the swarm itself.
  ///
  /// Each has `kind`, `id`, `name` and `fields`. The data of a config or a secret is left out, and `digest` has its
  /// SHA-256.
  package static func objects(in store: Store) -> [JSON] {
    var objects: [JSON] = []
    func add(_ kind: String, _ id: some CustomStringConvertible, _ name: String, _ fields: JSON, data: [UInt8]? = nil) {
      objects.append([
        "kind": .string(kind), "id": .string(id.description), "name": .string(name), "fields": fields,
        "digest": data.map { .string(hexText(SHA256.digest($0))) } ?? .null,
      ])
    }
    if let cluster = store.cluster?.value {
      let keys = ["Spec", "DefaultAddrPool", "SubnetSize", "DataPathPort"]
      add("swarm", cluster.id, cluster.spec.annotations.name, fields(keys) { $0.writeSwarm(cluster) })
    }
    for node in store.nodes.values {
      add("node", node.value.id, node.value.description?.hostname ?? "", fields { $0.writeNode(NodeReport(node)) })
    }
    for service in store.services.values.map(\.value) {
      let spec = service.spec.value
      let written = fields { writer in writer.object { $0.object("Spec") { $0.writeServiceSpec(spec) } } }
      add("service", service.id, spec.annotations.name, written)
    }
    for network in store.networks.values.map(\.value) {
      let written = fields(["Spec", "IPAMOptions"]) { writer in writer.object { $0.writeSwarmNetwork(network) } }
      add("network", network.id, network.spec.annotations.name, written)
    }
    for volume in store.volumes.values.map(\.value) {
      let whole = document { writer in writer.object { $0.writeVolume(volume) } }
      let written: JSON = [
        "Spec": whole["ClusterVolume"]["Spec"], "Driver": whole["Driver"], "Labels": whole["Labels"],
        "Options": whole["Options"],
      ]
      add("volume", volume.id, volume.spec.annotations.name, written)
    }
    for config in store.configs.values.map(\.value) {
      var withoutData = config
      withoutData.data = []
      add("config", config.id, config.annotations.name, fields { $0.writeConfig(withoutData) }, data: config.data)
    }
    for secret in store.secrets.values.map(\.value) where !secret.isInternal {
      add("secret", secret.id, secret.annotations.name, fields { $0.writeSecret(secret) }, data: secret.data)
    }
    return objects
  }

  /// Returns the selected top-level fields of the document that `write` produces.
  private static func fields(_ keys: [String] = ["Spec"], of write: (inout JSONWriter) -> Void) -> JSON {
    let whole = document(write)
    return .object(keys.map { JSON.Field($0, whole[$0]) })
  }

  private static func document(_ write: (inout JSONWriter) -> Void) -> JSON {
    var writer = JSONWriter()
    write(&writer)
    return (try? JSON.parse(writer.content.rendered(with: .fixed))) ?? .null
  }
}

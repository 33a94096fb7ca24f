import Crypto
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore

/// Exports the specs of a swarm's objects as Engine API JSON, so that two swarms can be compared.
package enum SwarmSpecExporter {
  /// Returns one JSON object for each node, service, network, volume, config and secret, and for the swarm itself.
  ///
  /// Each has `kind`, `id`, `name` and `fields`. The data of a config or a secret is left out, and `digest` has its
  /// SHA-256.
  package static func exportObjects(in store: Store) -> [JSON] {
    var objects: [JSON] = []
    func appendObject(
      _ kind: String, _ id: some CustomStringConvertible, _ name: String, _ fields: JSON, data: [UInt8]? = nil
    ) {
      objects.append([
        "kind": .string(kind), "id": .string(id.description), "name": .string(name), "fields": fields,
        "digest": data.map { .string(hexText(SHA256.digest($0))) } ?? .null,
      ])
    }
    if let cluster = store.cluster?.value {
      let keys = ["Spec", "DefaultAddrPool", "SubnetSize", "DataPathPort"]
      appendObject("swarm", cluster.id, cluster.spec.annotations.name, selectFields(keys) { $0.writeSwarm(cluster) })
    }
    for node in store.nodes.values {
      appendObject(
        "node", node.value.id, node.value.description?.hostname ?? "", selectFields { $0.writeNode(NodeReport(node)) })
    }
    for service in store.services.values.map(\.value) {
      let spec = service.spec.value
      let written = selectFields { writer in writer.object { $0.object("Spec") { $0.writeServiceSpec(spec) } } }
      appendObject("service", service.id, spec.annotations.name, written)
    }
    for network in store.networks.values.map(\.value) {
      let written = selectFields(["Spec", "IPAMOptions"]) { writer in writer.object { $0.writeSwarmNetwork(network) } }
      appendObject("network", network.id, network.spec.annotations.name, written)
    }
    for volume in store.volumes.values.map(\.value) {
      let whole = makeJSONDocument { writer in writer.object { $0.writeVolume(volume) } }
      let written: JSON = [
        "Spec": whole["ClusterVolume"]["Spec"], "Driver": whole["Driver"], "Labels": whole["Labels"],
        "Options": whole["Options"],
      ]
      appendObject("volume", volume.id, volume.spec.annotations.name, written)
    }
    for config in store.configs.values.map(\.value) {
      var withoutData = config
      withoutData.data = []
      appendObject(
        "config", config.id, config.annotations.name, selectFields { $0.writeConfig(withoutData) }, data: config.data)
    }
    for secret in store.secrets.values.map(\.value) where !secret.isInternal {
      appendObject(
        "secret", secret.id, secret.annotations.name, selectFields { $0.writeSecret(secret) }, data: secret.data)
    }
    return objects
  }

  /// Returns the selected top-level fields of the document that `write` produces.
  private static func selectFields(_ keys: [String] = ["Spec"], of write: (inout JSONWriter) -> Void) -> JSON {
    let whole = makeJSONDocument(write)
    return .object(keys.map { JSON.Field($0, whole[$0]) })
  }

  private static func makeJSONDocument(_ write: (inout JSONWriter) -> Void) -> JSON {
    var writer = JSONWriter()
    write(&writer)
    return (try? JSON.parse(writer.content.rendered(with: .fixed))) ?? .null
  }
}

import EngineTypes
import SimBase
import SwarmManager
import SwarmModel

extension JSONWriter {
  /// Writes a node as `GET /nodes/{id}` returns it. Source: moby/moby `daemon/cluster/convert/node.go`.
  mutating func writeNode(_ report: NodeReport) {
    let node = report.node.value
    object { writer in
      writer.writeIDAndMeta(node.id, node.meta)
      writer.object("Spec") { writer in
        writer.writeAnnotations(node.spec.annotations)
        writer.field("Role", node.spec.desiredRole.word)
        writer.field("Availability", node.spec.availability.word)
      }
      writer.object("Description") { $0.writeNodeDescription(node.description ?? NodeDescription()) }
      writer.object("Status") { writer in
        writer.field("State", node.status.state.word)
        writer.fieldUnlessEmpty("Message", node.status.message)
        writer.fieldUnlessEmpty("Addr", node.status.addr)
      }
      writer.fieldIfPresent("ManagerStatus", report.manager) { writer, manager in
        writer.fieldIfTrue("Leader", manager.isLeader)
        writer.field("Reachability", manager.isReachable ? "reachable" : "unreachable")
        writer.fieldUnlessEmpty("Addr", manager.address)
      }
    }
  }

  private mutating func writeNodeDescription(_ description: NodeDescription) {
    fieldUnlessEmpty("Hostname", description.hostname)
    object("Platform") { writer in
      writer.fieldUnlessEmpty("Architecture", description.architecture)
      writer.fieldUnlessEmpty("OS", description.os)
    }
    object("Resources") { $0.writeResources(description.resources) }
    object("Engine") { writer in
      writer.fieldUnlessEmpty("EngineVersion", description.engineVersion)
      writer.fieldUnlessEmpty("Labels", description.engineLabels)
      writer.fieldUnlessEmpty("Plugins", description.plugins) { writer, plugin in
        writer.fieldUnlessEmpty("Type", plugin.type)
        writer.fieldUnlessEmpty("Name", plugin.name)
      }
    }
    object("TLSInfo") { $0.writeTLSInfo(description.trust) }
  }

  /// Writes `TLSInfo`: the trust root and the issuer of the certificate.
  mutating func writeTLSInfo(_ trust: TrustInfo) {
    fieldUnlessEmpty("TrustRoot", trust.trustRoot)
    fieldUnlessEmpty("CertIssuerSubject", Base64.text(trust.issuerSubject))
    fieldUnlessEmpty("CertIssuerPublicKey", Base64.text(trust.issuerPublicKey))
  }

  /// Writes CPU, memory, PID and generic resources.
  mutating func writeResources(_ resources: Resources) {
    fieldUnlessZero("NanoCPUs", resources.nanoCPUs)
    fieldUnlessZero("MemoryBytes", resources.memoryBytes)
    fieldUnlessZero("Pids", resources.pids)
    writeGenericResources(resources.generic)
  }

  /// Writes generic resources, unless there are none.
  mutating func writeGenericResources(_ resources: [GenericResource]) {
    fieldUnlessEmpty("GenericResources", resources) { writer, resource in
      switch resource {
      case .discrete(let kind, let value):
        writer.object("DiscreteResourceSpec") { writer in
          writer.fieldUnlessEmpty("Kind", kind)
          writer.fieldUnlessZero("Value", value)
        }
      case .named(let kind, let value):
        writer.object("NamedResourceSpec") { writer in
          writer.fieldUnlessEmpty("Kind", kind)
          writer.fieldUnlessEmpty("Value", value)
        }
      }
    }
  }
}

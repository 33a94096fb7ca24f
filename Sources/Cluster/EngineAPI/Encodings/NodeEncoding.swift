import EngineTypes
import SimBase
import SwarmManager
import SwarmModel

extension JSONWriter {
  /// Writes a node as `GET /nodes/{id}` returns it. Source: moby/moby `daemon/cluster/convert/node.go`.
  mutating func writeNode(_ report: NodeWithManagerStatus) {
    let node = report.node.value
    object { writer in
      writer.writeIDVersionAndTimestamps(node.id, node.meta)
      writer.object("Spec") { writer in
        writer.writeAnnotations(node.spec.annotations)
        writer.field("Role", node.spec.desiredRole.apiName)
        writer.field("Availability", node.spec.availability.apiName)
      }
      writer.object("Description") { $0.writeNodeDescription(node.description ?? NodeDescription()) }
      writer.object("Status") { writer in
        writer.field("State", node.status.state.apiName)
        writer.writeUnlessEmpty("Message", node.status.message)
        writer.writeUnlessEmpty("Addr", node.status.addr)
      }
      writer.writeIfPresent("ManagerStatus", report.manager) { writer, manager in
        writer.writeIfTrue("Leader", manager.isLeader)
        writer.field("Reachability", manager.isReachable ? "reachable" : "unreachable")
        writer.writeUnlessEmpty("Addr", manager.address)
      }
    }
  }

  private mutating func writeNodeDescription(_ description: NodeDescription) {
    writeUnlessEmpty("Hostname", description.hostname)
    object("Platform") { writer in
      writer.writeUnlessEmpty("Architecture", description.architecture)
      writer.writeUnlessEmpty("OS", description.os)
    }
    object("Resources") { $0.writeResources(description.resources) }
    object("Engine") { writer in
      writer.writeUnlessEmpty("EngineVersion", description.engineVersion)
      writer.writeUnlessEmpty("Labels", description.engineLabels)
      writer.writeUnlessEmpty("Plugins", description.plugins) { writer, plugin in
        writer.writeUnlessEmpty("Type", plugin.type)
        writer.writeUnlessEmpty("Name", plugin.name)
      }
    }
    object("TLSInfo") { $0.writeTLSInfo(description.trust) }
  }

  /// Writes `TLSInfo`: the trust root and the issuer of the certificate.
  mutating func writeTLSInfo(_ trust: NodeTLSInfo) {
    writeUnlessEmpty("TrustRoot", trust.trustRoot)
    writeUnlessEmpty("CertIssuerSubject", Base64.encode(trust.issuerSubject))
    writeUnlessEmpty("CertIssuerPublicKey", Base64.encode(trust.issuerPublicKey))
  }

  /// Writes CPU, memory, PID and generic resources.
  mutating func writeResources(_ resources: Resources) {
    writeUnlessZero("NanoCPUs", resources.nanoCPUs)
    writeUnlessZero("MemoryBytes", resources.memoryBytes)
    writeUnlessZero("Pids", resources.pids)
    writeGenericResources(resources.generic)
  }

  /// Writes generic resources, unless there are none.
  mutating func writeGenericResources(_ resources: [GenericResource]) {
    writeUnlessEmpty("GenericResources", resources) { writer, resource in
      switch resource {
      case .discrete(let kind, let value):
        writer.object("DiscreteResourceSpec") { writer in
          writer.writeUnlessEmpty("Kind", kind)
          writer.writeUnlessZero("Value", value)
        }
      case .named(let kind, let value):
        writer.object("NamedResourceSpec") { writer in
          writer.writeUnlessEmpty("Kind", kind)
          writer.writeUnlessEmpty("Value", value)
        }
      }
    }
  }
}

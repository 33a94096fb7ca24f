import EngineTypes
import SimBase
import SwarmModel

extension JSONWriter {
  /// Writes the cluster as `GET /swarm` returns it. Source: moby/moby `daemon/cluster/convert/swarm.go`.
  mutating func writeSwarm(_ cluster: Cluster) {
    object { writer in
      writer.writeClusterInfo(cluster)
      writer.object("JoinTokens") { writer in
        writer.field("Worker", cluster.joinTokens.worker)
        writer.field("Manager", cluster.joinTokens.manager)
      }
    }
  }

  /// Writes the cluster fields that `docker info` also shows: all except the join tokens.
  mutating func writeClusterInfo(_ cluster: Cluster) {
    writeIDVersionAndTimestamps(cluster.id, cluster.meta)
    object("Spec") { $0.writeClusterSpec(cluster.spec) }
    object("TLSInfo") { writer in
      writer.writeTLSInfo(NodeTLSInfo(root: cluster.rootCA.certificate, issuer: cluster.signingCA))
    }
    field("RootRotationInProgress", cluster.nextRootCA != nil)
    if cluster.defaultAddressPool.isEmpty {
      writeNullField("DefaultAddrPool")
    } else {
      field("DefaultAddrPool", cluster.defaultAddressPool)
    }
    field("SubnetSize", UInt64(cluster.subnetSize))
    field("DataPathPort", UInt64(cluster.dataPathPort == 0 ? 4789 : cluster.dataPathPort))
  }

  private mutating func writeClusterSpec(_ spec: ClusterSpec) {
    writeAnnotations(spec.annotations)
    object("Orchestration") { $0.field("TaskHistoryRetentionLimit", spec.taskHistoryRetentionLimit) }
    object("Raft") { writer in
      writer.writeUnlessZero("SnapshotInterval", spec.snapshotInterval)
      writer.field("KeepOldSnapshots", spec.keepOldSnapshots)
      writer.writeUnlessZero("LogEntriesForSlowFollowers", spec.logEntriesForSlowFollowers)
      writer.field("ElectionTick", spec.electionTick)
      writer.field("HeartbeatTick", spec.heartbeatTick)
    }
    object("Dispatcher") { $0.writeUnlessZero("HeartbeatPeriod", spec.heartbeatPeriod ?? .zero) }
    object("CAConfig") { writer in
      writer.writeUnlessZero("NodeCertExpiry", spec.nodeCertExpiry ?? .zero)
      if !spec.externalCAs.isEmpty { writer.field("ExternalCAs") { $0.writeRaw(spec.externalCAs) } }
      writer.writeUnlessZero("ForceRotate", spec.forceRotate)
    }
    object("TaskDefaults") { $0.writeIfPresent("LogDriver", spec.taskLogDriver) { $0.writeDriver($1) } }
    object("EncryptionConfig") { $0.field("AutoLockManagers", spec.autoLockManagers) }
  }
}

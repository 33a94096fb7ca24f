import EngineTypes
import SimBase
import SwarmModel

extension JSONWriter {
  /// Writes the fields of a task's container spec. Source: moby/moby `api/types/swarm/container.go`.
  mutating func writeContainerSpec(_ spec: ContainerSpec) {
    writeUnlessEmpty("Image", spec.image)
    writeUnlessEmpty("Labels", spec.labels)
    writeUnlessEmpty("Command", spec.command)
    writeUnlessEmpty("Args", spec.args)
    writeUnlessEmpty("Hostname", spec.hostname)
    writeUnlessEmpty("Env", spec.env)
    writeUnlessEmpty("Dir", spec.dir)
    writeUnlessEmpty("User", spec.user)
    writeUnlessEmpty("Groups", spec.groups)
    if !spec.privileges.isEmpty { field("Privileges") { $0.writeRaw(spec.privileges) } }
    if let initProcess = spec.initProcess { field("Init", initProcess) }
    writeUnlessEmpty("StopSignal", spec.stopSignal)
    writeIfTrue("TTY", spec.tty)
    writeIfTrue("OpenStdin", spec.openStdin)
    writeIfTrue("ReadOnly", spec.readOnly)
    writeUnlessEmpty("Mounts", spec.mounts) { $0.writeMount($1) }
    writeIfPresent("StopGracePeriod", spec.stopGracePeriod)
    writeIfPresent("Healthcheck", spec.healthcheck) { $0.writeHealthConfig($1) }
    writeUnlessEmpty("Hosts", spec.hosts)
    writeIfPresent("DNSConfig", spec.dns) { writer, dns in
      writer.writeUnlessEmpty("Nameservers", dns.nameservers)
      writer.writeUnlessEmpty("Search", dns.search)
      writer.writeUnlessEmpty("Options", dns.options)
    }
    writeSecretsAndConfigs(spec)
    writeUnlessEmpty("Isolation", spec.isolation)
    writeUnlessEmpty("Sysctls", spec.sysctls)
    writeUnlessEmpty("CapabilityAdd", spec.capabilityAdd)
    writeUnlessEmpty("CapabilityDrop", spec.capabilityDrop)
    writeUnlessEmpty("Ulimits", spec.ulimits) { writer, limit in
      writer.field("Name", limit.name)
      writer.field("Hard", limit.hard)
      writer.field("Soft", limit.soft)
    }
    writeUnlessZero("OomScoreAdj", spec.oomScoreAdj)
  }

  /// Writes the secret and config references. A secret without a file target is omitted.
  private mutating func writeSecretsAndConfigs(_ spec: ContainerSpec) {
    writeUnlessEmpty("Secrets", spec.secrets.filter { $0.file != nil }) { writer, secret in
      writer.writeIfPresent("File", secret.file) { $0.writeFileTarget($1) }
      writer.field("SecretID", secret.secretID)
      writer.field("SecretName", secret.secretName)
    }
    writeUnlessEmpty("Configs", spec.configs) { writer, config in
      writer.writeIfPresent("File", config.file) { $0.writeFileTarget($1) }
      if config.isRuntime { writer.object("Runtime") { _ in } }
      writer.field("ConfigID", config.configID)
      writer.field("ConfigName", config.configName)
    }
  }

  private mutating func writeFileTarget(_ file: SecretOrConfigFileTarget) {
    field("Name", file.name)
    field("UID", file.uid)
    field("GID", file.gid)
    field("Mode", UInt64(file.mode))
  }

  private mutating func writeHealthConfig(_ health: HealthConfig) {
    writeUnlessEmpty("Test", health.test)
    writeUnlessZero("Interval", health.interval)
    writeUnlessZero("Timeout", health.timeout)
    writeUnlessZero("StartPeriod", health.startPeriod)
    writeUnlessZero("StartInterval", health.startInterval)
    writeUnlessZero("Retries", health.retries)
  }

  private mutating func writeMount(_ mount: Mount) {
    field("Type", mount.kind.rawValue)
    writeUnlessEmpty("Source", mount.source)
    writeUnlessEmpty("Target", mount.target)
    writeIfTrue("ReadOnly", mount.readOnly)
    writeUnlessEmpty("Consistency", mount.consistency)
    if !mount.bindPropagation.isEmpty || mount.bindNonRecursive || mount.bindCreateMountpoint {
      object("BindOptions") { writer in
        writer.writeUnlessEmpty("Propagation", mount.bindPropagation)
        writer.writeIfTrue("NonRecursive", mount.bindNonRecursive)
        writer.writeIfTrue("CreateMountpoint", mount.bindCreateMountpoint)
      }
    }
    writeIfPresent("VolumeOptions", mount.volumeOptions) { writer, options in
      writer.writeIfTrue("NoCopy", options.noCopy)
      writer.writeUnlessEmpty("Labels", options.labels)
      writer.writeUnlessEmpty("Subpath", options.subpath)
      writer.writeIfPresent("DriverConfig", options.driver) { $0.writeDriver($1) }
    }
    writeIfPresent("TmpfsOptions", mount.tmpfsSize) { writer, size in
      writer.writeUnlessZero("SizeBytes", size)
      writer.writeUnlessZero("Mode", mount.tmpfsMode)
      writer.writeTmpfsOptions(mount.details)
    }
  }
}

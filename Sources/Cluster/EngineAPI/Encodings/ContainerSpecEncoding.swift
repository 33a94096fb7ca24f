import EngineTypes
import SimBase
import SwarmModel

extension JSONWriter {
  /// Writes the fields of a task's container spec. Source: moby/moby `api/types/swarm/container.go`.
  mutating func writeContainerSpec(_ spec: ContainerSpec) {
    fieldUnlessEmpty("Image", spec.image)
    fieldUnlessEmpty("Labels", spec.labels)
    fieldUnlessEmpty("Command", spec.command)
    fieldUnlessEmpty("Args", spec.args)
    fieldUnlessEmpty("Hostname", spec.hostname)
    fieldUnlessEmpty("Env", spec.env)
    fieldUnlessEmpty("Dir", spec.dir)
    fieldUnlessEmpty("User", spec.user)
    fieldUnlessEmpty("Groups", spec.groups)
    if !spec.privileges.isEmpty { field("Privileges") { $0.raw(spec.privileges) } }
    if let initProcess = spec.initProcess { field("Init", initProcess) }
    fieldUnlessEmpty("StopSignal", spec.stopSignal)
    fieldIfTrue("TTY", spec.tty)
    fieldIfTrue("OpenStdin", spec.openStdin)
    fieldIfTrue("ReadOnly", spec.readOnly)
    fieldUnlessEmpty("Mounts", spec.mounts) { $0.writeMount($1) }
    fieldIfPresent("StopGracePeriod", spec.stopGracePeriod)
    fieldIfPresent("Healthcheck", spec.healthcheck) { $0.writeHealthConfig($1) }
    fieldUnlessEmpty("Hosts", spec.hosts)
    fieldIfPresent("DNSConfig", spec.dns) { writer, dns in
      writer.fieldUnlessEmpty("Nameservers", dns.nameservers)
      writer.fieldUnlessEmpty("Search", dns.search)
      writer.fieldUnlessEmpty("Options", dns.options)
    }
    writeSecretsAndConfigs(spec)
    fieldUnlessEmpty("Isolation", spec.isolation)
    fieldUnlessEmpty("Sysctls", spec.sysctls)
    fieldUnlessEmpty("CapabilityAdd", spec.capabilityAdd)
    fieldUnlessEmpty("CapabilityDrop", spec.capabilityDrop)
    fieldUnlessEmpty("Ulimits", spec.ulimits) { writer, limit in
      writer.field("Name", limit.name)
      writer.field("Hard", limit.hard)
      writer.field("Soft", limit.soft)
    }
    fieldUnlessZero("OomScoreAdj", spec.oomScoreAdj)
  }

  /// Writes the secret and config references. A secret without a file target is omitted.
  private mutating func writeSecretsAndConfigs(_ spec: ContainerSpec) {
    fieldUnlessEmpty("Secrets", spec.secrets.filter { $0.file != nil }) { writer, secret in
      writer.fieldIfPresent("File", secret.file) { $0.writeFileTarget($1) }
      writer.field("SecretID", secret.secretID)
      writer.field("SecretName", secret.secretName)
    }
    fieldUnlessEmpty("Configs", spec.configs) { writer, config in
      writer.fieldIfPresent("File", config.file) { $0.writeFileTarget($1) }
      if config.isRuntime { writer.object("Runtime") { _ in } }
      writer.field("ConfigID", config.configID)
      writer.field("ConfigName", config.configName)
    }
  }

  private mutating func writeFileTarget(_ file: FileTarget) {
    field("Name", file.name)
    field("UID", file.uid)
    field("GID", file.gid)
    field("Mode", UInt64(file.mode))
  }

  private mutating func writeHealthConfig(_ health: HealthConfig) {
    fieldUnlessEmpty("Test", health.test)
    fieldUnlessZero("Interval", health.interval)
    fieldUnlessZero("Timeout", health.timeout)
    fieldUnlessZero("StartPeriod", health.startPeriod)
    fieldUnlessZero("StartInterval", health.startInterval)
    fieldUnlessZero("Retries", health.retries)
  }

  private mutating func writeMount(_ mount: Mount) {
    field("Type", mount.kind.rawValue)
    fieldUnlessEmpty("Source", mount.source)
    fieldUnlessEmpty("Target", mount.target)
    fieldIfTrue("ReadOnly", mount.readOnly)
    fieldUnlessEmpty("Consistency", mount.consistency)
    if !mount.bindPropagation.isEmpty || mount.bindNonRecursive || mount.bindCreateMountpoint {
      object("BindOptions") { writer in
        writer.fieldUnlessEmpty("Propagation", mount.bindPropagation)
        writer.fieldIfTrue("NonRecursive", mount.bindNonRecursive)
        writer.fieldIfTrue("CreateMountpoint", mount.bindCreateMountpoint)
      }
    }
    fieldIfPresent("VolumeOptions", mount.volumeOptions) { writer, options in
      writer.fieldIfTrue("NoCopy", options.noCopy)
      writer.fieldUnlessEmpty("Labels", options.labels)
      writer.fieldUnlessEmpty("Subpath", options.subpath)
      writer.fieldIfPresent("DriverConfig", options.driver) { $0.writeDriver($1) }
    }
    fieldIfPresent("TmpfsOptions", mount.tmpfsSize) { writer, size in
      writer.fieldUnlessZero("SizeBytes", size)
      writer.fieldUnlessZero("Mode", mount.tmpfsMode)
      writer.writeTmpfsOptions(mount.details)
    }
  }
}

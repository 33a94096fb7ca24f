import EngineTypes
import SimBase

/// `docker info`: prints system-wide information about the engine.
///
/// Source: docker/cli `cli/command/system/info.go`.
enum SystemInfoCommand {
  static let command = CLICommand(
    use: "info [OPTIONS]", short: "Display system-wide information",
    aliases: ["docker system info", "docker info"], options: [InspectOutputPrinter.formatOption], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let format = call.flags.stringValue("format")
    var info = JSON.object([])
    var failure: CLIError?
    do throws(CLIError) { info = try call.session.daemonClient().get("/info") } catch { failure = error }
    if !format.isEmpty { return try printFormattedInfo(info, format: format, serverError: failure, in: call.session) }
    var text = DockerInfoServerFormatter(info: info)
    call.session.write(
      "Client:\n Version:    \(call.session.release.number)\n Context:    \(call.session.contextName)\n")
    call.session.write(" Debug Mode: \(call.session.globals.isDebug)\n")
    if !call.session.plugins.isEmpty { call.session.write(" Plugins:\n") }
    for plugin in call.session.plugins {
      call.session.write("  \(plugin.name): \(plugin.summary) (built in)\n    Version:  \(plugin.version)\n")
    }
    call.session.write("\nServer:\n")
    if let failure { throw failure }
    call.session.write(text.formatServerSection() + "\n")
    for warning in info["Warnings"].array ?? [] { call.session.printError(warning.string ?? "") }
  }

  private static func printFormattedInfo(
    _ info: JSON, format: String, serverError failure: CLIError?, in session: CLISession
  ) throws(CLIError) {
    var fields = info.fields ?? []
    if let failure { fields.append(.init("ServerErrors", [.string(failure.message)])) }
    let release = session.release
    let architecture = MachineArchitecture(name: info["Architecture"].string ?? "") ?? .default
    let client: JSON = [
      "Debug": .bool(session.globals.isDebug), "Version": .string(release.number),
      "DefaultAPIVersion": .string(release.newestAPI.description),
      "GitCommit": .string(release.cliCommit), "GoVersion": .string(release.goVersion), "Os": "linux",
      "Arch": .string(architecture.rawValue),
      "BuildTime": .string(release.cliBuildTime),
      "Context": .string(session.contextName), "Plugins": [], "Warnings": .null,
    ]
    fields.append(.init("ClientInfo", client))
    if format == "json" { return session.print(JSON.object(fields).text) }
    let template: Template
    do throws(TemplateError) {
      template = try Template(format)
    } catch {
      throw CLIError("template parsing error: \(error.message)", status: 64)
    }
    var text = ""
    var failure: CLIError?
    do throws(TemplateError) {
      var info = InspectJSONToGoValueConverter.makeGoValue(.object(fields), fieldName: "system.dockerInfo")
      if let swarm = fields.first(where: { $0.key == "Swarm" }) {
        info["Swarm"] = GoValue(swarm.value, as: "swarm.Info")
      }
      text = try template.execute(on: info)
    } catch {
      failure = CLIError(error.message)
    }
    session.print(text)
    if let failure { throw failure }
  }
}

/// Builds the `Server` section of `docker info`.
private struct DockerInfoServerFormatter {
  let info: JSON
  private var out = ""

  init(info: JSON) { self.info = info }

  private mutating func appendLine(_ text: String) { out += text + "\n" }
  private mutating func appendField(title: String, key: String) {
    appendLine(" \(title): \(scalarText(info[key]))")
  }

  private func scalarText(_ value: JSON) -> String {
    switch value {
    case .string(let text): text
    case .bool(let truth): String(truth)
    case .null: ""
    default: value.text
    }
  }

  private func stringList(_ value: JSON) -> [String] { (value.array ?? []).compactMap(\.string) }

  mutating func formatServerSection() -> String {
    appendField(title: "Containers", key: "Containers")
    appendLine("  Running: \(scalarText(info["ContainersRunning"]))")
    appendLine("  Paused: \(scalarText(info["ContainersPaused"]))")
    appendLine("  Stopped: \(scalarText(info["ContainersStopped"]))")
    appendField(title: "Images", key: "Images")
    appendField(title: "Server Version", key: "ServerVersion")
    appendField(title: "Storage Driver", key: "Driver")
    for pair in info["DriverStatus"].array ?? [] { appendLine("  \(scalarText(pair[0])): \(scalarText(pair[1]))") }
    appendField(title: "Logging Driver", key: "LoggingDriver")
    appendField(title: "Cgroup Driver", key: "CgroupDriver")
    appendField(title: "Cgroup Version", key: "CgroupVersion")
    appendLine(" Plugins:")
    let plugins = info["Plugins"]
    appendLine("  Volume: \(stringList(plugins["Volume"]).joined(separator: " "))")
    appendLine("  Network: \(stringList(plugins["Network"]).joined(separator: " "))")
    if !stringList(plugins["Authorization"]).isEmpty {
      appendLine("  Authorization: \(stringList(plugins["Authorization"]).joined(separator: " "))")
    }
    appendLine("  Log: \(stringList(plugins["Log"]).joined(separator: " "))")
    let folders = stringList(info["CDISpecDirs"])
    if !folders.isEmpty {
      appendLine(" CDI spec directories:")
      for folder in folders { appendLine("  \(folder)") }
    }
    appendSwarmSection()
    appendRuntimes()
    appendHostDetails()
    return out
  }

  private mutating func appendSwarmSection() {
    let swarm = info["Swarm"]
    let state = swarm["LocalNodeState"].string ?? ""
    appendLine(" Swarm: \(state)")
    if state == "inactive" || state == "locked" { return }
    appendLine("  NodeID: \(scalarText(swarm["NodeID"]))")
    if let error = swarm["Error"].string, !error.isEmpty { appendLine("  Error: \(error)") }
    let isManager = swarm["ControlAvailable"].bool ?? false
    appendLine("  Is Manager: \(isManager)")
    if isManager, !swarm["Cluster"].isNull, (swarm["Error"].string ?? "").isEmpty { appendClusterDetails(swarm) }
    appendLine("  Node Address: \(scalarText(swarm["NodeAddr"]))")
    let managers = (swarm["RemoteManagers"].array ?? []).compactMap { $0["Addr"].string }.sorted()
    if !managers.isEmpty {
      appendLine("  Manager Addresses:")
      for address in managers { appendLine("   \(address)") }
    }
  }

  private mutating func appendClusterDetails(_ swarm: JSON) {
    let cluster = swarm["Cluster"]
    let spec = cluster["Spec"]
    appendLine("  ClusterID: \(scalarText(cluster["ID"]))")
    appendLine("  Managers: \(scalarText(swarm["Managers"]))")
    appendLine("  Nodes: \(scalarText(swarm["Nodes"]))")
    let pools = stringList(cluster["DefaultAddrPool"])
    if !pools.isEmpty {
      appendLine("  Default Address Pool: " + pools.map { $0 + "  " }.joined())
      appendLine("  SubnetSize: \(scalarText(cluster["SubnetSize"]))")
    }
    appendLine("  Data Path Port: \(cluster["DataPathPort"].int ?? 0)")
    appendLine("  Orchestration:")
    appendLine("   Task History Retention Limit: \(spec["Orchestration"]["TaskHistoryRetentionLimit"].int ?? 0)")
    appendLine("  Raft:")
    let raft = spec["Raft"]
    appendLine("   Snapshot Interval: \(raft["SnapshotInterval"].int ?? 0)")
    if let snapshotCount = raft["KeepOldSnapshots"].int {
      appendLine("   Number of Old Snapshots to Retain: \(snapshotCount)")
    }
    appendLine("   Heartbeat Tick: \(raft["HeartbeatTick"].int ?? 0)")
    appendLine("   Election Tick: \(raft["ElectionTick"].int ?? 0)")
    appendLine("  Dispatcher:")
    appendLine("   Heartbeat Period: \(Duration.nanoseconds(spec["Dispatcher"]["HeartbeatPeriod"].int ?? 0).humanText)")
    let authority = spec["CAConfig"]
    appendLine("  CA Configuration:")
    appendLine("   Expiry Duration: \(Duration.nanoseconds(authority["NodeCertExpiry"].int ?? 0).humanText)")
    appendLine("   Force Rotate: \(authority["ForceRotate"].int ?? 0)")
    if let certificate = authority["SigningCACert"].string, !certificate.isEmpty {
      appendLine("   Signing CA Certificate: \n\(certificate.trimmed())\n")
    }
    let externals = authority["ExternalCAs"].array ?? []
    if !externals.isEmpty {
      appendLine("   External CAs:")
      for external in externals {
        appendLine("     \(scalarText(external["Protocol"])): \(scalarText(external["URL"]))")
      }
    }
    appendLine("  Autolock Managers: \(spec["EncryptionConfig"]["AutoLockManagers"].bool ?? false)")
    appendLine("  Root Rotation In Progress: \(cluster["RootRotationInProgress"].bool ?? false)")
  }

  private mutating func appendRuntimes() {
    let names = (info["Runtimes"].fields ?? []).map(\.key)
    if !names.isEmpty {
      appendLine(" Runtimes: " + names.sorted().joined(separator: " "))
      appendField(title: "Default Runtime", key: "DefaultRuntime")
    }
    guard info["OSType"].string == "linux" else { return }
    appendField(title: "Init Binary", key: "InitBinary")
    for (title, key) in [("containerd", "ContainerdCommit"), ("runc", "RuncCommit"), ("init", "InitCommit")] {
      appendLine(" \(title) version: \(scalarText(info[key]["ID"]))")
    }
    let options = stringList(info["SecurityOptions"])
    if options.isEmpty { return }
    appendLine(" Security Options:")
    for option in options {
      for pair in option.split(separator: ",").map(String.init) {
        guard let (key, value) = pair.splitOnce("=") else { continue }
        if key == "name" {
          appendLine("  \(value)")
        } else {
          appendLine("   \(key == "profile" ? "Profile" : key): \(value)")
        }
      }
    }
  }

  private mutating func appendHostDetails() {
    appendField(title: "Kernel Version", key: "KernelVersion")
    appendField(title: "Operating System", key: "OperatingSystem")
    appendField(title: "OSType", key: "OSType")
    appendField(title: "Architecture", key: "Architecture")
    appendField(title: "CPUs", key: "NCPU")
    appendLine(" Total Memory: \(formatBinarySize(Double(info["MemTotal"].int ?? 0)))")
    appendField(title: "Name", key: "Name")
    appendField(title: "ID", key: "ID")
    appendField(title: "Docker Root Dir", key: "DockerRootDir")
    appendField(title: "Debug Mode", key: "Debug")
    if info["Debug"].bool == true {
      appendLine("  File Descriptors: \(info["NFd"].int ?? 0)")
      appendLine("  Goroutines: \(info["NGoroutines"].int ?? 0)")
      appendLine("  System Time: \(scalarText(info["SystemTime"]))")
      appendLine("  EventsListeners: \(info["NEventsListener"].int ?? 0)")
    }
    for (title, key) in [("HTTP Proxy", "HttpProxy"), ("HTTPS Proxy", "HttpsProxy"), ("No Proxy", "NoProxy")]
    where info[key].string?.isEmpty == false { appendField(title: title, key: key) }
    let labels = stringList(info["Labels"])
    if !labels.isEmpty {
      appendLine(" Labels:")
      for label in labels { appendLine("  \(label)") }
    }
    appendField(title: "Experimental", key: "ExperimentalBuild")
    appendRegistries()
    appendField(title: "Live Restore Enabled", key: "LiveRestoreEnabled")
    if info["ProductLicense"].string?.isEmpty == false { appendField(title: "Product License", key: "ProductLicense") }
    let pools = info["DefaultAddressPools"].array ?? []
    if !pools.isEmpty { appendLine(" Default Address Pools:") }
    for pool in pools { appendLine("   Base: \(pool["Base"].string ?? ""), Size: \(pool["Size"].int ?? 0)") }
  }

  private mutating func appendRegistries() {
    let registry = info["RegistryConfig"]
    let insecure = (registry["IndexConfigs"].fields ?? []).filter { $0.value["Secure"].bool == false }.map(\.key)
    let ranges = stringList(registry["InsecureRegistryCIDRs"])
    if !insecure.isEmpty || !ranges.isEmpty {
      appendLine(" Insecure Registries:")
      for name in insecure + ranges { appendLine("  \(name)") }
    }
    let mirrors = stringList(registry["Mirrors"])
    if !mirrors.isEmpty {
      appendLine(" Registry Mirrors:")
      for mirror in mirrors { appendLine("  \(mirror)") }
    }
  }
}

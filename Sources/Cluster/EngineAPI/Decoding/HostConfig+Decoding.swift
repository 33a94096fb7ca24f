import Engine
import EngineTypes
import SimBase
import Workloads

extension HostConfig {
  /// Decodes the `HostConfig` part of a container create request, and normalises values as the daemon does.
  ///
  /// Source: moby/moby `api/types/container/hostconfig.go`; `daemon/daemon_unix.go` (`adaptContainerSettings`).
  init(_ fields: JSONFields, for version: APIVersion = .newest) throws(JSONDecodingError) {
    self.init()
    binds = try fields.optionalTexts("Binds")
    if let log = try fields.object("LogConfig") {
      logDriver = try log.text("Type")
      logOptions = try log.map("Config")
    }
    networkMode = try fields.text("NetworkMode")
    try readPorts(fields)
    if let policy = try fields.object("RestartPolicy") {
      let word = try policy.text("Name")
      guard let name = RestartPolicy.Name(text: word) else {
        throw .malformed(
          "invalid restart policy: unknown policy '\(word)'; use one of 'no', 'always', 'on-failure', or "
            + "'unless-stopped'")
      }
      restartPolicy = RestartPolicy(
        name, maximumRetryCount: Int(try policy.int("MaximumRetryCount", as: "int")))
    }
    autoRemove = try fields.flag("AutoRemove")
    volumeDriver = try fields.text("VolumeDriver")
    volumesFrom = try fields.optionalTexts("VolumesFrom")
    if version >= APIVersion("1.42"), let size = fields.any("ConsoleSize").array, size.count == 2 {
      consoleSize = size.map { Int($0.int ?? 0) }
    }
    try readNamespaces(fields)
    try readLimits(fields)
    try readDevices(fields)
    mounts = try fields.optionalList("Mounts", "Mount") { mount throws(JSONDecodingError) in
      try EngineMount(mount, for: version)
    }
    tmpfs = try fields.map("Tmpfs")
    sysctls = try fields.map("Sysctls")
    deviceRules = try fields.optionalTexts("DeviceCgroupRules")
    usesInit = try fields.optionalFlag("Init")
    if version >= APIVersion("1.43") { notes.annotations = try fields.map("Annotations") }
    notes.idFile = try fields.text("ContainerIDFile")
    notes.maskedPaths = try fields.optionalTexts("MaskedPaths")
    notes.readonlyPaths = try fields.optionalTexts("ReadonlyPaths")
  }

  private mutating func readPorts(_ fields: JSONFields) throws(JSONDecodingError) {
    publishesAllPorts = try fields.flag("PublishAllPorts")
    if !fields.has("PortBindings") { return }
    var asked: [PortBinding] = []
    for (text, bindings) in fields.entries("PortBindings") {
      let port = try ContainerPort(checking: text)
      for binding in bindings.array ?? [] {
        let place = try JSONFields(binding, "nat.PortBinding")
        asked.append(
          PortBinding(port, hostAddress: try place.text("HostIp"), hostPort: try place.text("HostPort")))
      }
    }
    portBindings = asked
  }

  private mutating func readNamespaces(_ fields: JSONFields) throws(JSONDecodingError) {
    capAdd = try fields.optionalTexts("CapAdd")
    capDrop = try fields.optionalTexts("CapDrop")
    dns = try fields.optionalTexts("Dns")
    dnsOptions = try fields.optionalTexts("DnsOptions")
    dnsSearch = try fields.optionalTexts("DnsSearch")
    extraHosts = try fields.optionalTexts("ExtraHosts")
    groupAdd = try fields.optionalTexts("GroupAdd")
    links = try fields.optionalTexts("Links")
    ipcMode = try fields.text("IpcMode")
    pidMode = try fields.text("PidMode")
    utsMode = try fields.text("UTSMode")
    usernsMode = try fields.text("UsernsMode")
    cgroupnsMode = try fields.text("CgroupnsMode")
    isPrivileged = try fields.flag("Privileged")
    isReadOnly = try fields.flag("ReadonlyRootfs")
    securityOptions = try fields.optionalTexts("SecurityOpt")
    runtime = try fields.text("Runtime")
    isolation = try fields.text("Isolation")
  }

  private mutating func readLimits(_ fields: JSONFields) throws(JSONDecodingError) {
    shmSize = try fields.int("ShmSize")
    cpuShares = try fields.int("CpuShares")
    memory = try fields.int("Memory")
    nanoCPUs = try fields.int("NanoCpus")
    memoryReservation = try fields.int("MemoryReservation")
    memorySwap = try fields.int("MemorySwap")
    memorySwappiness = try fields.optionalInt("MemorySwappiness")
    if memorySwappiness == -1 { memorySwappiness = nil }
    cpuPeriod = try fields.int("CpuPeriod")
    cpuQuota = try fields.int("CpuQuota")
    cpusetCpus = try fields.text("CpusetCpus")
    cpusetMems = try fields.text("CpusetMems")
    cgroupParent = try fields.text("CgroupParent")
    pidsLimit = try fields.optionalInt("PidsLimit")
    if let limit = pidsLimit, limit <= 0 { pidsLimit = nil }
    oomScoreAdjustment = Int(try fields.int("OomScoreAdj", as: "int"))
    isOOMKillDisabled = try fields.flag("OomKillDisable")
    limits = try fields.optionalList("Ulimits", "Ulimit") { limit throws(JSONDecodingError) in
      ResourceLimit(try limit.text("Name"), soft: try limit.int("Soft"), hard: try limit.int("Hard"))
    }
  }

  private mutating func readDevices(_ fields: JSONFields) throws(JSONDecodingError) {
    devices = try fields.optionalList("Devices", "DeviceMapping") { device throws(JSONDecodingError) in
      DeviceMapping(
        hostPath: try device.text("PathOnHost"), containerPath: try device.text("PathInContainer"),
        permissions: try device.text("CgroupPermissions"))
    }
    deviceRequests = try fields.optionalList("DeviceRequests", "DeviceRequest") { asked throws(JSONDecodingError) in
      var request = DeviceRequest()
      request.driver = try asked.text("Driver")
      request.count = try asked.int("Count", as: "int")
      request.deviceIDs = try asked.optionalTexts("DeviceIDs")
      request.capabilities = asked.any("Capabilities").array?.map { $0.array?.compactMap(\.string) ?? [] } ?? []
      request.options = try asked.map("Options")
      return request
    }
    blockIO.hasWeights = fields.has("BlkioWeightDevice")
    blockIO.readBytes = try rates(fields, "BlkioDeviceReadBps")
    blockIO.writtenBytes = try rates(fields, "BlkioDeviceWriteBps")
    blockIO.reads = try rates(fields, "BlkioDeviceReadIOps")
    blockIO.writes = try rates(fields, "BlkioDeviceWriteIOps")
  }

  private func rates(_ fields: JSONFields, _ key: String) throws(JSONDecodingError) -> [DeviceRateLimit]? {
    try fields.optionalList(key, "ThrottleDevice") { device throws(JSONDecodingError) in
      DeviceRateLimit(path: try device.text("Path"), rate: try device.uint("Rate"))
    }
  }
}

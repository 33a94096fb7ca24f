import Archives
import Engine
import EngineTypes
import SimBase

/// Builds the create requests for the real engine. Only the settings listed here are passed on, so that a stack file
/// written for a disposable node cannot gain access to the user's machine.
extension RealContainerDesiredState {
  /// The Linux capabilities that a real container may have: Docker's default set, plus three others. None of them
  /// affects anything outside the container.
  private static let allowedCapabilities = [
    "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE", "NET_RAW",
    "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT", "IPC_LOCK", "NET_ADMIN", "SYS_PTRACE",
  ]

  static func unsupportedOptionMessage(of option: String) -> String {
    "a real container of a lab cannot have \(option): leave that out, or keep its image simulated"
  }

  /// Returns why the container may not run on the real engine, or nil if it may.
  func refusalReason(under policy: BindMountPolicy, on node: NodeStateForRealEngine) -> String? {
    let host = container.host.value
    let refusals = container.mounts.filter { $0.kind == .bind && !$0.isBindOfNodeSocket && !$0.isBindOfNodeData }
      .compactMap { policy.refusalReason(toBind: $0.source) }
    // Prefer a final refusal: the advice to share a folder helps only if nothing else is refused.
    if let refusal = refusals.first(where: \.isFinal) ?? refusals.first { return refusal.message }
    let modes = [host.pidMode, host.ipcMode, host.utsMode, host.usernsMode, host.cgroupnsMode]
    let added = (host.capAdd ?? []).map { $0.uppercased().replacing("CAP_", with: "") }
    let capability = added.first { !RealContainerDesiredState.allowedCapabilities.contains($0) }
    let volumes = node.volumes.filter { volume in container.mounts.contains { $0.source == volume.name } }
    let options: [(isAsked: Bool, words: String)] = [
      (host.isPrivileged, "--privileged"), (capability != nil, "--cap-add \(capability ?? "")"),
      (host.devices?.isEmpty == false, "--device"), (host.networkMode == "host", "the network `host`"),
      (modes.contains("host"), "a namespace of its node"),
      (!host.pidMode.isEmpty || host.ipcMode.contains(":"), "the processes or the IPC of another"),
      ((host.securityOptions ?? []).contains { !$0.hasPrefix("no-new-privileges") }, "--security-opt"),
      (container.mounts.contains { $0.kind == .image }, "an image as a mount"),
      (volumes.contains { $0.options?.isEmpty == false }, "a volume with options for its driver"),
      (host.isReadOnly && !files.isEmpty, "secrets or configs together with --read-only"),
    ]
    return options.first(where: \.isAsked).map { RealContainerDesiredState.unsupportedOptionMessage(of: $0.words) }
  }

  /// Returns the body of the request that creates this container on the real engine. It omits logging, health checks
  /// and restart policies, which the simulated node handles.
  func containerCreateBody(
    for engine: RealEngineClient, on node: NodeStateForRealEngine, sidecarID network: String, policy: BindMountPolicy,
    nodeSocket: String?, secretMounts: [Mount] = []
  )
    -> JSON
  {
    let config = container.config.value
    let host = container.host.value
    let ulimits: [JSON] = (host.limits ?? []).map {
      ["Name": .string($0.name), "Soft": .int($0.soft), "Hard": .int($0.hard)]
    }
    // A secret hides a file that is bound at the same target, and the engine takes only one mount there.
    let visibleMounts = container.mounts.filter { !secretMounts.map(\.target).contains(cleanPath($0.target)) }
    let realMounts = visibleMounts.map { $0.replacingNodePath(under: policy, nodeSocket: nodeSocket) } + secretMounts
    let memory = realMounts.filter { $0.kind == .tmpfs }.map { JSON.Field($0.target, .string($0.tmpfsOptions)) }
    let mounts = realMounts.filter { $0.kind != .tmpfs }.map { $0.engineAPIMountJSON(for: engine, on: node) }
    let machine: JSON = [
      "NetworkMode": .string("container:" + network), "LogConfig": ["Type": "none"], "Mounts": .array(mounts),
      "Tmpfs": .object(memory), "ReadonlyRootfs": .bool(host.isReadOnly), "Init": .bool(host.usesInit ?? false),
      "CapAdd": JSON(texts: host.capAdd), "CapDrop": JSON(texts: host.capDrop), "GroupAdd": JSON(texts: host.groupAdd),
      "SecurityOpt": JSON(texts: host.securityOptions), "ShmSize": .int(host.shmSize), "Ulimits": .array(ulimits),
      "Sysctls": .object(host.sysctls.map { JSON.Field($0.key, .string($0.value)) }),
      "ConsoleSize": .array(host.consoleSize.map { .int(Int64($0)) }),
    ]
    // The node has already merged in a real image's settings, so a missing entrypoint must override the image's.
    let entrypoint = config.entrypoint ?? (image.hasPrefix("sha256:") ? [""] : nil)
    return [
      "Image": .string(image), "Entrypoint": JSON(texts: entrypoint), "Cmd": JSON(texts: config.command),
      "Env": JSON(texts: config.env), "User": .string(config.user), "WorkingDir": .string(config.workingDirectory),
      "Tty": .bool(config.tty), "OpenStdin": .bool(config.openStdin), "StdinOnce": .bool(config.stdinOnce),
      "StopSignal": .string(config.stopSignal ?? ""), "Healthcheck": ["Test": ["NONE"]],
      "HostConfig": machine.addingFields(of: limits),
    ]
  }

  /// The resource limits, which `docker update` can change.
  var limits: JSON {
    let host = container.host.value
    return [
      "Memory": .int(host.memory), "MemorySwap": .int(host.memorySwap),
      "MemoryReservation": .int(host.memoryReservation),
      "NanoCpus": .int(host.nanoCPUs), "CpuShares": .int(host.cpuShares), "CpuPeriod": .int(host.cpuPeriod),
      "CpuQuota": .int(host.cpuQuota), "CpusetCpus": .string(host.cpusetCpus), "PidsLimit": .int(host.pidsLimit ?? 0),
    ]
  }

  /// Returns the body of the request that creates the network sidecar container. The sidecar joins no real network, and
  /// exits when the lab disconnects from it.
  func sidecarCreateBody(image: String) -> JSON {
    let path = JSON.string(NetworkSidecarProgram.device)
    let device: JSON = ["PathOnHost": path, "PathInContainer": path, "CgroupPermissions": "rw"]
    let machine: JSON = [
      "NetworkMode": "none", "LogConfig": ["Type": "none"], "CapDrop": ["ALL"],
      "CapAdd": ["NET_ADMIN", "NET_BIND_SERVICE"], "Devices": [device],
    ]
    return [
      "Image": .string(image), "Cmd": [.string(NetworkSidecarProgram.path)], "Env": [.string(SidecarImage.libraryPath)],
      "Hostname": .string(container.hostname), "Domainname": .string(container.config.value.domainname),
      "OpenStdin": true, "StdinOnce": true, "StopSignal": "SIGKILL", "HostConfig": machine,
    ]
  }
}

extension TarArchive {
  /// Creates an archive of secrets and configs at their paths.
  init(of files: [SecretOrConfigFile]) {
    self.init()
    for file in files {
      var item = TarArchive.Item(path: String(file.path.drop { $0 == "/" }), kind: .file(file.bytes), mode: file.mode)
      item.user = file.user
      item.group = file.group
      add(item)
    }
  }
}

extension Mount {
  /// Returns the mount to use on the real engine, where a node's paths would lead to the user's machine. The Docker
  /// socket becomes the node's socket. The node's logs and volumes become an empty folder, unless the user shares them.
  func replacingNodePath(under policy: BindMountPolicy, nodeSocket: String?) -> Mount {
    if isBindOfNodeSocket, let nodeSocket {
      var socket = Mount(.bind, source: nodeSocket, target: target)
      // Clients can still connect, but cannot change the file's owner or mode.
      socket.isReadOnly = true
      return socket
    }
    guard isBindOfNodeSocket || (isBindOfNodeData && policy.refusalReason(toBind: source) != nil) else { return self }
    var empty = Mount(.tmpfs, target: target)
    empty.isReadOnly = isReadOnly
    return empty
  }

  fileprivate func engineAPIMountJSON(for engine: RealEngineClient, on node: NodeStateForRealEngine) -> JSON {
    let mount: JSON = ["Type": .string(kind.text), "Target": .string(target), "ReadOnly": .bool(isReadOnly)]
    if kind == .bind { return mount.addingFields(of: ["Source": .string(source)]) }
    let name = node.volumes.first { $0.name == source }.map { engine.realVolumeName(of: $0, on: node.name) }
    let options: JSON = ["Labels": engine.labels, "NoCopy": .bool(isNoCopy), "Subpath": .string(details.subpath)]
    return mount.addingFields(of: ["Source": .string(name ?? ""), "VolumeOptions": options])
  }

  fileprivate var tmpfsOptions: String {
    var options = details.memoryOptions
    if isReadOnly { options.append("ro") }
    if let memorySize, memorySize > 0 { options.append("size=\(memorySize)") }
    if memoryMode != 0 { options.append("mode=" + String(memoryMode, radix: 8)) }
    return options.joined(separator: ",")
  }
}

extension RealEngineClient {
  /// Returns the real engine's name for a node's volume. A volume that is removed and recreated gets a new name.
  func realVolumeName(of volume: Volume, on node: String) -> String {
    resourceName(for: "\(volume.name)-\(String(volume.created.nanoseconds, radix: 36))", onNode: node)
  }
}

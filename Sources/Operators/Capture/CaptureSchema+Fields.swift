// Source: moby `api/swagger.yaml`. A service's spec is complete, since a missing field would look like a change to it.
extension CaptureSchema {
  static let file: CaptureSchema = [
    "kind": .text, "format": .number, "capturedAt": .text, "manager": .text, "blindSpots": texts, "swarm": swarm,
    "minAPIVersion": .text, "nodes": .list(node), "services": .list(service), "tasks": .list(task),
    "history": .list(task), "attachments": .list(attachment), "networks": .list(network), "checksum": .text,
    "secrets": .list(secret), "configs": .list(config), "images": .list(image),
  ]

  // MARK: Shared parts

  private static let texts: CaptureSchema = .list(.text)
  private static let labels: CaptureSchema = .sensitive(.labels, .stringMap)
  private static let nodeLabels: CaptureSchema = .sensitive(.nodeLabels, .stringMap)
  private static let options: CaptureSchema = .sensitive(.driverOptions, .stringMap)
  private static let variables: CaptureSchema = .sensitive(.variables, texts)
  private static let command: CaptureSchema = .sensitive(.command, texts)
  private static let version: CaptureSchema = ["Index": .number]
  private static let driver: CaptureSchema = ["Name": .text, "Options": options]
  private static let trust: CaptureSchema = ["CertIssuerPublicKey": .text]
  private static let platform: CaptureSchema = ["Architecture": .text, "OS": .text]
  private static let resources: CaptureSchema = [
    "NanoCPUs": .number, "MemoryBytes": .number, "Pids": .number,
    "GenericResources": .list([
      "NamedResourceSpec": ["Kind": .text, "Value": .text], "DiscreteResourceSpec": ["Kind": .text, "Value": .number],
    ]),
  ]
  private static let healthCheck: CaptureSchema = [
    "Test": command, "Interval": .number, "Timeout": .number, "Retries": .number, "StartPeriod": .number,
    "StartInterval": .number,
  ]

  // MARK: The swarm and its nodes

  private static let swarm: CaptureSchema = [
    "ID": .text, "DefaultAddrPool": texts, "SubnetSize": .number, "DataPathPort": .number,
    "TLSInfo": trust, "RootRotationInProgress": .flag,
    "Spec": [
      "Name": .text, "Labels": labels, "Orchestration": ["TaskHistoryRetentionLimit": .number],
      "Raft": [
        "SnapshotInterval": .number, "KeepOldSnapshots": .number, "LogEntriesForSlowFollowers": .number,
        "ElectionTick": .number, "HeartbeatTick": .number,
      ],
      "Dispatcher": ["HeartbeatPeriod": .number], "CAConfig": ["NodeCertExpiry": .number],
      "TaskDefaults": ["LogDriver": driver], "EncryptionConfig": ["AutoLockManagers": .flag],
    ],
  ]

  private static let node: CaptureSchema = [
    "ID": .text, "Version": version, "CreatedAt": .text, "UpdatedAt": .text,
    "Spec": ["Name": .text, "Labels": nodeLabels, "Role": .text, "Availability": .text],
    "Description": [
      "Hostname": .text, "Platform": platform, "Resources": resources, "TLSInfo": trust,
      "Engine": ["EngineVersion": .text, "Labels": nodeLabels, "Plugins": .list(["Type": .text, "Name": .text])],
    ],
    "Status": ["State": .text, "Addr": .text],
    "ManagerStatus": ["Leader": .flag, "Reachability": .text, "Addr": .text],
  ]

  // MARK: Services and tasks

  private static let service: CaptureSchema = [
    "ID": .text, "Version": version, "CreatedAt": .text, "UpdatedAt": .text, "Spec": serviceSpec,
    "PreviousSpec": serviceSpec,
    "Endpoint": ["Ports": ports, "VirtualIPs": .list(["NetworkID": .text, "Addr": .text])],
    "UpdateStatus": ["State": .text, "StartedAt": .text, "CompletedAt": .text],
    "JobStatus": ["JobIteration": version],
  ]

  static let serviceSpec: CaptureSchema = [
    "Name": .text, "Labels": labels, "TaskTemplate": taskTemplate, "Networks": attachments,
    "Mode": [
      "Replicated": ["Replicas": .number], "Global": [:], "GlobalJob": [:],
      "ReplicatedJob": ["MaxConcurrent": .number, "TotalCompletions": .number],
    ],
    "UpdateConfig": updateConfig, "RollbackConfig": updateConfig, "EndpointSpec": ["Mode": .text, "Ports": ports],
  ]

  private static let ports: CaptureSchema = .list([
    "Name": .text, "Protocol": .text, "TargetPort": .number, "PublishedPort": .number, "PublishMode": .text,
  ])
  private static let attachments: CaptureSchema = .list(["Target": .text, "Aliases": texts, "DriverOpts": options])
  private static let updateConfig: CaptureSchema = [
    "Parallelism": .number, "Delay": .number, "FailureAction": .text, "Monitor": .number, "MaxFailureRatio": .number,
    "Order": .text,
  ]

  private static let taskTemplate: CaptureSchema = [
    "ContainerSpec": container, "Networks": attachments, "LogDriver": driver, "ForceUpdate": .number, "Runtime": .text,
    "Resources": ["Limits": resources, "Reservations": resources, "SwapBytes": .number, "MemorySwappiness": .number],
    "RestartPolicy": ["Condition": .text, "Delay": .number, "MaxAttempts": .number, "Window": .number],
    "Placement": [
      "Constraints": texts, "Preferences": .list(["Spread": ["SpreadDescriptor": .text]]), "MaxReplicas": .number,
      "Platforms": .list(platform),
    ],
  ]

  private static let container: CaptureSchema = [
    "Image": .text, "Labels": labels, "Command": command, "Args": command, "Env": variables, "Hostname": .text,
    "Dir": .text, "User": .text, "Groups": texts, "Privileges": privileges, "Init": .flag, "TTY": .flag,
    "OpenStdin": .flag, "ReadOnly": .flag, "Mounts": .list(mount), "StopSignal": .text, "StopGracePeriod": .number,
    "Healthcheck": healthCheck, "Hosts": texts, "Isolation": .text, "Sysctls": options, "OomScoreAdj": .number,
    "CapabilityAdd": texts, "CapabilityDrop": texts,
    "DNSConfig": ["Nameservers": texts, "Search": texts, "Options": texts],
    "Secrets": .list(["File": fileTarget, "SecretID": .text, "SecretName": .text]),
    "Configs": .list(["File": fileTarget, "Runtime": [:], "ConfigID": .text, "ConfigName": .text]),
    "Ulimits": .list(["Name": .text, "Soft": .number, "Hard": .number]),
  ]

  private static let fileTarget: CaptureSchema = ["Name": .text, "UID": .text, "GID": .text, "Mode": .number]
  private static let privileges: CaptureSchema = [
    "CredentialSpec": ["Config": .text, "File": .text, "Registry": .text],
    "SELinuxContext": ["Disable": .flag, "User": .text, "Role": .text, "Type": .text, "Level": .text],
    "Seccomp": ["Mode": .text], "AppArmor": ["Mode": .text], "NoNewPrivileges": .flag,
  ]

  private static let mount: CaptureSchema = [
    "Type": .text, "Source": .sensitive(.mountSource, .text), "Target": .text, "ReadOnly": .flag, "Consistency": .text,
    "BindOptions": [
      "Propagation": .text, "NonRecursive": .flag, "CreateMountpoint": .flag, "ReadOnlyNonRecursive": .flag,
      "ReadOnlyForceRecursive": .flag,
    ],
    "VolumeOptions": ["NoCopy": .flag, "Labels": labels, "Subpath": .text, "DriverConfig": driver],
    "TmpfsOptions": ["SizeBytes": .number, "Mode": .number, "Options": .list(texts)],
    "ImageOptions": ["Subpath": .text], "ClusterOptions": [:],
  ]

  /// A task's error may quote a command or a mount's options, so only its kind is kept. Of an earlier spec, only what
  /// the task needed of its node is kept.
  private static let task: CaptureSchema = [
    "ID": .text, "CreatedAt": .text, "ServiceID": .text, "Slot": .number, "NodeID": .text, "DesiredState": .text,
    "JobIteration": version, "Spec": ["ContainerSpec": ["Image": .text, "Mounts": .list(mount)], "LogDriver": driver],
    "OutdatedFields": texts, "HasPreviousSpec": .flag, "SchedulerError": .text, "FinalSchedulerError": .text,
    "NetworksAttachments": addresses, "UpdatedAt": .text,
    "Status": ["Timestamp": .text, "State": .text, "ContainerStatus": ["ContainerID": .text, "ExitCode": .number]],
    "Failure": ["Kind": .text, "ExitCode": .number, "MountTarget": .text],
  ]

  private static let attachment: CaptureSchema = ["ID": .text, "NodeID": .text, "NetworksAttachments": addresses]
  private static let addresses: CaptureSchema = .list(["Network": ["ID": .text], "Addresses": texts])

  // MARK: What services use

  private static let network: CaptureSchema = [
    "Name": .text, "Id": .text, "Created": .text, "Scope": .text, "Driver": .text, "EnableIPv6": .flag,
    "Internal": .flag, "Peers": .list(["Name": .text, "IP": .text]),
    "Attachable": .flag, "Ingress": .flag, "ConfigFrom": ["Network": .text], "Options": options, "Labels": labels,
    "IPAM": [
      "Driver": .text, "Options": options, "Config": .list(["Subnet": .text, "IPRange": .text, "Gateway": .text]),
    ],
  ]

  private static let secret: CaptureSchema = [
    "ID": .text, "UpdatedAt": .text, "Spec": ["Name": .text, "Labels": labels, "Driver": driver, "Templating": driver],
  ]

  private static let config: CaptureSchema = [
    "ID": .text, "UpdatedAt": .text,
    "Spec": ["Name": .text, "Labels": labels, "Data": .sensitive(.configData, .text), "Templating": driver],
  ]

  private static let image: CaptureSchema = [
    "reference": .text, "digest": .text, "platforms": .list(platform),
    "config": [
      "Entrypoint": command, "Cmd": command, "Healthcheck": healthCheck, "ExposedPorts": .keySet, "Volumes": .keySet,
      "StopSignal": .text,
    ],
  ]
}

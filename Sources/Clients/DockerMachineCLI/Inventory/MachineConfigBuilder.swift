import DockerCLI
import EngineTypes
import SimBase

/// Builds a machine's `config.json`, which `inspect` also prints.
///
/// Source: docker/machine v0.16.2 `libmachine/host/host.go`, `drivers/virtualbox/virtualbox.go` (`Driver`).
struct MachineConfigBuilder {
  let machine: DockerMachine
  let store: MachineStorageDirectory

  /// The flags that the machine was created with, plus docker-machine's defaults for all other flags.
  private var flags: ParsedMachineFlags {
    var flags = ParsedMachineFlags(MachineCreateFlags.shared + MachineDriver.forMachine(machine).flags)
    for given in machine.flags.given {
      for value in given.value {
        flags.set(MachineFlagDefinition(.list, given.key, usage: ""), to: value)
      }
    }
    return flags
  }

  /// The complete configuration, with its fields in the order of the real docker-machine.
  var json: JSON {
    let flags = flags
    return [
      "ConfigVersion": 3, "Driver": .object(driverFields(flags)), "DriverName": .string(machine.driver),
      "HostOptions": [
        "Driver": "", "Memory": 0, "Disk": 0, "EngineOptions": engineOptionsJSON(flags),
        "SwarmOptions": swarmOptionsJSON(flags),
        "AuthOptions": authOptionsJSON(flags),
      ],
      "Name": .string(machine.name),
    ]
  }

  private func driverFields(_ flags: ParsedMachineFlags) -> [JSON.Field] {
    func stringFlagValueAsJSON(_ name: String) -> JSON { .string(flags.stringValue(name)) }
    func intFlagValueAsJSON(_ name: String) -> JSON { .int(Int64(flags.intValue(name))) }
    func boolFlagValueAsJSON(_ name: String) -> JSON { .bool(flags.boolValue(name)) }
    let isLocal = ["virtualbox", "hyperv", "swarmlab"].contains(machine.driver)
    let folder = store.machineFolder(of: machine.name)
    let base: [JSON.Field] = [
      .init("IPAddress", .string(machine.isRunning ? machine.address : machine.reservedAddress)),
      .init("MachineName", .string(machine.name)),
      .init("SSHUser", .string(isLocal ? "docker" : "root")), .init("SSHPort", 22),
      .init("SSHKeyPath", .string(machine.driver == "none" ? "" : folder + "/id_rsa")),
      .init("StorePath", .string(store.root)), .init("SwarmMaster", boolFlagValueAsJSON("swarm-master")),
      .init("SwarmHost", stringFlagValueAsJSON("swarm-host")),
      .init("SwarmDiscovery", stringFlagValueAsJSON("swarm-discovery")),
    ]
    switch machine.driver {
    case "virtualbox":
      return base + [
        .init("VBoxManager", .object([])), .init("HostInterfaces", .object([])),
        .init("CPU", intFlagValueAsJSON("virtualbox-cpu-count")),
        .init("Memory", intFlagValueAsJSON("virtualbox-memory")),
        .init("DiskSize", intFlagValueAsJSON("virtualbox-disk-size")),
        .init("NatNicType", stringFlagValueAsJSON("virtualbox-nat-nictype")),
        .init("Boot2DockerURL", stringFlagValueAsJSON("virtualbox-boot2docker-url")),
        .init("Boot2DockerImportVM", stringFlagValueAsJSON("virtualbox-import-boot2docker-vm")),
        .init("HostDNSResolver", boolFlagValueAsJSON("virtualbox-host-dns-resolver")),
        .init("HostOnlyCIDR", stringFlagValueAsJSON("virtualbox-hostonly-cidr")),
        .init("HostOnlyNicType", stringFlagValueAsJSON("virtualbox-hostonly-nictype")),
        .init("HostOnlyPromiscMode", stringFlagValueAsJSON("virtualbox-hostonly-nicpromisc")),
        .init("UIType", stringFlagValueAsJSON("virtualbox-ui-type")),
        .init("HostOnlyNoDHCP", boolFlagValueAsJSON("virtualbox-hostonly-no-dhcp")),
        .init("NoShare", boolFlagValueAsJSON("virtualbox-no-share")),
        .init("DNSProxy", .bool(!flags.boolValue("virtualbox-no-dns-proxy"))),
        .init("NoVTXCheck", boolFlagValueAsJSON("virtualbox-no-vtx-check")),
        .init("ShareFolder", stringFlagValueAsJSON("virtualbox-share-folder")),
      ]
    case "hyperv":
      return base + [
        .init("Boot2DockerURL", stringFlagValueAsJSON("hyperv-boot2docker-url")),
        .init("VSwitch", stringFlagValueAsJSON("hyperv-virtual-switch")),
        .init("DiskSize", intFlagValueAsJSON("hyperv-disk-size")),
        .init("MemSize", intFlagValueAsJSON("hyperv-memory")),
        .init("CPU", intFlagValueAsJSON("hyperv-cpu-count")),
        .init("MacAddr", stringFlagValueAsJSON("hyperv-static-macaddress")),
        .init("VLanID", intFlagValueAsJSON("hyperv-vlan-id")),
        .init("DisableDynamicMemory", boolFlagValueAsJSON("hyperv-disable-dynamic-memory")),
      ]
    case "generic":
      return base + [
        .init("EnginePort", intFlagValueAsJSON("generic-engine-port")),
        .init("SSHKey", stringFlagValueAsJSON("generic-ssh-key")),
      ]
    case "none": return base + [.init("URL", .string(machine.url))]
    default: return base
    }
  }

  private func engineOptionsJSON(_ flags: ParsedMachineFlags) -> JSON {
    [
      "ArbitraryFlags": listFlagValuesAsJSON(in: flags, named: "engine-opt"), "Dns": .null, "GraphDir": "",
      "Env": listFlagValuesAsJSON(in: flags, named: "engine-env"),
      "Ipv6": false, "InsecureRegistry": listFlagValuesAsJSON(in: flags, named: "engine-insecure-registry"),
      "Labels": listFlagValuesAsJSON(in: flags, named: "engine-label"), "LogLevel": "",
      "StorageDriver": .string(flags.stringValue("engine-storage-driver")), "SelinuxEnabled": false, "TlsVerify": true,
      "RegistryMirror": listFlagValuesAsJSON(in: flags, named: "engine-registry-mirror"),
      "InstallURL": .string(flags.stringValue("engine-install-url")),
    ]
  }

  private func swarmOptionsJSON(_ flags: ParsedMachineFlags) -> JSON {
    func swarmFlagValueAsJSON(_ name: String) -> JSON { .string(flags.stringValue("swarm-" + name)) }
    let isMaster = flags.boolValue("swarm-master")
    return [
      "IsSwarm": .bool(flags.boolValue("swarm") || isMaster), "Address": swarmFlagValueAsJSON("addr"),
      "Discovery": swarmFlagValueAsJSON("discovery"),
      "Agent": .bool(flags.boolValue("swarm")), "Master": .bool(isMaster), "Host": swarmFlagValueAsJSON("host"),
      "Image": swarmFlagValueAsJSON("image"),
      "Strategy": swarmFlagValueAsJSON("strategy"), "Heartbeat": 0, "Overcommit": 0,
      "ArbitraryFlags": listFlagValuesAsJSON(in: flags, named: "swarm-opt"),
      "ArbitraryJoinFlags": listFlagValuesAsJSON(in: flags, named: "swarm-join-opt"), "Env": .null,
      "IsExperimental": .bool(flags.boolValue("swarm-experimental")),
    ]
  }

  private func authOptionsJSON(_ flags: ParsedMachineFlags) -> JSON {
    let certificates = store.certificates
    let folder = store.machineFolder(of: machine.name)
    return [
      "CertDir": .string(certificates), "CaCertPath": .string(certificates + "/ca.pem"),
      "CaPrivateKeyPath": .string(certificates + "/ca-key.pem"), "CaCertRemotePath": "",
      "ServerCertPath": .string(folder + "/server.pem"), "ServerKeyPath": .string(folder + "/server-key.pem"),
      "ClientKeyPath": .string(certificates + "/key.pem"), "ServerCertRemotePath": "", "ServerKeyRemotePath": "",
      "ClientCertPath": .string(certificates + "/cert.pem"),
      "ServerCertSANs": listFlagValuesAsJSON(in: flags, named: "tls-san"),
      "StorePath": .string(folder),
    ]
  }

  private func listFlagValuesAsJSON(in flags: ParsedMachineFlags, named name: String) -> JSON {
    .array(flags.allValues(name).map { .string($0) })
  }
}

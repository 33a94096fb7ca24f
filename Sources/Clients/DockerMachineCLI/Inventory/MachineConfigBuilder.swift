import DockerCLI
import EngineTypes
import SimBase

/// Builds a machine's `config.json`, which `inspect` also prints.
///
/// Source: docker/machine v0.16.2 `libmachine/host/host.go`, `drivers/virtualbox/virtualbox.go` (`Driver`).
struct MachineConfigBuilder {
  let machine: Machine
  let store: MachineStore

  /// The flags that the machine was created with, plus docker-machine's defaults for all other flags.
  private var flags: MachineFlags {
    var flags = MachineFlags(MachineCreateFlags.shared + MachineDriver.forMachine(machine).flags)
    for given in machine.flags.given {
      for value in given.value {
        flags.set(MachineFlag(.list, given.key, usage: ""), to: value)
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

  private func driverFields(_ flags: MachineFlags) -> [JSON.Field] {
    func stringFlagJSON(_ name: String) -> JSON { .string(flags.stringValue(name)) }
    func intFlagJSON(_ name: String) -> JSON { .int(Int64(flags.intValue(name))) }
    func boolFlagJSON(_ name: String) -> JSON { .bool(flags.isOn(name)) }
    let isLocal = ["virtualbox", "hyperv", "swarmlab"].contains(machine.driver)
    let folder = store.machineFolder(of: machine.name)
    let base: [JSON.Field] = [
      .init("IPAddress", .string(machine.isRunning ? machine.address : machine.reservedAddress)),
      .init("MachineName", .string(machine.name)),
      .init("SSHUser", .string(isLocal ? "docker" : "root")), .init("SSHPort", 22),
      .init("SSHKeyPath", .string(machine.driver == "none" ? "" : folder + "/id_rsa")),
      .init("StorePath", .string(store.root)), .init("SwarmMaster", boolFlagJSON("swarm-master")),
      .init("SwarmHost", stringFlagJSON("swarm-host")), .init("SwarmDiscovery", stringFlagJSON("swarm-discovery")),
    ]
    switch machine.driver {
    case "virtualbox":
      return base + [
        .init("VBoxManager", .object([])), .init("HostInterfaces", .object([])),
        .init("CPU", intFlagJSON("virtualbox-cpu-count")), .init("Memory", intFlagJSON("virtualbox-memory")),
        .init("DiskSize", intFlagJSON("virtualbox-disk-size")),
        .init("NatNicType", stringFlagJSON("virtualbox-nat-nictype")),
        .init("Boot2DockerURL", stringFlagJSON("virtualbox-boot2docker-url")),
        .init("Boot2DockerImportVM", stringFlagJSON("virtualbox-import-boot2docker-vm")),
        .init("HostDNSResolver", boolFlagJSON("virtualbox-host-dns-resolver")),
        .init("HostOnlyCIDR", stringFlagJSON("virtualbox-hostonly-cidr")),
        .init("HostOnlyNicType", stringFlagJSON("virtualbox-hostonly-nictype")),
        .init("HostOnlyPromiscMode", stringFlagJSON("virtualbox-hostonly-nicpromisc")),
        .init("UIType", stringFlagJSON("virtualbox-ui-type")),
        .init("HostOnlyNoDHCP", boolFlagJSON("virtualbox-hostonly-no-dhcp")),
        .init("NoShare", boolFlagJSON("virtualbox-no-share")),
        .init("DNSProxy", .bool(!flags.isOn("virtualbox-no-dns-proxy"))),
        .init("NoVTXCheck", boolFlagJSON("virtualbox-no-vtx-check")),
        .init("ShareFolder", stringFlagJSON("virtualbox-share-folder")),
      ]
    case "hyperv":
      return base + [
        .init("Boot2DockerURL", stringFlagJSON("hyperv-boot2docker-url")),
        .init("VSwitch", stringFlagJSON("hyperv-virtual-switch")),
        .init("DiskSize", intFlagJSON("hyperv-disk-size")), .init("MemSize", intFlagJSON("hyperv-memory")),
        .init("CPU", intFlagJSON("hyperv-cpu-count")), .init("MacAddr", stringFlagJSON("hyperv-static-macaddress")),
        .init("VLanID", intFlagJSON("hyperv-vlan-id")),
        .init("DisableDynamicMemory", boolFlagJSON("hyperv-disable-dynamic-memory")),
      ]
    case "generic":
      return base + [
        .init("EnginePort", intFlagJSON("generic-engine-port")), .init("SSHKey", stringFlagJSON("generic-ssh-key")),
      ]
    case "none": return base + [.init("URL", .string(machine.url))]
    default: return base
    }
  }

  private func engineOptionsJSON(_ flags: MachineFlags) -> JSON {
    [
      "ArbitraryFlags": listFlagJSON(in: flags, named: "engine-opt"), "Dns": .null, "GraphDir": "",
      "Env": listFlagJSON(in: flags, named: "engine-env"),
      "Ipv6": false, "InsecureRegistry": listFlagJSON(in: flags, named: "engine-insecure-registry"),
      "Labels": listFlagJSON(in: flags, named: "engine-label"), "LogLevel": "",
      "StorageDriver": .string(flags.stringValue("engine-storage-driver")), "SelinuxEnabled": false, "TlsVerify": true,
      "RegistryMirror": listFlagJSON(in: flags, named: "engine-registry-mirror"),
      "InstallURL": .string(flags.stringValue("engine-install-url")),
    ]
  }

  private func swarmOptionsJSON(_ flags: MachineFlags) -> JSON {
    func swarmFlagJSON(_ name: String) -> JSON { .string(flags.stringValue("swarm-" + name)) }
    let isMaster = flags.isOn("swarm-master")
    return [
      "IsSwarm": .bool(flags.isOn("swarm") || isMaster), "Address": swarmFlagJSON("addr"),
      "Discovery": swarmFlagJSON("discovery"),
      "Agent": .bool(flags.isOn("swarm")), "Master": .bool(isMaster), "Host": swarmFlagJSON("host"),
      "Image": swarmFlagJSON("image"),
      "Strategy": swarmFlagJSON("strategy"), "Heartbeat": 0, "Overcommit": 0,
      "ArbitraryFlags": listFlagJSON(in: flags, named: "swarm-opt"),
      "ArbitraryJoinFlags": listFlagJSON(in: flags, named: "swarm-join-opt"), "Env": .null,
      "IsExperimental": .bool(flags.isOn("swarm-experimental")),
    ]
  }

  private func authOptionsJSON(_ flags: MachineFlags) -> JSON {
    let certificates = store.certificates
    let folder = store.machineFolder(of: machine.name)
    return [
      "CertDir": .string(certificates), "CaCertPath": .string(certificates + "/ca.pem"),
      "CaPrivateKeyPath": .string(certificates + "/ca-key.pem"), "CaCertRemotePath": "",
      "ServerCertPath": .string(folder + "/server.pem"), "ServerKeyPath": .string(folder + "/server-key.pem"),
      "ClientKeyPath": .string(certificates + "/key.pem"), "ServerCertRemotePath": "", "ServerKeyRemotePath": "",
      "ClientCertPath": .string(certificates + "/cert.pem"),
      "ServerCertSANs": listFlagJSON(in: flags, named: "tls-san"),
      "StorePath": .string(folder),
    ]
  }

  private func listFlagJSON(in flags: MachineFlags, named name: String) -> JSON {
    .array(flags.allValues(name).map { .string($0) })
  }
}

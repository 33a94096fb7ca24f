import DockerCLI
import EngineTypes
import SimBase

/// Builds a machine's `config.json`, which `inspect` also prints.
///
/// Source: docker/machine v0.16.2 `libmachine/host/host.go`, `drivers/virtualbox/virtualbox.go` (`Driver`).
struct MachineDocument {
  let machine: Machine
  let store: MachineStore

  /// The flags that the machine was created with, over docker-machine's defaults.
  private var flags: MachineFlags {
    var flags = MachineFlags(CreateFlags.shared + Driver.of(machine).flags)
    for given in machine.flags.given {
      for value in given.value {
        flags.set(MachineFlag(.list, given.key, usage: ""), value)
      }
    }
    return flags
  }

  /// The complete configuration, with its fields in the order of the real docker-machine.
  var json: JSON {
    let flags = flags
    return [
      "ConfigVersion": 3, "Driver": .object(driver(flags)), "DriverName": .string(machine.driver),
      "HostOptions": [
        "Driver": "", "Memory": 0, "Disk": 0, "EngineOptions": engine(flags), "SwarmOptions": swarm(flags),
        "AuthOptions": authentication(flags),
      ],
      "Name": .string(machine.name),
    ]
  }

  private func driver(_ flags: MachineFlags) -> [JSON.Field] {
    func text(_ name: String) -> JSON { .string(flags.text(name)) }
    func int(_ name: String) -> JSON { .int(Int64(flags.int(name))) }
    func bool(_ name: String) -> JSON { .bool(flags.isOn(name)) }
    let isLocal = ["virtualbox", "hyperv", "swarmlab"].contains(machine.driver)
    let folder = store.folder(of: machine.name)
    let base: [JSON.Field] = [
      .init("IPAddress", .string(machine.isRunning ? machine.address : machine.reservedAddress)),
      .init("MachineName", .string(machine.name)),
      .init("SSHUser", .string(isLocal ? "docker" : "root")), .init("SSHPort", 22),
      .init("SSHKeyPath", .string(machine.driver == "none" ? "" : folder + "/id_rsa")),
      .init("StorePath", .string(store.root)), .init("SwarmMaster", bool("swarm-master")),
      .init("SwarmHost", text("swarm-host")), .init("SwarmDiscovery", text("swarm-discovery")),
    ]
    switch machine.driver {
    case "virtualbox":
      return base + [
        .init("VBoxManager", .object([])), .init("HostInterfaces", .object([])),
        .init("CPU", int("virtualbox-cpu-count")), .init("Memory", int("virtualbox-memory")),
        .init("DiskSize", int("virtualbox-disk-size")), .init("NatNicType", text("virtualbox-nat-nictype")),
        .init("Boot2DockerURL", text("virtualbox-boot2docker-url")),
        .init("Boot2DockerImportVM", text("virtualbox-import-boot2docker-vm")),
        .init("HostDNSResolver", bool("virtualbox-host-dns-resolver")),
        .init("HostOnlyCIDR", text("virtualbox-hostonly-cidr")),
        .init("HostOnlyNicType", text("virtualbox-hostonly-nictype")),
        .init("HostOnlyPromiscMode", text("virtualbox-hostonly-nicpromisc")),
        .init("UIType", text("virtualbox-ui-type")), .init("HostOnlyNoDHCP", bool("virtualbox-hostonly-no-dhcp")),
        .init("NoShare", bool("virtualbox-no-share")), .init("DNSProxy", .bool(!flags.isOn("virtualbox-no-dns-proxy"))),
        .init("NoVTXCheck", bool("virtualbox-no-vtx-check")), .init("ShareFolder", text("virtualbox-share-folder")),
      ]
    case "hyperv":
      return base + [
        .init("Boot2DockerURL", text("hyperv-boot2docker-url")), .init("VSwitch", text("hyperv-virtual-switch")),
        .init("DiskSize", int("hyperv-disk-size")), .init("MemSize", int("hyperv-memory")),
        .init("CPU", int("hyperv-cpu-count")), .init("MacAddr", text("hyperv-static-macaddress")),
        .init("VLanID", int("hyperv-vlan-id")),
        .init("DisableDynamicMemory", bool("hyperv-disable-dynamic-memory")),
      ]
    case "generic":
      return base + [.init("EnginePort", int("generic-engine-port")), .init("SSHKey", text("generic-ssh-key"))]
    case "none": return base + [.init("URL", .string(machine.url))]
    default: return base
    }
  }

  private func engine(_ flags: MachineFlags) -> JSON {
    [
      "ArbitraryFlags": texts(flags, "engine-opt"), "Dns": .null, "GraphDir": "", "Env": texts(flags, "engine-env"),
      "Ipv6": false, "InsecureRegistry": texts(flags, "engine-insecure-registry"),
      "Labels": texts(flags, "engine-label"), "LogLevel": "",
      "StorageDriver": .string(flags.text("engine-storage-driver")), "SelinuxEnabled": false, "TlsVerify": true,
      "RegistryMirror": texts(flags, "engine-registry-mirror"), "InstallURL": .string(flags.text("engine-install-url")),
    ]
  }

  private func swarm(_ flags: MachineFlags) -> JSON {
    func text(_ name: String) -> JSON { .string(flags.text("swarm-" + name)) }
    let isMaster = flags.isOn("swarm-master")
    return [
      "IsSwarm": .bool(flags.isOn("swarm") || isMaster), "Address": text("addr"), "Discovery": text("discovery"),
      "Agent": .bool(flags.isOn("swarm")), "Master": .bool(isMaster), "Host": text("host"), "Image": text("image"),
      "Strategy": text("strategy"), "Heartbeat": 0, "Overcommit": 0, "ArbitraryFlags": texts(flags, "swarm-opt"),
      "ArbitraryJoinFlags": texts(flags, "swarm-join-opt"), "Env": .null,
      "IsExperimental": .bool(flags.isOn("swarm-experimental")),
    ]
  }

  private func authentication(_ flags: MachineFlags) -> JSON {
    let certificates = store.certificates
    let folder = store.folder(of: machine.name)
    return [
      "CertDir": .string(certificates), "CaCertPath": .string(certificates + "/ca.pem"),
      "CaPrivateKeyPath": .string(certificates + "/ca-key.pem"), "CaCertRemotePath": "",
      "ServerCertPath": .string(folder + "/server.pem"), "ServerKeyPath": .string(folder + "/server-key.pem"),
      "ClientKeyPath": .string(certificates + "/key.pem"), "ServerCertRemotePath": "", "ServerKeyRemotePath": "",
      "ClientCertPath": .string(certificates + "/cert.pem"), "ServerCertSANs": texts(flags, "tls-san"),
      "StorePath": .string(folder),
    ]
  }

  private func texts(_ flags: MachineFlags, _ name: String) -> JSON { .array(flags.list(name).map { .string($0) }) }
}

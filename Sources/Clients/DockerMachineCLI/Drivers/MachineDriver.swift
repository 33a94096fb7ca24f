import DockerCLI

/// A docker-machine driver: its flags and the progress messages that it prints.
///
/// **Differs from Docker:** every driver creates a node of the lab. No cloud account or hypervisor is contacted; only
/// the flags are validated.
/// Source: docker/machine v0.16.2 `drivers/*`.
struct MachineDriver: Sendable {
  var name: String
  var flags: [MachineFlagDefinition]
  /// The name of the machine's operating system, as shown in docker-machine's provisioning messages.
  var system = "ubuntu(systemd)"
  /// The messages printed during the pre-create checks.
  var preCreateMessages: [String] = []
  /// The templates of the messages that are printed while a machine is created. See `fillPlaceholders`.
  var createMessages: [String] = []
  /// The messages printed while a machine starts.
  var startMessages: [String] = []
  /// The messages printed while a machine stops.
  var stopMessages: [String] = []
  /// The flags that the driver requires, in groups. Each group has an error message, which is reported if any flag of
  /// the group is missing.
  var requiredFlags: [(flags: [String], complaint: String)] = []
  /// A closure that returns the error message for an unsupported power operation, such as `start`. Nil if the driver
  /// supports power operations.
  var unsupportedMessage: (@Sendable (_ verb: String) -> String)?

  /// Whether the driver's machines boot from the boot2docker ISO image, which docker-machine caches.
  var hasImage: Bool { system == "boot2docker" }

  init(_ name: String, _ flags: String) {
    self.name = name
    self.flags = flags.split(separator: "\n").compactMap { MachineFlagDefinition(line: $0) }
  }

  /// Returns the named driver, or nil if there is none.
  static func named(_ name: String) -> MachineDriver? {
    all.first { $0.name == name }
  }

  /// Returns whether the value of a `docker-machine create` flag may be stored in the lab. The passwords and keys that
  /// cloud drivers take from flags or environment variables must not be stored.
  static func isFlagSafeToStore(_ flag: String) -> Bool {
    MachineCreateFlags.shared.contains { $0.name == flag }
      || ["virtualbox-", "hyperv-", "generic-"].contains { flag.hasPrefix($0) }
  }

  /// The driver of machines that the lab created itself, without docker-machine.
  static let lab = MachineDriver("swarmlab", "")

  /// Returns the driver of an existing machine.
  static func forMachine(_ machine: DockerMachine) -> MachineDriver { named(machine.driver) ?? lab }

  private static func makeDriver(
    name: String, flagTable flags: String, configure change: (inout MachineDriver) -> Void = { _ in }
  )
    -> MachineDriver
  {
    var driver = MachineDriver(name, flags)
    change(&driver)
    return driver
  }

  static let all: [MachineDriver] = [
    makeDriver(name: "virtualbox", flagTable: MachineDriverFlagDefinitions.virtualbox) {
      $0.system = "boot2docker"
      $0.startMessages = ["Check network to re-create if needed...", "Waiting for an IP..."]
      $0.createMessages = [copying, "Creating VirtualBox VM...", "Creating SSH key...", "Starting the VM..."]
    },
    makeDriver(name: "hyperv", flagTable: MachineDriverFlagDefinitions.hyperv) {
      $0.system = "boot2docker"
      $0.startMessages = ["Waiting for host to start..."]
      $0.stopMessages = ["Waiting for host to stop..."]
      $0.createMessages = [
        copying, "Creating SSH key...", "Creating VM...", "Using switch \"--hyperv-virtual-switch\"", "Creating VHD",
        "Starting VM...",
      ]
    },
    makeDriver(name: "generic", flagTable: MachineDriverFlagDefinitions.generic) {
      $0.requiredFlags = [(["generic-ip-address"], "generic driver requires the --generic-ip-address option")]
      $0.unsupportedMessage = { "generic driver does not support \($0)" }
    },
    makeDriver(name: "none", flagTable: MachineDriverFlagDefinitions.none) {
      $0.requiredFlags = [(["url"], "--url option is required when no driver is selected")]
      let past = ["start": "started", "stop": "stopped", "kill": "killed", "restart": "restarted"]
      $0.unsupportedMessage = { "hosts without a driver cannot be \(past[$0] ?? $0)" }
    },
    makeDriver(name: "amazonec2", flagTable: MachineDriverFlagDefinitions.amazonec2) {
      $0.createMessages = ["Launching instance..."]
    },
    makeDriver(name: "azure", flagTable: MachineDriverFlagDefinitions.azure) {
      $0.preCreateMessages = ["Completed machine pre-create checks."]
      $0.requiredFlags = [(["azure-subscription-id"], "azure driver requires the \"azure-subscription-id\" option.")]
    },
    makeDriver(name: "digitalocean", flagTable: MachineDriverFlagDefinitions.digitalocean) {
      $0.requiredFlags = [
        (["digitalocean-access-token"], "digitalocean driver requires the --digitalocean-access-token option")
      ]
      $0.createMessages = [
        "Creating SSH key...", "Creating Digital Ocean droplet...",
        "Waiting for IP address to be assigned to the Droplet...",
      ]
    },
    makeDriver(name: "exoscale", flagTable: MachineDriverFlagDefinitions.exoscale) {
      $0.requiredFlags = [
        (
          ["exoscale-api-key", "exoscale-api-secret-key"],
          "missing an API key (--exoscale-api-key) or API secret key (--exoscale-api-secret-key)"
        )
      ]
      $0.createMessages = [
        "Querying exoscale for the requested parameters...", "Generate an SSH keypair...", "Spawn exoscale host...",
      ]
    },
    makeDriver(name: "google", flagTable: MachineDriverFlagDefinitions.google) {
      $0.requiredFlags = [(["google-project"], "no Google Cloud Project name specified (--google-project)")]
      $0.preCreateMessages = ["Check that the project exists", "Check if the instance already exists"]
      $0.createMessages = ["Generating SSH Key", "Creating host..."]
    },
    makeDriver(name: "openstack", flagTable: MachineDriverFlagDefinitions.openstack),
    makeDriver(name: "rackspace", flagTable: MachineDriverFlagDefinitions.rackspace) {
      $0.requiredFlags = [("Region", "OS_REGION_NAME", "region"), ("Username", "OS_USERNAME", "username")].map {
        (
          ["rackspace-\($0.2)"],
          "\($0.0) must be specified either using the environment variable \($0.1) or the CLI option --rackspace-\($0.2)"
        )
      }
    },
    makeDriver(name: "softlayer", flagTable: MachineDriverFlagDefinitions.softlayer) {
      $0.createMessages = [
        "Creating SSH key...", "Waiting for host to become available", "Getting Host IP",
        "Waiting for host setup transactions to complete",
      ]
    },
    makeDriver(name: "vmwarefusion", flagTable: MachineDriverFlagDefinitions.vmwarefusion) {
      $0.system = "boot2docker"
      $0.startMessages = ["Starting NAME...", "Waiting for VM to come online..."]
      $0.createMessages = [copying, "Creating SSH key...", "Creating VM..."]
    },
    makeDriver(name: "vmwarevcloudair", flagTable: MachineDriverFlagDefinitions.vmwarevcloudair) {
      $0.requiredFlags = [
        (
          ["username", "password", "vdcid", "publicip"].map { "vmwarevcloudair-" + $0 },
          "Please specify vcloudair mandatory params using options: -vmwarevcloudair-username"
            + " -vmwarevcloudair-password -vmwarevcloudair-vdcid and -vmwarevcloudair-publicip"
        )
      ]
      $0.createMessages = [
        "Connecting to vCloud Air...", "Creating a new vApp: NAME...",
        "Waiting for the VM to power on and run the customization script...",
      ]
    },
    makeDriver(name: "vmwarevsphere", flagTable: MachineDriverFlagDefinitions.vmwarevsphere) {
      $0.system = "boot2docker"
      $0.startMessages = ["Waiting for VMware Tools to come online..."]
      $0.createMessages = [
        copying, "Generating SSH Keypair...", "Creating VM...", "Uploading Boot2docker ISO ...", "Reconfiguring VM",
      ]
    },
  ]

  private static let copying = "Copying ISO to FOLDER/boot2docker.iso..."

  /// Returns the driver's messages with a machine's name, paths and flag values filled in.
  func fillPlaceholders(
    in lines: [String], machineName name: String, flags: ParsedMachineFlags, store: MachineStorageDirectory
  )
    -> [String]
  {
    let image = store.root + "/cache/boot2docker.iso"
    let network = flags.stringValue("hyperv-virtual-switch")
    return lines.map {
      $0.replacing("NAME", with: name).replacing("ISO to FOLDER", with: "\(image) to \(store.machineFolder(of: name))")
        .replacing("--hyperv-virtual-switch", with: network.isEmpty ? "Primary Virtual Switch" : network)
    }
  }
}

/// The flag definitions of each driver, one flag per line.
enum MachineDriverFlagDefinitions {}

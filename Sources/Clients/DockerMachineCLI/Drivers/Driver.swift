import DockerCLI

/// A docker-machine driver: its flags and the progress messages that it prints.
///
/// **Differs from Docker:** every driver creates a node of the lab. No cloud account or hypervisor is contacted; only
/// the flags are validated.
/// Source: docker/machine v0.16.2 `drivers/*`.
struct Driver: Sendable {
  var name: String
  var flags: [MachineFlag]
  /// The operating system as provisioning names it.
  var system = "ubuntu(systemd)"
  /// The messages printed during the pre-create checks.
  var checks: [String] = []
  /// The messages printed while a machine is created. `lines(_:about:flags:store:)` fills in their placeholders.
  var making: [String] = []
  /// The messages printed while a machine starts.
  var starting: [String] = []
  /// The messages printed while a machine stops.
  var stopping: [String] = []
  /// The driver's required flags, each group with the error to report if one is missing.
  var needs: [(flags: [String], complaint: String)] = []
  /// Returns the error for a power operation such as `start`; nil if the driver supports these operations.
  var refusal: (@Sendable (_ verb: String) -> String)?

  /// Whether the machine boots from the boot2docker image that docker-machine caches.
  var hasImage: Bool { system == "boot2docker" }

  init(_ name: String, _ flags: String) {
    self.name = name
    self.flags = flags.split(separator: "\n").compactMap { MachineFlag(line: $0) }
  }

  /// Returns the named driver, or nil if there is none.
  static func named(_ name: String) -> Driver? {
    all.first { $0.name == name }
  }

  /// Returns whether the value of a `create` flag may be stored in the lab. Cloud drivers receive passwords and keys,
  /// also from the environment, and those must not be stored.
  static func isHarmless(_ flag: String) -> Bool {
    CreateFlags.shared.contains { $0.name == flag }
      || ["virtualbox-", "hyperv-", "generic-"].contains { flag.hasPrefix($0) }
  }

  /// The driver of machines that the lab created itself, without docker-machine.
  static let lab = Driver("swarmlab", "")

  /// Returns the driver of an existing machine.
  static func of(_ machine: Machine) -> Driver { named(machine.driver) ?? lab }

  private static func made(_ name: String, _ flags: String, _ change: (inout Driver) -> Void = { _ in }) -> Driver {
    var driver = Driver(name, flags)
    change(&driver)
    return driver
  }

  static let all: [Driver] = [
    made("virtualbox", DriverFlags.virtualbox) {
      $0.system = "boot2docker"
      $0.starting = ["Check network to re-create if needed...", "Waiting for an IP..."]
      $0.making = [copying, "Creating VirtualBox VM...", "Creating SSH key...", "Starting the VM..."]
    },
    made("hyperv", DriverFlags.hyperv) {
      $0.system = "boot2docker"
      $0.starting = ["Waiting for host to start..."]
      $0.stopping = ["Waiting for host to stop..."]
      $0.making = [
        copying, "Creating SSH key...", "Creating VM...", "Using switch \"--hyperv-virtual-switch\"", "Creating VHD",
        "Starting VM...",
      ]
    },
    made("generic", DriverFlags.generic) {
      $0.needs = [(["generic-ip-address"], "generic driver requires the --generic-ip-address option")]
      $0.refusal = { "generic driver does not support \($0)" }
    },
    made("none", DriverFlags.none) {
      $0.needs = [(["url"], "--url option is required when no driver is selected")]
      let past = ["start": "started", "stop": "stopped", "kill": "killed", "restart": "restarted"]
      $0.refusal = { "hosts without a driver cannot be \(past[$0] ?? $0)" }
    },
    made("amazonec2", DriverFlags.amazonec2) { $0.making = ["Launching instance..."] },
    made("azure", DriverFlags.azure) {
      $0.checks = ["Completed machine pre-create checks."]
      $0.needs = [(["azure-subscription-id"], "azure driver requires the \"azure-subscription-id\" option.")]
    },
    made("digitalocean", DriverFlags.digitalocean) {
      $0.needs = [
        (["digitalocean-access-token"], "digitalocean driver requires the --digitalocean-access-token option")
      ]
      $0.making = [
        "Creating SSH key...", "Creating Digital Ocean droplet...",
        "Waiting for IP address to be assigned to the Droplet...",
      ]
    },
    made("exoscale", DriverFlags.exoscale) {
      $0.needs = [
        (
          ["exoscale-api-key", "exoscale-api-secret-key"],
          "missing an API key (--exoscale-api-key) or API secret key (--exoscale-api-secret-key)"
        )
      ]
      $0.making = [
        "Querying exoscale for the requested parameters...", "Generate an SSH keypair...", "Spawn exoscale host...",
      ]
    },
    made("google", DriverFlags.google) {
      $0.needs = [(["google-project"], "no Google Cloud Project name specified (--google-project)")]
      $0.checks = ["Check that the project exists", "Check if the instance already exists"]
      $0.making = ["Generating SSH Key", "Creating host..."]
    },
    made("openstack", DriverFlags.openstack),
    made("rackspace", DriverFlags.rackspace) {
      $0.needs = [("Region", "OS_REGION_NAME", "region"), ("Username", "OS_USERNAME", "username")].map {
        (
          ["rackspace-\($0.2)"],
          "\($0.0) must be specified either using the environment variable \($0.1) or the CLI option --rackspace-\($0.2)"
        )
      }
    },
    made("softlayer", DriverFlags.softlayer) {
      $0.making = [
        "Creating SSH key...", "Waiting for host to become available", "Getting Host IP",
        "Waiting for host setup transactions to complete",
      ]
    },
    made("vmwarefusion", DriverFlags.vmwarefusion) {
      $0.system = "boot2docker"
      $0.starting = ["Starting NAME...", "Waiting for VM to come online..."]
      $0.making = [copying, "Creating SSH key...", "Creating VM..."]
    },
    made("vmwarevcloudair", DriverFlags.vmwarevcloudair) {
      $0.needs = [
        (
          ["username", "password", "vdcid", "publicip"].map { "vmwarevcloudair-" + $0 },
          "Please specify vcloudair mandatory params using options: -vmwarevcloudair-username"
            + " -vmwarevcloudair-password -vmwarevcloudair-vdcid and -vmwarevcloudair-publicip"
        )
      ]
      $0.making = [
        "Connecting to vCloud Air...", "Creating a new vApp: NAME...",
        "Waiting for the VM to power on and run the customization script...",
      ]
    },
    made("vmwarevsphere", DriverFlags.vmwarevsphere) {
      $0.system = "boot2docker"
      $0.starting = ["Waiting for VMware Tools to come online..."]
      $0.making = [
        copying, "Generating SSH Keypair...", "Creating VM...", "Uploading Boot2docker ISO ...", "Reconfiguring VM",
      ]
    },
  ]

  private static let copying = "Copying ISO to FOLDER/boot2docker.iso..."

  /// Returns the driver's messages with a machine's name, paths and flag values filled in.
  func lines(_ lines: [String], about name: String, flags: MachineFlags, store: MachineStore) -> [String] {
    let image = store.root + "/cache/boot2docker.iso"
    let network = flags.text("hyperv-virtual-switch")
    return lines.map {
      $0.replacing("NAME", with: name).replacing("ISO to FOLDER", with: "\(image) to \(store.folder(of: name))")
        .replacing("--hyperv-virtual-switch", with: network.isEmpty ? "Primary Virtual Switch" : network)
    }
  }
}

/// The flag definitions of each driver, one flag per line.
enum DriverFlags {}

import DockerCLI

/// A driver of docker-machine: its flags, and what it says while it makes a machine.
///
/// **Differs from Docker:** all of them make the same thing, a node of the lab. Accounts and hypervisors are not asked;
/// only what can be seen from the flags is checked.
/// Source: docker/machine v0.16.2 `drivers/*`.
struct Driver: Sendable {
  var name: String
  var flags: [MachineFlag]
  /// The operating system as provisioning names it.
  var system = "ubuntu(systemd)"
  /// What it says before the machine is created.
  var checks: [String] = []
  /// What it says while it creates the machine. `ISO`, `NAME` and `--flag` stand for what they say.
  var making: [String] = []
  /// What it says while a machine comes up.
  var starting: [String] = []
  /// What it says while a machine goes down.
  var stopping: [String] = []
  /// Flags that it cannot do without, and its complaint.
  var needs: [(flags: [String], complaint: String)] = []
  /// Why it does not start, stop or kill machines: a sentence without its verb.
  var refusal: (@Sendable (_ verb: String) -> String)?

  /// Whether the machine's files come from an image that docker-machine keeps.
  var hasImage: Bool { system == "boot2docker" }

  init(_ name: String, _ flags: String) {
    self.name = name
    self.flags = flags.split(separator: "\n").compactMap { MachineFlag(line: $0) }
  }

  /// The driver of this name; nil where there is none.
  static func named(_ name: String) -> Driver? {
    all.first { $0.name == name }
  }

  /// Whether a lab may keep what a flag of `create` says. Drivers for clouds are told passwords and keys, from the
  /// environment too: those are for nobody here.
  static func isHarmless(_ flag: String) -> Bool {
    CreateFlags.shared.contains { $0.name == flag }
      || ["virtualbox-", "hyperv-", "generic-"].contains { flag.hasPrefix($0) }
  }

  /// What a machine that the lab had before is driven by.
  static let lab = Driver("swarmlab", "")

  /// The driver of a machine that is there.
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

  /// Lines of the driver about one machine, with its names and flags put in.
  func lines(_ lines: [String], about name: String, flags: MachineFlags, store: MachineStore) -> [String] {
    let image = store.root + "/cache/boot2docker.iso"
    let network = flags.text("hyperv-virtual-switch")
    return lines.map {
      $0.replacing("NAME", with: name).replacing("ISO to FOLDER", with: "\(image) to \(store.folder(of: name))")
        .replacing("--hyperv-virtual-switch", with: network.isEmpty ? "Primary Virtual Switch" : network)
    }
  }
}

/// The flags of each driver, a line each.
enum DriverFlags {}

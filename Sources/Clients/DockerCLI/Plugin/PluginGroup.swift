import Archives
import EngineTypes
import SimBase

extension DockerCommandTree {
  static let plugin = CLICommand.group(
    name: "plugin", summary: "Manage plugins",
    subcommands: [
      PluginCommands.create, PluginCommands.disable, PluginCommands.enable, PluginCommands.inspect,
      PluginCommands.install, PluginCommands.list, PluginCommands.push, PluginCommands.remove, PluginCommands.set,
      PluginCommands.upgrade,
    ])
}

/// `docker plugin`: manages engine plugins.
///
/// **Differs from Docker:** `install` and `upgrade` grant a plugin's permissions without prompting.
/// Source: docker/cli `cli/command/plugin`.
enum PluginCommands {
  private static let unverified = CLIOption(
    "disable-content-trust", nil, .bool, default: "true", "Skip image verification")
  private static let grant = CLIOption(
    "grant-all-permissions", nil, .bool, "Grant all permissions necessary to run the plugin")

  static let list = CLICommand(
    use: "ls [OPTIONS]", short: "List plugins", aliases: ["docker plugin ls", "docker plugin list"],
    otherNames: ["list"],
    options: [
      CLIOption("quiet", "q", .bool, "Only display plugin IDs"),
      CLIOption("no-trunc", nil, .bool, "Don't truncate output"), SharedCLIFlags.tableFormat,
      CLIOption("filter", "f", .filter, "Provide filter values (e.g. \"enabled=true\")"),
    ], run: runList)

  static let inspect = CLICommand(
    use: "inspect [OPTIONS] PLUGIN [PLUGIN...]", short: "Display detailed information on one or more plugins",
    arity: .atLeast(1), options: [InspectOutputPrinter.formatOption],
    run: { (call: CommandInvocation) throws(CLIError) in
      try InspectOutputPrinter.printObjects(call.arguments, format: call.flags.stringValue("format"), in: call.session)
      {
        (name: String) throws(CLIError) in
        try InspectOutputPrinter.InspectedObject(
          ordered: call.session.daemonClient().getRaw("/plugins/\(pathEscaped(name))/json"), named: "types.Plugin")
      }
    })

  static let enable = CLICommand(
    use: "enable [OPTIONS] PLUGIN", short: "Enable a plugin", arity: .exactly(1),
    options: [CLIOption("timeout", nil, .int, default: "30", "HTTP client timeout (in seconds)")],
    run: { (call: CommandInvocation) throws(CLIError) in
      try postPluginAction(call, action: "enable", query: ["timeout": String(call.flags.intValue("timeout"))])
    })

  static let disable = CLICommand(
    use: "disable [OPTIONS] PLUGIN", short: "Disable a plugin", arity: .exactly(1),
    options: [CLIOption("force", "f", .bool, "Force the disable of an active plugin")],
    run: { (call: CommandInvocation) throws(CLIError) in
      try postPluginAction(call, action: "disable", query: call.flags.boolValue("force") ? ["force": "1"] : [:])
    })

  static let remove = CLICommand(
    use: "rm [OPTIONS] PLUGIN [PLUGIN...]", short: "Remove one or more plugins",
    aliases: ["docker plugin rm", "docker plugin remove"], otherNames: ["remove"], arity: .atLeast(1),
    options: [CLIOption("force", "f", .bool, "Force the removal of an active plugin")],
    run: { (call: CommandInvocation) throws(CLIError) in
      try call.forEachArgument { (name: String) throws(CLIError) in
        try call.session.daemonClient().delete(
          "/plugins/\(pathEscaped(name))", query: call.flags.boolValue("force") ? ["force": "1"] : [:])
        call.session.print(name)
      }
    })

  static let set = CLICommand(
    use: "set PLUGIN KEY=VALUE [KEY=VALUE...]", short: "Change settings for a plugin", arity: .atLeast(2),
    run: { (call: CommandInvocation) throws(CLIError) in
      let settings = JSON.array(call.arguments.dropFirst().map { .string($0) })
      try call.session.daemonClient().post("/plugins/\(pathEscaped(call.arguments[0]))/set", body: settings)
    })

  static let create = CLICommand(
    use: "create [OPTIONS] PLUGIN PLUGIN-DATA-DIR",
    short: "Create a plugin from a rootfs and configuration. Plugin data directory must contain config.json and rootfs"
      + " directory.",
    arity: .exactly(2), options: [CLIOption("compress", nil, .bool, "Compress the context using gzip")], run: runCreate)

  static let push = CLICommand(
    use: "push [OPTIONS] PLUGIN[:TAG]", short: "Push a plugin to a registry", arity: .exactly(1),
    options: [CLIOption("disable-content-trust", nil, .bool, default: "true", "Skip image signing")],
    run: { (call: CommandInvocation) throws(CLIError) in
      let name = try parsePluginReference(call.arguments[0])
      try postWithProgress(
        path: "/plugins/\(pathEscaped(name.familiar))/push", query: [:], plugin: name, invocation: call)
    })

  static let install = CLICommand(
    use: "install [OPTIONS] PLUGIN [KEY=VALUE...]", short: "Install a plugin", arity: .atLeast(1),
    options: [
      CLIOption("alias", nil, "Local name for plugin"),
      CLIOption("disable", nil, .bool, "Do not enable the plugin on install"), unverified, grant,
    ],
    run: { (call: CommandInvocation) throws(CLIError) in
      let remote = try parsePluginReference(call.arguments[0])
      let name = call.flags.isSet("alias") ? call.flags.stringValue("alias") : remote.familiar
      try postWithProgress(
        path: "/plugins/pull", query: ["remote": remote.familiar, "name": name], plugin: remote, invocation: call)
      if !call.flags.boolValue("disable") {
        try call.session.daemonClient().post("/plugins/\(pathEscaped(name))/enable", query: ["timeout": "0"])
      }
      call.session.print("Installed plugin \(call.arguments[0])")
    })

  static let upgrade = CLICommand(
    use: "upgrade [OPTIONS] PLUGIN [REMOTE]", short: "Upgrade an existing plugin", arity: .between(1, 2),
    options: [
      unverified, grant,
      CLIOption(
        "skip-remote-check", nil, .bool, "Do not check if specified remote plugin matches existing plugin image"),
    ],
    run: { (call: CommandInvocation) throws(CLIError) in
      let name = call.arguments[0]
      let plugin = try call.session.daemonClient().get("/plugins/\(pathEscaped(name))/json")
      if plugin["Enabled"].bool == true { throw CLIError("the plugin must be disabled before upgrading") }
      let remote = try parsePluginReference(
        call.arguments.count > 1 ? call.arguments[1] : plugin["PluginReference"].string ?? "")
      try postWithProgress(
        path: "/plugins/\(pathEscaped(name))/upgrade", query: ["remote": remote.familiar], plugin: remote,
        invocation: call)
    })

  private static let listing = ListCommandFormatter(
    headers: [
      ("ID", "ID"), ("Name", "NAME"), ("Description", "DESCRIPTION"), ("Enabled", "ENABLED"),
      ("PluginReference", "PLUGIN REFERENCE"),
    ],
    table: "{{.ID}}\t{{.Name}}\t{{.Description}}\t{{.Enabled}}",
    raw: "plugin_id: {{.ID}}\nname: {{.Name}}\ndescription: {{.Description}}\nenabled: {{.Enabled}}\n",
    rawQuiet: "plugin_id: {{.ID}}")

  private static func runList(_ call: CommandInvocation) throws(CLIError) {
    let plugins = try call.session.daemonClient().get("/plugins", query: call.flags.filters().query).array ?? []
    let isTruncated = !call.flags.boolValue("no-trunc")
    let rows = plugins.sorted(naturallyBy: { $0["Name"].string ?? "" }).map { plugin in
      let id = plugin["Id"].string ?? ""
      let text = (plugin["Config"]["Description"].string ?? "").replacing("\n", with: "").replacing("\r", with: "")
      return TableRow(
        "plugin.pluginContext",
        [
          ("ID", .string(isTruncated ? truncatedID(id) : id)), ("Name", .string(plugin["Name"].string ?? "")),
          ("Description", .string(isTruncated ? truncateWithEllipsis(text, toColumns: 45) : text)),
          ("Enabled", .bool(plugin["Enabled"].bool == true)),
          ("PluginReference", .string(plugin["PluginReference"].string ?? "")),
        ])
    }
    let format = call.listOutputFormat(configKey: "pluginsFormat")
    call.session.write(try listing.formatRows(rows, format: format, quiet: call.flags.boolValue("quiet")))
  }

  private static func runCreate(_ call: CommandInvocation) throws(CLIError) {
    let host = call.session.host
    let folder = cleanPath(host.absolutePath(call.arguments[1]))
    _ = try parsePluginReference(call.arguments[0])
    for name in ["", "/config.json", "/rootfs"] where !host.fileExists(folder + name) {
      throw CLIError("stat \(folder)\(name): no such file or directory")
    }
    var archive = TarArchive()
    for name in host.listDirectory(folder) { try archive.addLocalPath(folder + "/" + name, as: name, from: host) }
    try call.session.daemonClient().send(
      method: "POST", path: "/plugins/create", query: ["name": call.arguments[0]], bytes: archive.bytes,
      headers: [HTTPHeader("Content-Type", "application/x-tar")])
    call.session.print(call.arguments[0])
  }

  private static func postPluginAction(_ invocation: CommandInvocation, action verb: String, query: URLQueryParameters)
    throws(CLIError)
  {
    try invocation.session.daemonClient().post("/plugins/\(pathEscaped(invocation.arguments[0]))/\(verb)", query: query)
    invocation.session.print(invocation.arguments[0])
  }

  private static func parsePluginReference(_ text: String) throws(CLIError) -> ImageReference {
    try ImageReference(argument: text).withDefaultTag
  }

  private static func postWithProgress(
    path: String, query: URLQueryParameters, plugin reference: ImageReference, invocation: CommandInvocation
  ) throws(CLIError) {
    let login = HTTPHeader(
      "X-Registry-Auth", RegistryCredentialLookup(session: invocation.session).authHeader(for: reference.name))
    let answer = try invocation.session.daemonClient().openStream(
      method: "POST", path: path, query: query, headers: [login])
    var printer = ProgressPrinter(session: invocation.session)
    try printer.printJSONProgressStream(answer)
  }
}

import EngineTypes

/// `docker volume update`: changes whether tasks may use a cluster volume.
///
/// Source: docker/cli `cli/command/volume/update.go`.
enum VolumeUpdateCommand {
  static let command = CLICommand(
    use: "update [OPTIONS] [VOLUME]", short: "Update a volume (cluster volumes only)", arity: .exactly(1),
    options: [
      CLIOption(
        "availability", nil, default: "active", "Cluster Volume availability (\"active\", \"pause\", \"drain\")"
      ).requiringRole(.manager)
    ],
    need: .manager,
    run: { (call: CommandInvocation) throws(CLIError) in
      let name = call.arguments[0]
      let volume = try call.session.daemonClient().get("/volumes/\(pathEscaped(name))")["ClusterVolume"]
      if volume.isNull { throw CLIError("can only update cluster volumes") }
      var spec = volume["Spec"].fields ?? []
      if call.flags.isSet("availability") {
        spec.removeAll { $0.key == "Availability" }
        spec.append(.init("Availability", .string(call.flags.stringValue("availability"))))
      }
      let id = pathEscaped(volume["ID"].string ?? "")
      let version = String(volume["Version"]["Index"].int ?? 0)
      try call.session.daemonClient().send(
        method: "PUT", path: "/volumes/\(id)", query: ["version": version], body: ["Spec": .object(spec)])
    })
}

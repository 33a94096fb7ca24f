import EngineTypes
import SimBase

/// `docker events`: streams the engine's events.
///
/// Source: docker/cli `cli/command/system/events.go`.
enum SystemEventsCommand {
  static let command = CLICommand(
    use: "events [OPTIONS]", short: "Get real time events from the server",
    aliases: ["docker system events", "docker events"],
    options: [
      CLIOption("since", nil, "Show all events created since timestamp"),
      CLIOption("until", nil, "Stream events until this timestamp"), SharedCLIFlags.filter,
      CLIOption("format", nil, InspectOutputPrinter.formatOption.usage),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    var query = call.flags.filters().query
    for name in ["since", "until"] {
      guard let text = call.flags.valueIfGiven(name), !text.isEmpty else { continue }
      guard let date = try? parseTimeFlag(text, now: call.session.now, flagName: name) else {
        throw CLIError("failed to parse value as time or duration: \(text.goQuoted)")
      }
      query[name] = date
    }
    let format = call.flags.stringValue("format")
    var template: Template?
    let hasLegacyFields = !call.session.release.newestAPI.isAtLeast(minor: 52)
    let fields = engineStructs["events.Message"].fields.filter {
      hasLegacyFields || !["status", "id", "from"].contains($0.key)
    }
    let type = GoType.structure(GoStruct(name: "events.Message", fields: fields))
    if !format.isEmpty {
      do throws(TemplateError) {
        let parsed = try Template(format == "json" ? "{{json .}}" : format)
        _ = try parsed.execute(on: .pointer(type, type.zero))
        template = parsed
      } catch {
        throw CLIError("Error parsing format: \(error.message)", status: 64)
      }
    }
    let stream = try call.session.daemonClient().openStream(method: "GET", path: "/events", query: query)
    defer { stream.close() }
    var pending: [UInt8] = []
    while !call.session.host.isInterrupted, let more = stream.read() {
      pending += more
      while let end = pending.firstIndex(of: UInt8(ascii: "\n")) {
        let line = Array(pending[..<end])
        pending.removeSubrange(...end)
        if let event = try? JSON.parse(line) { call.session.print(try formatEvent(event, template: template)) }
      }
    }
  }

  private static func formatEvent(_ event: JSON, template: Template?) throws(CLIError) -> String {
    if let template {
      do throws(TemplateError) {
        return try template.execute(on: GoValue(event, as: "events.Message"))
      } catch {
        throw CLIError(error.message)
      }
    }
    let nanoseconds = event["timeNano"].int ?? (event["time"].int ?? 0) * 1_000_000_000
    let actor = event["Actor"]
    let attributes = parseLabelMap(actor["Attributes"]).map { "\($0.key)=\($0.value)" }
    let date = Timestamp(unixNanoseconds: nanoseconds).rfc3339Nano
    let columns = [date, event["Type"].string ?? "", event["Action"].string ?? "", actor["ID"].string ?? ""]
    return columns.joined(separator: " ") + (attributes.isEmpty ? "" : " (\(attributes.joined(separator: ", ")))")
  }
}

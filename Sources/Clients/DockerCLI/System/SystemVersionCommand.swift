import EngineTypes
import SimBase

/// `docker version`: prints the client's and the server's versions.
///
/// Source: docker/cli `cli/command/system/version.go`.
enum SystemVersionCommand {
  static let command = CLICommand(
    use: "version [OPTIONS]", short: "Show the Docker version information",
    options: [InspectOutputPrinter.formatOption], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    var server: JSON?
    var failure: CLIError?
    do throws(CLIError) { server = try engine.get("/version") } catch { failure = error }
    let architecture: String = server?["Arch"].string ?? MachineArchitecture.default.rawValue
    let format = call.flags.stringValue("format")
    if format.isEmpty {
      call.session.write(
        TabWriter(minimum: 20, padding: 1).alignTabSeparatedColumns(
          formatClientSection(call.session, architecture: architecture)))
      if let server {
        call.session.write(TabWriter(minimum: 20, padding: 1).alignTabSeparatedColumns(formatServerSection(server)))
      }
    } else {
      let document = JSON.object([
        .init("Client", clientVersionJSON(call.session, architecture: architecture)),
        .init("Server", server.map(formatBuildTimesOfComponents) ?? .null),
      ])
      do throws(CLIError) {
        call.session.write(
          try renderVersion(
            format: format,
            templateValue: InspectJSONToGoValueConverter.makeGoValue(document, fieldName: "system.versionInfo"),
            json: document))
      } catch {
        call.session.print("")
        throw error
      }
    }
    if let failure { throw failure }
  }

  private static func renderVersion(format: String, templateValue value: GoValue, json document: JSON) throws(CLIError)
    -> String
  {
    if format == "json" { return document.text + "\n" }
    let template: Template
    do throws(TemplateError) { template = try Template(format, name: "version") } catch {
      throw CLIError("template parsing error: \(error.message)", status: 64)
    }
    do throws(TemplateError) { return try template.execute(on: value) + "\n" } catch { throw CLIError(error.message) }
  }

  private static func clientVersionJSON(_ session: CLISession, architecture: String) -> JSON {
    let release = session.release
    return [
      "Version": .string(release.number), "ApiVersion": .string(session.daemonClient().version),
      "DefaultAPIVersion": .string(release.newestAPI.description), "GitCommit": .string(release.cliCommit),
      "GoVersion": .string(release.goVersion),
      "Os": "linux", "Arch": .string(architecture), "BuildTime": .string(release.cliBuildTime),
      "Context": .string(session.contextName),
    ]
  }

  private static func formatClientSection(_ session: CLISession, architecture: String) -> String {
    let version = session.daemonClient().version
    let release = session.release
    let note = version == release.newestAPI.description ? "" : " (downgraded from \(release.newestAPI))"
    return
      "Client:\n Version:\t\(release.number)\n API version:\t\(version)\(note)\n Go version:\t\(release.goVersion)\n"
      + " Git commit:\t\(release.cliCommit)\n Built:\t\(release.cliBuildTime)\n"
      + " OS/Arch:\tlinux/\(architecture)\n Context:\t\(session.contextName)\n"
  }

  private static func formatServerSection(_ server: JSON) -> String {
    let platform = server["Platform"]["Name"].string ?? ""
    var out = "\nServer:\(platform.isEmpty ? "" : " " + platform)\n"
    for component in server["Components"].array ?? [] {
      let details = component["Details"]
      out += " \(component["Name"].string ?? ""):\n  Version:\t\(component["Version"].string ?? "")\n"
      func appendLine(title: String, value: String) { out += "  \(title):\t\(value)\n" }
      guard component["Name"].string == "Engine" else {
        for detail in details.fields ?? [] { appendLine(title: detail.key, value: detail.value.string ?? "") }
        continue
      }
      func detailValue(_ key: String) -> String { details[key].string ?? "" }
      appendLine(
        title: "API version", value: "\(detailValue("ApiVersion")) (minimum version \(detailValue("MinAPIVersion")))")
      appendLine(title: "Go version", value: detailValue("GoVersion"))
      appendLine(title: "Git commit", value: detailValue("GitCommit"))
      appendLine(title: "Built", value: formatBuildDate(detailValue("BuildTime")))
      appendLine(title: "OS/Arch", value: "\(detailValue("Os"))/\(detailValue("Arch"))")
      appendLine(title: "Experimental", value: detailValue("Experimental"))
    }
    return out
  }

  /// Returns the engine's version response with the `BuildTime` of each component formatted for display. The top-level
  /// `BuildTime` field is left unchanged.
  private static func formatBuildTimesOfComponents(_ server: JSON) -> JSON {
    func transformField(of json: JSON, key: String, using body: (JSON) -> JSON) -> JSON {
      .object((json.fields ?? []).map { $0.key == key ? .init(key, body($0.value)) : $0 })
    }
    return transformField(of: server, key: "Components") { components in
      .array(
        (components.array ?? []).map { component in
          transformField(of: component, key: "Details") { details in
            transformField(of: details, key: "BuildTime") { .string(formatBuildDate($0.string ?? "")) }
          }
        })
    }
  }

  /// Formats `2025-09-15T11:02:57.000000000+00:00` as `Mon Sep 15 11:02:57 2025`.
  static func formatBuildDate(_ text: String) -> String {
    guard let date = Timestamp(rfc3339: text) else { return text }
    let c = date.calendar
    let days = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"]
    let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
    let weekday = days[Int((date.unixNanoseconds / 86_400_000_000_000) % 7)]
    let day = c.day < 10 ? " \(c.day)" : String(c.day)
    return "\(weekday) \(months[c.month - 1]) \(day) \(date.dateAndTime(separator: " ").suffix(8)) \(c.year)"
  }
}

import EngineTypes

/// Flags that many commands share.
package enum SharedCLIFlags {
  package static let tableFormat = CLIOption(
    "format", nil,
    """
    Format output using a custom template:
    'table':            Print output in table format with column headers (default)
    'table TEMPLATE':   Print output in table format using the given Go template
    'json':             Print in JSON format
    'TEMPLATE':         Print output using the given Go template.
    Refer to https://docs.docker.com/go/formatting/ for more information about formatting output with templates
    """)
  package static let taskFormat = CLIOption("format", nil, "Pretty-print tasks using a Go template")
  package static let filter = CLIOption("filter", "f", .filter, "Filter output based on conditions provided")
  package static let quietIDs = CLIOption("quiet", "q", .bool, "Only display IDs")
  package static let pretty = CLIOption("pretty", nil, .bool, "Print the information in a human friendly format")
  package static let detach = CLIOption(
    "detach", "d", .bool, "Exit immediately instead of waiting for the service to converge")
  package static let quietProgress = CLIOption("quiet", "q", .bool, "Suppress progress output")
  package static let force = CLIOption("force", "f", .bool, "Do not prompt for confirmation")
}

extension CommandInvocation {
  /// Returns the output format of a list command: the value of `--format`, if given. If neither `--format` nor
  /// `--quiet` is given, the format is read from `config.json` under the key `configKey`.
  package func listOutputFormat(configKey setting: String) -> String {
    let given = flags.stringValue("format")
    if !given.isEmpty || flags.boolValue("quiet") { return given }
    return session.settings[setting].string ?? ""
  }
}

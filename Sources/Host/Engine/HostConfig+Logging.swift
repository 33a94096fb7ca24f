import EngineTypes
import SimBase

/// Defaults and validation for a container's log driver and its options.
///
/// Source: moby/moby `daemon/logger/factory.go` (`ValidateLogOpts`), and each driver's `ValidateLogOpt` and `New`.
extension HostConfig {
  /// The options that every log driver accepts.
  private static let commonLogOptions: String = """
    cache-compress cache-disabled cache-max-file cache-max-size env env-regex labels labels-regex max-buffer-size mode tag
    """
  /// The log options that each log driver accepts in addition to the common ones. An option name that ends in a dash
  /// matches any option with that prefix.
  private static let ownLogOptions: SortedMap<String, String> = [
    "awslogs": "awslogs-", "gcplogs": "gcp-", "journald": "", "json-file": "compress max-file max-size",
    "local": "compress max-file max-size",
    "fluentd": """
    fluentd-address fluentd-async fluentd-async-reconnect-interval fluentd-buffer-limit fluentd-max-retries
    fluentd-read-timeout fluentd-request-ack fluentd-retry-wait fluentd-sub-second-precision fluentd-write-timeout
    """,
    "gelf": "gelf-address gelf-compression-level gelf-compression-type gelf-tcp-", "splunk": "splunk-",
    "syslog": "syslog-address syslog-facility syslog-format syslog-tls-",
  ]

  /// Returns this config with the daemon's default log driver and options applied where it specifies none.
  func withLogDefaults(of daemon: DaemonFlags) -> HostConfig {
    var host = self
    if logDriver.isEmpty { host.logDriver = daemon.logDriver }
    if host.logDriver != daemon.logDriver { return host }
    for (name, value) in daemon.logOptions where !logOptions.contains(name) { host.logOptions[name] = value }
    return host
  }

  /// The error for an unknown log driver or log option, if any.
  var logConfigError: EngineError.ConfigError? {
    if logDriver == "none" { return nil }
    guard let own = Self.ownLogOptions[logDriver] else { return .logDriver(logDriver) }
    if logOptions.isEmpty { return nil }
    let known = "\(Self.commonLogOptions) \(own)".split(whereSeparator: \.isWhitespace)
    return logOptions.keys.first { name in !known.contains { $0.hasSuffix("-") ? name.hasPrefix($0) : name == $0 } }
      .map { .unknownLogOption($0, driver: logDriver) }
  }

  /// The error message that the log driver reports at startup if an option has an invalid value; nil if all values are
  /// valid.
  var logStartError: String? {
    if logDriver == "gelf", !logOptions.contains("gelf-address") { return "gelf-address is a required parameter" }
    guard !logOptions.isEmpty, ["json-file", "local"].contains(logDriver) else { return nil }
    if let size = logOptions["max-size"], size != "-1" {
      let digits = size.prefix { $0.isNumber || $0 == "." }
      let suffix = size.dropFirst(digits.count).trimmed().lowercased()
      guard let number = Double(digits) else { return "invalid size: '\(size)'" }
      if !["", "b"].contains(suffix),
        !"kmgtp".includes(String(suffix.prefix(1))) || !["", "b", "ib"].contains(suffix.dropFirst())
      {
        return "invalid suffix: '\(suffix)'"
      }
      if number == 0, logDriver == "json-file" { return "max-size must be a positive number" }
    }
    let files = logOptions["max-file"] ?? "1"
    guard let count = Int(files) else { return "strconv.Atoi: parsing \(files.goQuoted): invalid syntax" }
    if logDriver == "local" { return nil }
    if count < 1 { return "max-file cannot be less than 1" }
    let cannotCompress = logOptions["compress"] == "true" && (count < 2 || !logOptions.contains("max-size"))
    return cannotCompress ? "compress cannot be true when max-file is less than 2 or max-size is not set" : nil
  }
}

import ServiceReading
import SimBase

/// Decides what a capture keeps of the options of log, volume and network drivers, and of kernel parameters.
enum DriverOptionAllowList {
  private static let plainOptions: Set<String> = [
    "type", "device", "size", "mode", "max-size", "max-file", "max-buffer-size", "compress", "fluentd-async",
    "splunk-verify-connection", "awslogs-region", "encrypted", "parent", "com.docker.network.driver.mtu",
    "com.docker.network.driver.overlay.vxlanid_list",
  ]
  /// The log servers that an engine must reach before it starts a container.
  private static let serverOptions: Set<String> = ["fluentd-address", "syslog-address", "gelf-address", "splunk-url"]
  private static let mountOptions: Set<Substring> = [
    "addr", "bind", "rbind", "ro", "rw", "soft", "hard", "nolock", "noatime", "sync", "async", "vers", "nfsvers",
    "port",
    "proto", "rsize", "wsize", "timeo", "retrans", "size", "uid", "gid",
  ]
  private static let kernelSections: [String] = ["net.", "kernel.", "fs."]

  static func keptPart(ofOption key: String, value: String) -> String {
    if key == "o" { return keptPart(ofMountOptions: value) }
    if kernelSections.contains(where: key.hasPrefix), value.allSatisfy({ $0.isNumber || $0 == " " }) { return value }
    if serverOptions.contains(key), value.replacing("://", with: "").isAlphanumeric(allowing: ".:_-") { return value }
    return plainOptions.contains(key) && value.isAlphanumeric(allowing: "/.:,_-") ? value : ""
  }

  private static func keptPart(ofMountOptions text: String) -> String {
    let all = text.split(separator: ",")
    let kept = all.filter { mountOptions.contains($0.prefix { $0 != "=" }) && $0.isAlphanumeric(allowing: "=.:_-") }
    // The last comma keeps the marker apart from the last option.
    return kept == all ? text : kept.map { $0 + "," }.joined()
  }
}

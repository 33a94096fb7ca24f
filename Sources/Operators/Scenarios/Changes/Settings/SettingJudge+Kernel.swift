import Applications
import OSSupport
import SimBase
import SwarmModel

/// The rules for capabilities, kernel parameters and limits.
extension SettingJudge {
  /// The default capabilities that servers seldom use.
  private static let rareCapabilities: [String] = ["CAP_AUDIT_WRITE", "CAP_MKNOD", "CAP_NET_RAW", "CAP_SETFCAP"]
  /// The parameters that only tune a container's own connections or shared memory.
  private static let tuningParameters: [String] = [
    "net.core.somaxconn", "net.ipv4.tcp_keepalive_", "net.ipv4.tcp_syncookies", "net.ipv4.tcp_fin_timeout",
    "net.ipv4.tcp_tw_reuse", "net.ipv4.tcp_max_syn_backlog", "kernel.shmmax", "kernel.shmall", "kernel.msgmax",
  ]

  func judgeDroppedCapability() -> Outcome {
    if isRemoved { return .known }
    if Self.rareCapabilities.contains(change.setting.raw) { return .minor }
    return deciding("works with cap_drop \(change.setting.raw)")
  }

  func judgeSysctl() -> Outcome {
    let isTuning = Self.tuningParameters.contains(where: key.hasPrefix)
    if isTuning, isRemoved || (0...Int64(Int32.max)).contains(newNumber ?? -1) { return .minor }
    if isRemoved { return deciding("works without \(change.name)") }
    return ask(
      "the nodes' kernels accept \(change.name), and \(name) works with it",
      check: "docker run --rm --sysctl \("\(key)=\(change.after ?? "")".shellWord) busybox true")
  }

  func judgeUlimit() -> Outcome {
    guard let limit = container.ulimits.first(where: { $0.name == key }) else {
      return deciding("works with the engine's default of the ulimit \(key)")
    }
    // Above this, the kernel's `fs.nr_open` decides.
    if key == "nofile", !(0...1 << 20).contains(limit.hard) {
      return ask("the nodes allow \(limit.hard) open files", check: "sysctl fs.nr_open")
    }
    let earlier = old.task.container?.ulimits.first { $0.name == key }
    let isLower = limit.soft >= 0 && earlier.map { $0.soft < 0 || limit.soft < $0.soft } ?? true
    let isUsual = key == "core" || ["nofile", "nproc"].contains(key) && limit.soft >= 1_024
    return isLower && !isUsual ? deciding("works with the ulimit \(key) at \(limit.soft)") : .minor
  }

  /// The programs that the catalogue knows to start slowly are those with a large runtime, such as a JVM.
  var isLargeProgram: Bool { description.startup ?? .zero >= .seconds(15) }

  /// A manager does not know what a task uses. A new or lower limit is taken to be enough unless it is unusually low.
  func judgeLimit(usualMinimum: Int64, mayHalve: Bool) -> Outcome {
    guard let limit = newNumber, limit > 0, limit < oldNumber ?? .max else { return .known }
    let isSharpCut = !mayHalve && limit < (oldNumber ?? 0) / 2
    guard limit < usualMinimum || isSharpCut else { return .minor }
    return deciding(
      "stays within \(change.name) \(change.after ?? "")", check: "docker stats --no-stream \(runningContainer)")
  }
}

/// The powers of the superuser, which Linux hands out one by one.
///
/// Source: Linux `include/uapi/linux/capability.h`; moby/moby `oci/caps/defaults.go`.
public struct Capabilities: OptionSet, Sendable {
  /// A bit each, as `/proc/self/status` shows them.
  public let rawValue: UInt64

  /// These bits.
  public init(rawValue: UInt64) { self.rawValue = rawValue }

  /// One by its name, with `CAP_` or without, or `ALL`; nil if Linux has none of that name.
  public init?(named name: String) {
    let upper = name.uppercased()
    if upper == "ALL" {
      self = .all
    } else if let bit = Capabilities.names.firstIndex(of: upper.dropFirst(upper.hasPrefix("CAP_") ? 4 : 0)) {
      self = Capabilities(rawValue: 1 << UInt64(bit))
    } else {
      return nil
    }
  }

  /// To give files away.
  public static let changeOwner = Capabilities(rawValue: 1 << 0)
  /// To read and write whatever the modes say.
  public static let overrideModes = Capabilities(rawValue: 1 << 1)
  /// To do what only a file's owner may.
  public static let ownAll = Capabilities(rawValue: 1 << 3)
  /// To make packets, as busybox's `ping` does.
  public static let rawSockets = Capabilities(rawValue: 1 << 13)
  /// To raise hard limits.
  public static let raiseLimits = Capabilities(rawValue: 1 << 24)
  /// What Docker gives a container.
  public static let usual = Capabilities(rawValue: 0xA804_25FB)
  /// Every one.
  public static let all = Capabilities(rawValue: 0x1FF_FFFF_FFFF)

  private static let names = """
    CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE
    NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN
    SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE
    MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE
    """.split(whereSeparator: \.isWhitespace)
}

import OSSupport
import SimBase
import SimKernel

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Facts about the real machine on which the daemons run.
enum LocalMachineInfo {
  static var hostname: String {
    var name = [CChar](repeating: 0, count: 256)
    gethostname(&name, name.count - 1)
    return String(decoding: name.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  /// The first IPv4 address of each interface.
  static var interfaces: SortedMap<String, String> {
    var found: SortedMap<String, String> = ["lo": NetAddress.loopbackIP]
    var list: UnsafeMutablePointer<ifaddrs>?
    guard getifaddrs(&list) == 0, let list else { return found }
    defer { freeifaddrs(list) }
    for entry in sequence(first: list.pointee, next: { $0.ifa_next?.pointee }) {
      let name = String(cString: entry.ifa_name)
      guard let address = entry.ifa_addr, address.pointee.sa_family == AF_INET, !found.contains(name) else { continue }
      let raw = address.withMemoryRebound(to: sockaddr_in.self, capacity: 1) { $0.pointee.sin_addr.s_addr }
      found[name] = IPv4Address(raw: UInt32(bigEndian: raw)).description
    }
    return found
  }

  /// An identifier that is equal for all processes that share network, mount and PID namespaces.
  static var namespaces: String {
    ["net", "mnt", "pid"].compactMap { FileIdentity(at: "/proc/self/ns/" + $0)?.description }.joined(separator: " ")
  }

  /// Returns an environment variable, or nil if it is unset or empty.
  static func environmentVariable(_ name: String) -> String? {
    getenv(name).flatMap { $0.pointee == 0 ? nil : String(cString: $0) }
  }
}

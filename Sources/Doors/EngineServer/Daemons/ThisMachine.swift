import SimBase
import SimKernel

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// What daemons ask of the machine that they run on.
enum ThisMachine {
  /// Its name.
  static var hostname: String {
    var name = [CChar](repeating: 0, count: 256)
    gethostname(&name, name.count - 1)
    return String(decoding: name.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  /// The first IPv4 address of each interface.
  static var interfaces: Table<String, String> {
    var found: Table<String, String> = ["lo": NetAddress.loopbackIP]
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

  /// The same text for all processes to which ports, paths and process numbers mean the same.
  static var namespaces: String {
    ["net", "mnt", "pid"].compactMap { FileIdentity(at: "/proc/self/ns/" + $0)?.description }.joined(separator: " ")
  }

  /// A variable of this process's environment; an empty one is none.
  static func environment(_ name: String) -> String? {
    getenv(name).flatMap { $0.pointee == 0 ? nil : String(cString: $0) }
  }

  /// A new pipe.
  static func makePipe() throws(DoorError) -> (reading: Int32, writing: Int32) {
    var ends: [Int32] = [0, 0]
    if pipe(&ends) != 0 { throw .system(doing: "make", "a pipe", errno) }
    return (ends[0], ends[1])
  }

  /// Starts a program that has nothing of this process but its environment and these two files: no other file, no session,
  /// no signal that is blocked or ignored. `words` begin with the name that it is called by.
  static func start(_ program: String, _ words: [String], input: Int32, output: Int32) throws(DoorError) -> pid_t {
    #if canImport(Darwin)
      var files: posix_spawn_file_actions_t?
      var attributes: posix_spawnattr_t?
      let ownSession = POSIX_SPAWN_SETSID
    #else
      var files = posix_spawn_file_actions_t()
      var attributes = posix_spawnattr_t()
      let ownSession: Int32 = 0x80  // POSIX_SPAWN_SETSID, which the system's module does not show.
    #endif
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    var signals = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigfillset(&signals)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(&attributes, Int16(ownSession | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))
    posix_spawn_file_actions_init(&files)
    defer { posix_spawn_file_actions_destroy(&files) }
    for (own, file) in [input, output, output].enumerated() {
      posix_spawn_file_actions_adddup2(&files, file, Int32(own))
    }
    for file in Files.allNames(in: "/dev/fd").compactMap({ Int32($0) }) where file > 2 {
      _ = fcntl(file, F_SETFD, FD_CLOEXEC)
    }
    var arguments: [UnsafeMutablePointer<CChar>?] = words.map { strdup($0) } + [nil]
    defer { for argument in arguments { free(argument) } }
    var child: pid_t = 0
    let failure = posix_spawn(&child, program, &files, &attributes, &arguments, environ)
    if failure != 0 { throw .system(doing: "start", program, failure) }
    return child
  }
}

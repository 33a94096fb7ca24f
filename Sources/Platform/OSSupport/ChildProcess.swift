#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Starts other programs.
public enum ChildProcess {
  /// A new pipe.
  public static func makePipe() throws(LabError) -> (reading: Int32, writing: Int32) {
    var ends: [Int32] = [0, 0]
    if pipe(&ends) != 0 { throw .system(doing: "make", "a pipe", errno) }
    return (ends[0], ends[1])
  }

  /// Starts a program that has nothing of this process but its environment and these files, numbered from 0: no other file,
  /// no session and so no ^C, no signal that is blocked or ignored. Nil stands for `/dev/null`. `words` begin with the name
  /// that it is called by.
  public static func start(_ program: String, _ words: [String], files given: [Int32?]) throws(LabError) -> pid_t {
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
    // Out of the way first: one may have the number that another is to get.
    let moved = given.map { $0.map { fcntl($0, F_DUPFD_CLOEXEC, Int32(given.count)) } }
    defer { for case let file? in moved { close(file) } }
    for (own, file) in moved.enumerated() {
      if let file {
        posix_spawn_file_actions_adddup2(&files, file, Int32(own))
      } else {
        posix_spawn_file_actions_addopen(&files, Int32(own), "/dev/null", O_RDWR, 0)
      }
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

  /// Starts a program of the PATH whose standard input and output are the other end of the returned socket. What
  /// it writes to its standard error can be read from `errors` without waiting.
  package static func start(connectedTo words: [String]) throws(LabError) -> (
    socket: Int32, errors: Int32, child: pid_t
  ) {
    #if canImport(Darwin)
      let type = SOCK_STREAM
    #else
      let type = Int32(SOCK_STREAM.rawValue)
    #endif
    var ends: [Int32] = [0, 0]
    if socketpair(AF_UNIX, type, 0, &ends) != 0 { throw .system(doing: "make", "a socket", errno) }
    let errors = (try? makePipe()) ?? (reading: -1, writing: -1)
    defer { for file in [ends[1], errors.writing] { close(file) } }
    _ = fcntl(errors.reading, F_SETFL, O_NONBLOCK)
    do {
      return (
        ends[0], errors.reading, try start("/usr/bin/env", ["env"] + words, files: [ends[1], ends[1], errors.writing])
      )
    } catch {
      for file in [ends[0], errors.reading] { close(file) }
      throw error
    }
  }

  /// Runs a line with `sh` in a folder, with this process's standard error. Returns whether it ended with 0 in time.
  package static func runShell(_ line: String, in folder: String, limit: Duration) -> Bool {
    let words = ["sh", "-c", #"cd -- "$1" && eval "$2""#, "sh", folder, line]
    guard let child = try? start("/bin/sh", words, files: [nil, nil, STDERR_FILENO]) else { return false }
    var (status, waited) = (Int32(-1), Duration.zero)
    while waitpid(child, &status, WNOHANG) == 0 {
      if waited > limit { kill(-child, SIGKILL) }
      usleep(10_000)
      waited += .milliseconds(10)
    }
    return status == 0
  }

  /// Ends a child if it still runs, and lets the system forget it.
  package static func end(_ child: pid_t) {
    kill(child, SIGKILL)
    while waitpid(child, nil, 0) < 0 && errno == EINTR {}
  }
}

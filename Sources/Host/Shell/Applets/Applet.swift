import SimBase

/// A utility that is built into the simulated shell, like a busybox applet.
enum Applet: String, CaseIterable, Sendable {
  case awk, base64, basename, cat, chmod, chown, column, cp, cut, date, dd, dirname, echo, egrep, env, expr, fgrep,
    find,
    grep,
    head, ln
  case ls, md5sum, mkdir, mktemp, mv, nl, nproc, paste, printenv, printf, readlink, realpath, rev, rm, rmdir, sed, seq
  case sha256sum, sleep, sort, stat, sync, tac, tail, tee, test, touch, tr, tty, uname, uniq, usleep, wc, whoami, id,
    xargs, yes
  case addgroup, adduser, groupadd, useradd, envsubst, htpasswd, sudo, sysctl, tar, watch
  case bracket = "["

  static let names: [String] = allCases.map(\.rawValue)

  /// The arguments, environment and file system that an applet is started with.
  struct AppletInvocation {
    var name: String
    /// The arguments after the command name.
    var arguments: [String]
    var directory: String
    var variables: ShellVariables
    var now: Instant
    var zeroSeconds: Int64
    var user: UserIdentity
    var files: FileTree
    /// The file descriptors that are connected to a terminal.
    var terminals: Set<Int> = []
    var sink = AppletOutput()

    func absolutePath(_ path: String) -> String { FileTree.absolutePath(path, from: directory) }

    /// Writes `name: message` to standard error and returns a result with the exit status.
    mutating func fail(_ message: String, _ status: Int = 1) -> StartResult {
      sink.writeError("\(name): \(message)")
      return .done(status)
    }
  }

  /// The result of starting an applet: an exit status, or the work that the shell still has to run.
  enum StartResult {
    /// The applet has finished with this exit status.
    case done(Int)
    case filter(any StreamFilter, [String])
    /// The applet opens its own input and output files, as `dd` does.
    case copy(BlockCopyFilter, from: BlockCopyFilter.FileLocation?, to: BlockCopyFilter.FileLocation?)
    case sleep(Duration)
    case yes([UInt8])
    /// Another command runs instead of the applet, optionally with different variables, as with `env`.
    case run([String], ShellVariables?)
  }

  func start(_ call: inout AppletInvocation) -> StartResult {
    switch self {
    case .addgroup, .groupadd: AccountApplets.addGroup(&call)
    case .adduser, .useradd: AccountApplets.addUser(&call)
    case .htpasswd: AccountApplets.runHtpasswd(&call)
    case .sysctl: SystemApplets.runSysctl(&call)
    case .sudo: SystemApplets.runSudo(&call)
    case .tar: TarApplet.start(&call)
    case .watch: SystemApplets.runWatch(&call)
    case .awk: AwkFilter.start(&call)
    case .base64: Base64Filter.start(&call)
    case .basename: PathApplets.runBasename(&call)
    case .bracket, .test: TestApplet.start(&call)
    case .cat: CatFilter.start(&call)
    case .chmod: FileApplets.runChmod(&call)
    case .chown: FileApplets.runChown(&call)
    case .column: ColumnFilter.start(&call)
    case .sync: .done(0)
    case .cp: FileApplets.runCp(&call)
    case .cut: CutFilter.start(&call)
    case .date: DateApplet.start(&call)
    case .dd: BlockCopyFilter.start(&call)
    case .dirname: PathApplets.runDirname(&call)
    case .echo: PrintApplets.runEcho(&call)
    case .egrep, .fgrep, .grep: GrepFilter.start(&call)
    case .env: PrintApplets.runEnv(&call)
    case .envsubst: .filter(EnvsubstFilter(call), [])
    case .expr: ExprApplet.start(&call)
    case .find: FindApplet.start(&call)
    case .head: HeadFilter.start(&call)
    case .id: PrintApplets.runId(&call)
    case .ln: FileApplets.runLn(&call)
    case .ls: ListApplet.start(&call)
    case .md5sum: call.fail("not simulated; use sha256sum")
    case .mkdir: FileApplets.runMkdir(&call)
    case .mktemp: FileApplets.runMktemp(&call)
    case .mv: FileApplets.runMv(&call)
    case .nl: LineNumberFilter.start(&call)
    case .nproc: PrintApplets.printConstant("2", &call)
    case .paste: PasteFilter.start(&call)
    case .printenv: PrintApplets.runPrintenv(&call)
    case .printf: PrintfApplet.start(&call)
    case .readlink, .realpath: PathApplets.runRealpath(&call)
    case .rev: .filter(ReverseFilter(), call.arguments)
    case .rm: FileApplets.runRm(&call)
    case .rmdir: FileApplets.runRmdir(&call)
    case .sed: SedFilter.start(&call)
    case .seq: SequenceFilter.start(&call)
    case .sha256sum: .filter(SHA256SumFilter(), call.arguments)
    case .sleep: Applet.runSleep(&call)
    case .sort: SortFilter.start(&call)
    case .stat: FileApplets.runStat(&call)
    case .tac: .filter(TacFilter(), call.arguments)
    case .tail: TailFilter.start(&call)
    case .tee: TeeFilter.start(&call)
    case .touch: FileApplets.runTouch(&call)
    case .tr: TranslateFilter.start(&call)
    case .tty:
      call.terminals.contains(0)
        ? PrintApplets.printConstant("/dev/pts/0", &call) : PrintApplets.printConstant("not a tty", &call, status: 1)
    case .uname: PrintApplets.runUname(&call)
    case .uniq: UniqFilter.start(&call)
    case .usleep: Applet.runUsleep(&call)
    case .wc: WordCountFilter.start(&call)
    case .whoami: PrintApplets.runWhoami(&call)
    case .xargs: XargsFilter.start(&call)
    case .yes: .yes(Array(((call.arguments.isEmpty ? "y" : call.arguments.joined(separator: " ")) + "\n").utf8))
    }
  }

  private static func runSleep(_ call: inout AppletInvocation) -> StartResult {
    if call.arguments.isEmpty { return call.fail("missing operand") }
    var total = Duration.zero
    for word in call.arguments {
      guard let duration = parseSleepDuration(word) else { return call.fail("invalid number '\(word)'") }
      if duration == .forever { return .sleep(.forever) }
      total += duration
    }
    return .sleep(total)
  }

  private static func runUsleep(_ call: inout AppletInvocation) -> StartResult {
    guard let word = call.arguments.first else { return .sleep(.zero) }
    guard let count = Int64(word), count >= 0, count < 4_294_967_296 else {
      return call.fail("invalid number '\(word)'")
    }
    return .sleep(.microseconds(count))
  }

  /// Parses a duration as `sleep` does: seconds, or a number with `s`, `m`, `h` or `d`. Fractions are allowed.
  static func parseSleepDuration(_ text: String) -> Duration? {
    if text == "infinity" || text == "inf" { return .forever }
    let bare = text.last.map { "smhd".contains($0) } == true ? String(text.dropLast()) : text
    let scale: Int64 =
      switch text.last {
      case "m": 60
      case "h": 3_600
      case "d": 86_400
      default: 1
      }
    let parts = bare.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
    let fraction = parts.count > 1 ? String((parts[1] + "000000000").prefix(9)) : "0"
    guard let first = parts.first, let whole = first.isEmpty ? 0 : Int64(first), whole >= 0, whole < 4_000_000_000,
      let nanoseconds = Int64(fraction), !bare.isEmpty, bare != "."
    else { return nil }
    let (duration, isEndless) = (whole * 1_000_000_000 + nanoseconds).multipliedReportingOverflow(by: scale)
    return isEndless ? .forever : Duration(nanoseconds: duration)
  }

  /// Parses a byte count as `head -c` and `dd` do: `100`, `4k`, `1M`, `10MB`. Returns nil for invalid text.
  ///
  /// Source: busybox `libbb/xatonum.c` (`bkm_suffixes`, `cwbkMG_suffixes`).
  static func parseByteCount(_ text: String) -> Int? {
    let letters = text.drop { $0.isNumber || $0 == "-" || $0 == "+" }
    let units = [
      "": 1, "c": 1, "w": 2, "b": 512, "k": 1 << 10, "K": 1 << 10, "m": 1 << 20, "M": 1 << 20, "g": 1 << 30,
      "G": 1 << 30,
      "T": 1 << 40, "kB": 1_000, "KB": 1_000, "MB": 1_000_000, "GB": 1_000_000_000,
    ]
    guard let unit = units[String(letters)], let number = Int(text.dropLast(letters.count)) else { return nil }
    let (size, isTooLarge) = number.multipliedReportingOverflow(by: unit)
    return isTooLarge ? nil : size
  }
}

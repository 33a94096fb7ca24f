import Shell
import SimBase
import Workloads

// Commands that need to know their container but nothing beyond it: the engine runs them itself, at once.

/// A process as `ps` and `docker top` show it.
public struct ProcessRow: Sendable, Hashable {
  /// Its number in the container.
  public var inside: Int
  /// Its number on the machine.
  public var pid: Int
  /// Its command line.
  public var command: String
  /// When it began.
  public var started: Instant
}

struct Finished {
  /// Whether it has ended; one that has not goes on in silence until it is killed.
  var isOver = true
  var code: Int32 = 0
  var output = ""
  var error = ""
}

extension Engine {
  /// The behaviour of a container, for those who only look at it.
  func knownPersona(of number: ContainerNumber) -> Persona {
    let image = disk.containers[existing: number].image
    return memory.personas[image]?.value ?? foundPersona(ofImage: image)
  }

  /// The processes of a container, its first one first.
  public func processes(of key: ContainerKey) throws(EngineError) -> [ProcessRow] {
    let number = try find(key)
    let container = disk.containers[existing: number]
    guard let run = memory.running[number], container.state.isRunning else { throw .notRunning(container.id) }
    let base = container.state.pid
    let started = container.state.startedAt ?? .zero
    let own = run.process?.processes ?? []
    let title = container.config.value.commandLine.joined(separator: " ")
    // An init process comes first, and the container's own after it.
    let hasInit = hasInit(container)
    let shift = hasInit ? 6 : 0
    var rows: [ProcessRow] = []
    if hasInit {
      rows.append(ProcessRow(inside: 1, pid: base, command: "/sbin/docker-init -- \(title)", started: started))
    }
    if own.isEmpty {
      rows.append(
        ProcessRow(inside: 1 + shift, pid: hasInit ? base + pidOffset + shift : base, command: title, started: started))
    }
    for process in own {
      let inside = process.processID + shift
      rows.append(
        ProcessRow(inside: inside, pid: base + pidOffset + inside - 1, command: process.command, started: started))
    }
    for (_, exec) in memory.execs where exec.host == number && exec.isRunning && exec.pid > 0 {
      for process in exec.process?.processes ?? [] {
        rows.append(
          ProcessRow(
            inside: process.processID, pid: exec.pid, command: process.command, started: exec.startedAt ?? started))
      }
    }
    return rows
  }

  func runInside(_ command: ExternalCommand, of number: ContainerNumber, at now: Instant) -> Finished? {
    let words = command.arguments
    let container = disk.containers[existing: number]
    let name = words.first?.split(separator: "/").last.map(String.init) ?? ""
    switch name {
    case "hostname":
      let addresses = container.endpoints.compactMap { $0.address?.description }
      return Finished(
        output: words.contains("-i") || words.contains("-I")
          ? addresses.joined(separator: " ") + "\n" : container.hostname + "\n")
    case "ps": return processTable(container)
    case "top":
      // Only the first page is written: what follows would differ in nothing but the time.
      var page = processTable(container)
      page.isOver = words.contains { $0.hasPrefix("-") && $0.includes("n") }
      return page
    case "pgrep":
      let wanted = words.last ?? ""
      let rows = ((try? processes(of: .id(container.id))) ?? []).filter { $0.command.includes(wanted) }
      return Finished(code: rows.isEmpty ? 1 : 0, output: rows.map { "\($0.inside)\n" }.joined())
    case "clear": return Finished(output: "\u{1B}[H\u{1B}[2J\u{1B}[3J")
    case "uptime":
      let minutes = now.nanoseconds / 60_000_000_000
      return Finished(output: " up \(minutes) min,  load average: 0.00, 0.00, 0.00\n")
    case "df":
      return Finished(output: diskTable(container, isHuman: words.contains { $0.hasPrefix("-") && $0.includes("h") }))
    case "free": return Finished(output: memoryTable())
    case "mount":
      return Finished(output: mountTable(container, number))
    case "ip", "ifconfig", "route", "arp", "netstat", "ss":
      if let refusal = missingDevice(words, of: number) { return Finished(code: 1, error: refusal) }
      return Finished(output: networkListing(words, of: number) ?? "")
    default: return checkServer(words, of: number)
    }
  }

  /// What is mounted in a container, in the order of a real one: the kernel's file systems, then by depth.
  ///
  /// Source: measured, a real 28.5.2 engine.
  private func mountTable(_ container: Container, _ number: ContainerNumber) -> String {
    let kernels = [
      "overlay on / type overlay (rw,relatime)", "proc on /proc type proc (rw,nosuid,nodev,noexec,relatime)",
      "tmpfs on /dev type tmpfs (rw,nosuid,size=65536k,mode=755)",
      "devpts on /dev/pts type devpts (rw,nosuid,noexec,relatime,gid=5,mode=620,ptmxmode=666)",
      "sysfs on /sys type sysfs (ro,nosuid,nodev,noexec,relatime)",
      "mqueue on /dev/mqueue type mqueue (rw,nosuid,nodev,noexec,relatime)",
      "shm on /dev/shm type tmpfs (rw,nosuid,nodev,noexec,relatime,size=65536k)",
    ]
    var rows: [(path: String, text: String)] = []
    for mount in container.mounts where mount.kind == .tmpfs {
      var options = [mount.isReadOnly ? "ro" : "rw", "nosuid", "nodev", "noexec", "relatime"]
      if let size = mount.memorySize, size > 0 { options.append("size=\((size + 1023) / 1024)k") }
      if mount.memoryMode != 0 { options.append("mode=\(String(mount.memoryMode & 0o7777, radix: 8))") }
      rows.append((mount.target, "tmpfs on \(mount.target) type tmpfs (\(options.joined(separator: ",")))"))
    }
    for file in memory.handedFiles[number] ?? [] {
      rows.append((file.path, "tmpfs on \(file.path) type tmpfs (ro,relatime)"))
    }
    for mount in container.mounts where mount.kind != .tmpfs {
      let options = "(\(mount.isReadOnly ? "ro" : "rw"),relatime)"
      rows.append((mount.target, "/dev/vda1 on \(mount.target) type ext4 \(options)"))
    }
    for name in ["resolv.conf", "hostname", "hosts"] {
      rows.append(("/etc/\(name)", "/dev/vda1 on /etc/\(name) type ext4 (rw,relatime)"))
    }
    func depth(_ path: String) -> Int { path.split(separator: "/").count }
    let places = rows.indices.sorted { (depth(rows[$0].path), $0) < (depth(rows[$1].path), $1) }
    return (kernels + places.map { rows[$0].text }).map { $0 + "\n" }.joined()
  }

  private func processTable(_ container: Container) -> Finished {
    let rows = (try? processes(of: .id(container.id))) ?? []
    var text = "PID   USER     TIME  COMMAND\n"
    for row in rows {
      let pid = String(repeating: " ", count: max(0, 5 - String(row.inside).count)) + String(row.inside)
      text += "\(pid) root      0:00 \(row.command)\n"
    }
    return Finished(output: text)
  }

  private func diskTable(_ container: Container, isHuman: Bool) -> String {
    let (size, used) = (UInt64(80_000_000), UInt64(12_000_000))
    func cell(_ blocks: UInt64) -> String { isHuman ? "\(blocks >> 20).0G" : String(blocks) }
    var text = "Filesystem           \(isHuman ? "Size     " : "1K-blocks")      Used Available Use% Mounted on\n"
    for (name, path) in [("overlay", "/")] + container.mounts.map({ ("/dev/vda1", $0.target) }) {
      let cells = [size, used, size - used].map { cell($0).padded(to: 9) }.joined(separator: " ")
      text += "\(name.padded(to: 20)) \(cells) 15% \(path)\n"
    }
    return text
  }

  private func memoryTable() -> String {
    let total = config.memory >> 10
    let used = total / 5
    return "              total        used        free      shared  buff/cache   available\n"
      + "Mem:     \(total)  \(used)  \(total - used - used / 2)  0  \(used / 2)  \(total - used)\nSwap:    0  0  0\n"
  }
}

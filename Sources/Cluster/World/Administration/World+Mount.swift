import Engine
import Shell
import SimBase
import SimKernel
import SimSockets
import SwarmNode

/// Runs `mount`, `umount` and `showmount` for the folders that nodes export.
///
/// Source: util-linux 2.41 `sys-utils/{mount,umount}.c`; nfs-utils 2.8 `utils/mount/error.c`, `utils/showmount`.
extension World {
  private static let mountFailure: Int32 = 32

  mutating func runMount(_ command: NodeAdminCommand) throws(NodeAdminCommandError) -> NodeAdminCommandResult {
    let syntax = ToolSyntax(
      "a|all t|types= o|options=", ignored: "v|verbose w|rw l|show-labels n|no-mtab", maxOperands: 2)
    let options = try command.parse(syntax)
    let table = FileSystemTableEntry.readTable(in: self[command.host].engine.machineFiles)
    let types: [Substring] = options["t"]?.split(separator: ",") ?? []
    let entries: [FileSystemTableEntry]
    switch options.operands.count {
    case 0 where options.hasOption("a"):
      entries = table.filter { $0.isAutomatic && (types.isEmpty || types.contains($0.type?[...] ?? "")) }
    case 0:
      let listsShares = types.isEmpty || types.contains { $0.hasPrefix("nfs") }
      return NodeAdminCommandResult(output: listsShares ? mountTable(of: command.host) : "")
    case 1:
      let name = options.operands[0]
      entries = table.filter { $0.source == name || $0.target == FileTree.normalizedPath(name) }.suffix(1)
      if entries.isEmpty { throw command.makeError("mount: \(name): can't find in /etc/fstab.") }
    default:
      let (source, target) = (options.operands[0], options.operands[1])
      entries = [.init(source: source, target: target, type: options["t"], options: options.allValues(of: "o"))]
    }
    var reply = NodeAdminCommandResult()
    for entry in entries {
      do { reply.error += try mount(entry, for: command) } catch {
        reply.error += error.message + "\n"
        reply.code = error.code
      }
    }
    return reply
  }

  /// Returns a notice for the user, which may be empty.
  private mutating func mount(_ entry: FileSystemTableEntry, for command: NodeAdminCommand)
    throws(NodeAdminCommandError) -> String
  {
    let host = command.host
    guard let share = entry.share, entry.target.hasPrefix("/") else {
      throw command.unsupportedError(
        "\(entry.source) at \(entry.target)", use: "a node mounts another node's NFS export, at an absolute path")
    }
    func failure(_ reason: String) -> NodeAdminCommandError {
      command.makeError("mount.nfs: \(reason)", exitCode: Self.mountFailure)
    }
    guard hasRealMachine(host) || self[host].engine.machineFiles.isDirectory(entry.target) else {
      throw failure("mount point \(entry.target) does not exist")
    }
    let server: ServerLocation
    do { server = try locateServer(share.server, from: host) } catch {
      let isUnknown = error.address == nil
      throw failure(
        isUnknown
          ? "Failed to resolve server \(share.server.host): Name or service not known"
          : error.reason.prefix(1).uppercased() + error.reason.dropFirst())
    }
    let folder: LabPath?
    do { folder = location(ofFolder: try resolveExportedSharePath(of: share, at: server), at: server) } catch {
      throw failure(
        error.reason == "permission denied"
          ? "access denied by server while mounting \(entry.source)"
          : "mounting \(entry.source) failed, reason given by server: No such file or directory")
    }
    guard let folder, !folder.isInVolume else {
      throw command.unsupportedError("a mount of a container's export", use: "use a Docker volume of the type nfs")
    }
    if let conflict = tryAttach(folder, as: entry, on: host) { throw command.makeError("mount: \(conflict)") }
    return entry.options.contains("ro") ? "swarmlab: `ro` is not modelled, so the folder is writable\n" : ""
  }

  /// Mounts a folder unless it is at the target already. Returns why it cannot be mounted there.
  private mutating func tryAttach(_ folder: LabPath, as entry: FileSystemTableEntry, on host: HostID) -> String? {
    let target = LabPath(entry.target, in: .disk(node: host.index))
    if followingFolderMounts(target) == folder { return nil }
    let others = folderMounts.filter { $0.host == host }.map { LabPath($0.target, in: target.fileSystem) }
    let reserved = ["/var/lib/swarmlab", Engine.dataRoot, "/etc"].map { LabPath($0, in: target.fileSystem) }
    if let other = (others + reserved + [folder]).first(where: target.overlaps) {
      return "a mount at \(target.path) is not modelled, since it overlaps \(other.path); choose another folder"
    }
    if usesRealMachine(host), Self.machineFolders.contains(target.path) {
      return "a real machine cannot mount over \(target.path); choose a folder inside it, or another one"
    }
    // Taking the folder's files away would delete those of real containers.
    if let used = realRecords.paths.first(where: target.overlaps) {
      return "a mount at \(target.path) is not modelled, since a container has used \(used.path); choose another folder"
    }
    attach(FolderMount(host: host, target: target.path, folder: folder, source: entry.source))
    return nil
  }

  /// The server may boot later than its client, so only its disk is asked.
  mutating func mountTableEntriesAtBoot(on host: HostID) {
    for entry in FileSystemTableEntry.readTable(in: self[host].engine.machineFiles) where entry.isAutomatic {
      guard let share = entry.share, entry.target.hasPrefix("/") else { continue }
      let address = IPv4Address(share.server.host) ?? resolveHostName(share.server.host, on: host)
      let isOutside = plan.engine.outsideServers.contains(where: share.server.matches)
      let node: HostID? = address?.isLoopback == true ? host : address.flatMap(self.host(at:))
      guard let server = node.map(ServerLocation.node) ?? (isOutside ? .outside : nil),
        let path = try? resolveExportedSharePath(of: share, at: server),
        let folder = location(ofFolder: path, at: server)
      else { continue }
      _ = tryAttach(folder, as: entry, on: host)
    }
  }

  mutating func runUmount(_ command: NodeAdminCommand) throws(NodeAdminCommandError) {
    let options = try command.parse(ToolSyntax(ignored: "f|force l|lazy v|verbose"))
    if options.operands.isEmpty { throw command.makeError("umount: bad usage") }
    for name in options.operands {
      let mount = folderMounts.last {
        $0.host == command.host && ($0.source == name || $0.target == FileTree.normalizedPath(name))
      }
      guard let mount else { throw command.makeError("umount: \(name): not mounted.", exitCode: Self.mountFailure) }
      let isFixed: Bool = hasRealMachine(command.host) && isBootMount(mount)
      if isFixed || realRecords.paths.contains(where: mount.pathOnNode.overlaps) {
        throw command.makeError("umount: \(name): target is busy.", exitCode: Self.mountFailure)
      }
      detachFolder(at: mount.target, on: command.host)
    }
  }

  mutating func runShowmount(_ command: NodeAdminCommand) throws(NodeAdminCommandError) -> NodeAdminCommandResult {
    let options = try command.parse(ToolSyntax("e|exports", maxOperands: 1))
    guard options.hasOption("e") else { throw command.unsupportedError("this form", use: "use `showmount -e NODE`") }
    let name = options.operands.first ?? self[command.host].hostname
    let address = LogOrFileServerAddress(host: name, port: LogOrFileServerAddress.nfsPort)
    guard case .node(let server)? = try? locateServer(address, from: command.host) else {
      throw command.makeError("clnt_create: RPC: Unable to receive")
    }
    let lines = self[server].engine.exportedFolders.map { "\($0.path) *\n" }
    return NodeAdminCommandResult(output: "Export list for \(name):\n" + lines.joined())
  }
}

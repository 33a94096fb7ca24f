import ClusterControl
import DockerCLI
import DockerMachineCLI
import OSSupport
import Shell
import SimBase

/// `ssh` and `scp` at a lab's prompts. They reach the lab's nodes, and no other host.
extension BuiltInProgramProcess {
  func runSSH(_ arguments: [String]) -> Int {
    let line = OpenSSHCommandLine(of: "ssh", arguments)
    do throws(LabError) {
      guard let destination = line.operands.first else { throw .refused("name a node, as in `ssh NODE [COMMAND]`.") }
      if let refusal = line.sessionRefusal { throw .refused(refusal) }
      let node = try connect(to: RemoteLocation(destination: destination).host)
      let script = line.operands.dropFirst().joined(separator: " ")
      var exec = ParsedNodeExecCommand(script.isEmpty ? ["bash"] : ["bash", "-c", script], on: node)
      exec.takesInput = !line.options.contains("n")
      return runOnNode(exec)
    } catch { return printMessageAndReturnStatus("ssh: \(error)\n", status: 255) }
  }

  func runSCP(_ arguments: [String]) -> Int {
    let line = OpenSSHCommandLine(of: "scp", arguments)
    var places: [(files: MachineFileSystem, path: String)] = []
    do throws(LabError) { for operand in line.operands { places.append(try locateFile(operand)) } } catch {
      return printMessageAndReturnStatus("scp: \(error)\n", status: 255)
    }
    guard let target = places.popLast(), !places.isEmpty else { return failToCopy("name a source and a target.") }
    let isFolder = target.files.tree.isDirectory(target.path)
    if !isFolder, places.count > 1 || line.operands.last?.hasSuffix("/") == true && !line.options.contains("r") {
      return failToCopy("\(target.path): No such directory")
    }
    defer { target.files.pushLocalWrites() }
    var status = 0
    for source in places {
      let tree = source.files.tree
      let name = source.path.split(separator: "/").last.map(String.init) ?? ""
      let path = isFolder ? FileTree.absolutePath(name, from: target.path) : target.path
      if tree.isDirectory(source.path), !line.options.contains("r") {
        status = failToCopy("\(source.path): not a regular file")
        continue
      }
      do throws(FileError) { try copy(source.path, in: tree, to: path, in: &target.files.tree) } catch {
        status = failToCopy("\(tree.exists(source.path) ? path : source.path): \(error.message)")
      }
    }
    return status
  }

  private func failToCopy(_ message: String) -> Int { printMessageAndReturnStatus("scp: \(message)\n", status: 1) }

  private func locateFile(_ operand: String) throws(LabError) -> (files: MachineFileSystem, path: String) {
    guard let remote = RemoteLocation(file: operand) else {
      return (shell.files, FileTree.absolutePath(operand, from: command.directory))
    }
    let files = shell.prompts.session(at: .node(try connect(to: remote.host))).files
    files.syncWithNode()
    return (files, FileTree.normalizedPath(remote.pathOnNode))
  }

  /// Copies a file or a folder. A link to a folder stays a link, so that a cycle cannot make the copy endless.
  private func copy(_ source: String, in tree: FileTree, to path: String, in target: inout FileTree) throws(FileError) {
    guard tree.isDirectory(source) else {
      let bytes = try tree.read(source)
      return try target.write(path, contents: bytes, mode: tree.entry(source)?.mode ?? 0o644, at: backend.now)
    }
    if !target.isDirectory(path) { try target.makeDirectory(path, at: backend.now) }
    for name in try tree.listDirectory(source) {
      let child = FileTree.absolutePath(name, from: source)
      if tree.isDirectory(child), case .link(let link)? = tree.entryWithoutFollowingLink(child)?.content {
        if !target.exists(path + "/" + name) { try target.createSymlink(path + "/" + name, to: link, at: backend.now) }
      } else {
        try copy(child, in: tree, to: path + "/" + name, in: &target)
      }
    }
  }

  /// Returns the name of the node that a host name or address stands for, if this machine reaches its port 22.
  private func connect(to host: String) throws(LabError) -> String {
    guard let node = backend.nodes.first(where: { $0.name.lowercased() == host.lowercased() || $0.address == host })
    else { throw .refused("Could not resolve hostname \(host): a lab's prompt reaches only the lab's nodes") }
    let console = ShellSessionTerminal()
    let settings = shell.machine.shellSettings(on: backend, for: console)
    let probe = ShellProcessRunner(
      ShellProcess(command: ["nc", "-zvv", "-w", "5", node.name, "22"], settings), at: shell.machine,
      files: shell.files, console: console, among: shell.prompts
    ) { console.write($1) }
    defer { probe.close() }
    probe.send(.endOfInput)
    backend.scheduler.wait { probe.status != nil || self.isInterrupted }
    if isInterrupted { throw .refused("interrupted") }
    let messages = String(decoding: console.takeOutput(), as: UTF8.self)
    if let failure = OpenSSHCommandLine.connectionFailure(to: host, probeMessages: messages) { throw .refused(failure) }
    return node.name
  }
}

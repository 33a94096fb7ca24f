import Applications
import Capture
import DockerCLI
import Engine
import EngineTypes
import Shell
import SimBase
import SimServers
import SwarmModel

/// The networks, secrets, configs, files and servers that must exist before the stack files are deployed.
package struct StackPrerequisites: Sendable {
  package private(set) var networks: [String] = []
  package private(set) var secrets: [String] = []
  package private(set) var configs: [String] = []
  /// The files and folders to create on every node as the sources of bind mounts.
  package private(set) var files: FileTreeChanges = FileTreeChanges()
  /// The external file servers and log collectors that the stacks use.
  private(set) var servers: [String] = []
  /// One line for the report about each prerequisite that the experiment provides.
  package private(set) var assumptions: [String] = []
  /// Those of the `assumptions` that are about bind sources. A real container binds a shared folder itself instead.
  package private(set) var bindAssumptions: [(path: String, text: String)] = []

  /// The maximum number of files and bytes that are copied from the user's machine for one bind mount source.
  private static let copyLimit: (files: Int, bytes: Int) = (200, 256 << 10)

  /// Collects what must exist before the stacks can be deployed. Pass false for `reachesNodes` on real nodes, whose
  /// files must never be changed. The bind sources of `capturedServices` become placeholders, and the objects of
  /// `captured` exist already.
  init(
    for stacks: [LoadedStack], _ input: ExperimentInputReader,
    reachesNodes: Bool, captured: CapturedSwarm?, capturedServices: [StackService]
  ) {
    let descriptions = stacks.map(\.definition)
    func externalObjects(
      in section: KeyPath<MergedStackDefinition, SortedMap<String, JSON>>, excluding known: [String] = []
    )
      -> [String]
    {
      let entries = descriptions.flatMap { $0[keyPath: section] }
      let made = entries.filter { $0.value["external"].bool != true }.map(\.key) + known
      return Set(entries.map(\.key)).subtracting(made).sorted()
    }
    func names(of objects: [JSON]?) -> [String] {
      (objects ?? []).compactMap { $0["Name"].string ?? $0["Spec"]["Name"].string }
    }
    // A stack makes its default network only for a service that uses it, and unless it calls that network external.
    let defaults = stacks.filter { stack in
      stack.services.contains { $0.privateNetworks.contains(stack.definition.name + "_default") }
    }
    networks = externalObjects(
      in: \.networks,
      excluding: ["host", "bridge", "none", "ingress"] + defaults.map { $0.definition.name + "_default" }
        + names(of: captured?.networks))
    secrets = externalObjects(in: \.secrets, excluding: names(of: captured?.secrets))
    configs = externalObjects(in: \.configs, excluding: names(of: captured?.configs))
    assumptions =
      networks.map { "external network \($0) is an overlay" }
      + secrets.map { "external secret \($0) holds a placeholder" }
      + configs.map { "external config \($0) holds a placeholder" }
    guard reachesNodes else { return }
    assumptions += externalObjects(in: \.volumes).map { "external volume \($0) is local to each node, and empty" }
    let capturedPaths = capturedServices.flatMap(\.mounts).filter { $0.kind == .bind }.map(\.source)
    createBindSources(
      stacks.map { (Self.bindSources(of: $0), $0.folder) } + [(capturedPaths, nil)], reading: input)
    assumptions += bindAssumptions.map(\.text)
    collectExternalServers(of: stacks)
  }

  private static func bindSources(of stack: LoadedStack) -> [String] {
    let binds = stack.services.flatMap(\.mounts).filter { $0.kind == .bind }
    let options = stack.definition.volumes.values.map { $0["driver_opts"] }
    let devices = options.filter { $0["o"].string?.includes("bind") == true }
    return binds.map(\.source) + devices.compactMap { $0["device"].string }
  }

  private mutating func collectExternalServers(of stacks: [LoadedStack]) {
    func stringOptions(from object: JSON) -> SortedMap<String, String> {
      SortedMap((object.fields ?? []).map { ($0.key, $0.value.string ?? $0.value.text) })
    }
    let services = stacks.flatMap(\.services)
    let published = services.flatMap(\.ports).map { Int64($0.publishedPort) }
    let collectors = services.compactMap(\.spec.task.logDriver).compactMap {
      LogOrFileServerAddress(logDriver: $0.name, options: $0.options ?? Labels())
    }
    let shares = stacks.flatMap(\.definition.volumes.values).compactMap {
      NetworkFileShare(volumeOptions: stringOptions(from: $0["driver_opts"]))
    }
    // A collector on each node is the stack's own if the stack publishes its port.
    let needed = (collectors + shares.map(\.server)).filter {
      $0.host != "127.0.0.1" || !published.contains(Int64($0.port))
    }
    servers = Set(needed.map(\.description)).sorted()
    assumptions += servers.map { "the server \($0) is outside the lab, and always answers" }
  }

  private mutating func createBindSources(
    _ sources: [(paths: [String], stackFolder: String?)], reading input: ExperimentInputReader
  ) {
    var tree = EnginePersistentState.freshMachine
    for (paths, folder) in sources {
      for path in paths.sorted() {
        guard path.hasPrefix("/"), !tree.exists(path), !EnginePersistentState.isUnderSystemDirectory(path) else {
          continue
        }
        do throws(FileError) {
          try tree.makeDirectory(FileTree.parentDirectory(of: path), createsParents: true, at: .zero)
        } catch {
          bindAssumptions.append((path, "bind source \(path) is on no node: \(error.message.lowercased())"))
          continue
        }
        // Only files in the stack file's folder are assumed to exist on the nodes too.
        var budget = Self.copyLimit
        if let folder, path.hasPrefix(folder + "/") || path == folder,
          Self.tryCopyUserFiles(path, from: input, to: &tree, within: &budget)
        {
          let part = budget.files < 0 || budget.bytes < 0 ? "part of " : ""
          bindAssumptions.append((path, "bind source \(path) is on every node, a copy of \(part)yours"))
          continue
        }
        let name = path.split(separator: "/").last ?? ""
        let isFile = name.dropFirst().contains(".") && !name.hasSuffix(".d") || name == "Caddyfile"
        if !isFile { try? tree.makeDirectory(path, createsParents: true, at: .zero) }
        try? tree.write(
          isFile ? path : path + "/" + PlaceholderFile.fileName, contents: PlaceholderFile.contents, at: .zero)
        bindAssumptions.append(
          (path, "bind source \(path) is on every node, a placeholder \(isFile ? "file" : "folder")"))
      }
    }
    files = FileTreeChanges(from: EnginePersistentState.freshMachine, to: tree)
  }

  /// Copies a file or folder into `tree`, within the budget. Returns whether anything readable exists at the path.
  private static func tryCopyUserFiles(
    _ path: String, from input: ExperimentInputReader, to tree: inout FileTree,
    within budget: inout (files: Int, bytes: Int)
  ) -> Bool {
    budget.files -= 1
    if let names = input.listFolder(path) {
      try? tree.makeDirectory(path, createsParents: true, at: .zero)
      for name in names where !name.hasPrefix(".") && budget.files >= 0 && budget.bytes >= 0 {
        _ = tryCopyUserFiles(path + "/" + name, from: input, to: &tree, within: &budget)
      }
      return true
    }
    guard let bytes = input.readFile(path, atMost: budget.bytes) else { return false }
    budget.bytes -= bytes.count
    try? tree.write(path, contents: bytes, at: .zero)
    return true
  }
}

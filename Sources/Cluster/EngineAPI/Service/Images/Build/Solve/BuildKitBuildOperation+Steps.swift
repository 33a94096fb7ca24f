import Builder
import Engine
import EngineTypes
import Shell
import SimBase
import SwarmNode
import Workloads

extension BuildKitBuildOperation {
  /// Executes an instruction of the current stage, or starts its command.
  mutating func executeInstruction(
    _ instruction: DockerfileInstruction, _ context: inout OperationContext, on node: inout SwarmNode
  ) throws(BuildKitError) {
    switch instruction.kind {
    case .run(let command): try startRunStep(command, of: instruction, &context, on: &node)
    case .copy(let paths, let target, let from, let owner, let isAddition):
      let before = stage.files
      var copy = try BuildKitCopyStep(
        instruction, paths, to: target, owner: owner, isAddition: isAddition, stage.change, before)
      let source = try sources.sourceFiles(
        of: try graph.resolveSource(from: from, in: number), with: copy.paths, node.engine)
      try copy.copyFiles(from: source, at: context.now)
      let key = stage.cacheKey(after: copy.cacheKeyInputs)
      if reuseCachedLayer(key, copy.history, &context, on: &node) { return }
      commitLayer(Image.Layer(from: before, to: copy.files), key, copy.history, &context, on: &node)
    case .arg(let pairs):
      for pair in pairs {
        var value = stage.change.arguments.first { $0.name == pair.name }?.value
        if let written = pair.value { value = try stage.change.expandForBuildKit(of: written, instruction) }
        arguments.declareArgument(pair.name, value, isGlobal: false)
        stage.change.arguments = arguments.locals
        stage.recordHistory("ARG \(pair.name)" + (stage.change.variables[pair.name].map { "=" + $0 } ?? ""))
      }
    default:
      let history: String
      do throws(ImageConfigEditor.InstructionError) {
        history = try stage.change.applyInstruction(instruction) ?? ""
      } catch {
        throw BuildKitError(error.message)
      }
      if case .expose = instruction.kind {
        let ports = history.split(separator: " ").dropFirst().map { $0.contains("/") ? $0 : $0 + "/tcp" }
        return stage.recordHistory("EXPOSE [\(ports.joined(separator: " "))]")
      }
      guard case .workdir = instruction.kind else { return stage.recordHistory(history) }
      try makeWorkingDirectory(history, &context, on: &node)
    }
  }

  private mutating func makeWorkingDirectory(
    _ history: String, _ context: inout OperationContext, on node: inout SwarmNode
  ) throws(BuildKitError) {
    let config = stage.change.config
    let key = stage.cacheKey(after: [history, config.user])
    if reuseCachedLayer(key, history, &context, on: &node) { return }
    let before = stage.files
    var after = before
    let owner = try? UserIdentity(config.user, in: before)
    let nothing = BuildFileCopier(from: FileTree(), isFromContext: false, isAddition: false, owner: owner)
    _ = try nothing.copyPath("/", to: config.workingDirectory, into: &after, at: context.now)
    commitLayer(Image.Layer(from: before, to: after), key, history, &context, on: &node)
  }

  // MARK: Commands

  private mutating func startRunStep(
    _ command: DockerfileInstruction.Command, of instruction: DockerfileInstruction, _ context: inout OperationContext,
    on node: inout SwarmNode
  ) throws(BuildKitError) {
    var run = BuildKitRunStep(command, of: instruction, on: stage, arguments, at: context.now)
    for text in instruction.flagValues(of: "mount") {
      let mount = try RunMount(try stage.change.expandForBuildKit(of: text, instruction))
      var files = FileTree()
      if mount.kind == .bind {
        files = try sources.sourceFiles(
          of: try graph.resolveSource(from: mount.from, in: number), with: [mount.source], node.engine)
      } else if mount.kind == .cache, let record = node.engine.buildCache.records[mount.cacheKey],
        case .folder(let kept) = record.content, !ignoresCache || record.created > begunAt
      {
        files = kept
      }
      try run.addMount(mount, files, secret: order.secrets[mount.id], at: context.now)
    }
    if reuseCachedLayer(run.key, run.history, &context, on: &node) { return }
    // A command that fails to start also needs cleaning up.
    defer { running = run }
    try run.startContainer(order.options, at: context.now, on: &node)
  }

  /// Commits the result of the running command, if it has exited.
  mutating func finishRunStep(_ context: inout OperationContext, on node: inout SwarmNode) throws(BuildKitError) {
    guard let run = running, let layer = try run.collectResultLayer(at: context.now, on: &node) else { return }
    run.cleanUp(at: context.now, on: &node)
    running = nil
    commitLayer(layer, run.key, run.history, &context, on: &node)
  }

  // MARK: The cache

  /// Whether `--no-cache` or `--no-cache-filter` applies to this stage.
  private var ignoresCache: Bool {
    guard let names = order.options["no-cache"] else { return false }
    return names.isEmpty || names.lowercased().split(separator: ",").contains(graph.stages[number].name[...])
  }

  private mutating func reuseCachedLayer(
    _ key: String, _ history: String, _ context: inout OperationContext, on node: inout SwarmNode
  ) -> Bool {
    let now = context.now
    guard !ignoresCache,
      let record = node.changeEngine(at: now, { engine, _ in engine.buildCache.useRecord(key, at: now) }),
      case .layer(let layer) = record.content
    else { return false }
    stage.addLayer(layer, key: key, history, madeAt: record.created)
    context.sendBuildEvents(.done(isCached: true))
    return true
  }

  private mutating func commitLayer(
    _ layer: Image.Layer, _ key: String, _ history: String, _ context: inout OperationContext, on node: inout SwarmNode
  ) {
    let now = context.now
    node.updateEngine(at: now) { engine, _ in engine.buildCache.insert(.layer(layer), as: key, history, at: now) }
    stage.addLayer(layer, key: key, history, madeAt: now)
    context.sendBuildEvents(.done())
  }
}

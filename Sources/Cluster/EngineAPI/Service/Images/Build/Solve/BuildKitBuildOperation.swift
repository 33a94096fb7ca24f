import Builder
import Engine
import EngineTypes
import Shell
import SimBase
import SwarmNode
import Workloads

/// Builds an image from a Dockerfile as BuildKit does. BuildKit calls this a *solve*.
///
/// The operation works through a queue of items, and waits whenever one needs an image pull or a running command. Steps
/// leave no intermediate images: their layers go into the engine's `BuildCache`.
///
/// **Differs from Docker:** stages are built sequentially. Pulled images stay in the engine's image store, and commands
/// run in containers that `docker ps` shows. The image always has the platform of the lab's machines.
///
/// Source: moby/buildkit `frontend/dockerfile/dockerfile2llb/convert.go`; moby/moby
/// `builder/builder-next/exporter/mobyexporter/export.go`.
struct BuildKitBuildOperation: PendingAPIOperation {
  private enum PendingBuildAction: Sendable {
    case tell([BuildKitProgressEvent])
    /// Waits for the registry to return an image's manifest.
    case resolve(ImageReference)
    /// Waits for an image's layers. `reportedLayers` counts those already reported to the client as complete.
    case fetch(ImageReference, reportedLayers: Int)
    case beginStage(Int)
    /// Initialises the stage from its base image, which is present by now.
    case enterStage
    case step(DockerfileInstruction, isTrigger: Bool)
    case endStage
    case export

    static func makeContextTransferReport(title: String, folder: String, byteCount bytes: Int) -> PendingBuildAction {
      // Even an empty transfer takes a client two bytes.
      .tell([.step(title), .progress("transferring \(folder):", current: bytes + 2), .done()])
    }
  }

  /// A line of the lab's own, which is printed before the first step.
  var notice: String?
  let order: BuildKitRequest
  let graph: BuildStageGraph
  var sources: BuildKitInputResolver
  var arguments: BuildArguments
  /// The state of the stage that is being built.
  var stage = BuildKitStageState(on: .scratch(at: .zero))
  private(set) var number = 0
  /// The `RUN` step in progress.
  var running: BuildKitRunStep?
  private(set) var begunAt = Instant.zero

  private var workQueue: [(chore: PendingBuildAction, lines: [Int])] = []
  /// The Dockerfile line numbers of the current work item, for error reports.
  private var lines: [Int] = []
  private var count = (begun: 0, total: 0)
  private var announced: [BuildStageGraph.StageInput] = []
  /// The architecture that `--platform` names for the current stage.
  private var requestedArchitecture: String?

  init(_ order: BuildKitRequest, on architecture: MachineArchitecture) throws(APIError) {
    do throws(BuildKitError) { graph = try BuildStageGraph(order, on: architecture) } catch {
      throw APIError(.invalidParameter, error.message)
    }
    self.order = order
    sources = try BuildKitInputResolver(order.folders)
    arguments = graph.arguments
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    begunAt = context.now
    context.beginStream(headers: [HTTPHeader("Content-Type", "application/json")])
    if let notice { context.sendBuildEvents(.step(notice), .done()) }
    for (reference, lines) in graph.images {
      sources.startPullIfNeeded(
        for: reference, alwaysPull: order.options["image-resolve-mode"] == "pull", at: context.now, on: &node)
      workQueue.append((.tell([.step("[internal] load metadata for \(reference.canonical)")]), []))
      workQueue.append((.resolve(reference), lines))
    }
    workQueue.append(
      (
        .makeContextTransferReport(
          title: "[internal] load .dockerignore", folder: BuildKitRequest.context, byteCount: order.ignoreFileBytes), []
      ))
    workQueue += graph.needed.map { (.beginStage($0), graph.stages[$0].lines) }
    workQueue.append((.export, []))
    processWorkQueue(&context, on: &node)
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard case .notice(let notice) = operationEvent else { return }
    if sources.handleNoticeIfOwnPull(notice) || running?.handleNoticeReturningHasExited(notice, &context) == true {
      processWorkQueue(&context, on: &node)
    }
  }

  mutating func releaseResources(at now: Instant, on node: inout SwarmNode) {
    sources.cancelPulls(at: now, on: &node)
    running?.cleanUp(at: now, on: &node)
  }

  private mutating func processWorkQueue(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    do throws(BuildKitError) {
      try finishRunStep(&context, on: &node)
      while running == nil, !context.isFinished {
        let next = workQueue.removeFirst()
        lines = next.lines
        if let rest = try executeOrDeferWorkItem(next.chore, &context, on: &node) { return prependWorkItem(rest) }
      }
    } catch {
      node.mutateEngineWithoutEvents { [names = order.names ?? []] in $0.recordFailedBuild(of: names) }
      endBuild(with: .failed(BuildKitError(error.message, lines: lines)), &context, on: &node)
    }
  }

  private mutating func prependWorkItem(_ workItem: PendingBuildAction) { workQueue.insert((workItem, lines), at: 0) }

  /// Executes a work item. Returns the item to retry if it has to wait.
  private mutating func executeOrDeferWorkItem(
    _ workItem: PendingBuildAction, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) throws(BuildKitError) -> PendingBuildAction? {
    switch workItem {
    case .tell(let news): for news in news { context.sendBuildEvents(news) }
    case .resolve(let reference):
      if try sources.isPulling(reference), sources.activePull(of: reference, on: node.engine)?.image == nil {
        return workItem
      }
      context.sendBuildEvents(.done())
    case .fetch(let reference, let reportedLayers):
      return try reportLayerDownloadProgress(
        of: reference, reportedLayers: reportedLayers, &context, on: node.engine)
    case .beginStage(let number): try beginStage(index: number, &context, on: node.engine)
    case .enterStage: try initializeStageFromBase(&context, on: &node)
    case .step(let instruction, let isTrigger):
      if let missing = try graph.resolveSources(of: instruction, inStage: number).first(where: needsPullProgressStep) {
        prependWorkItem(workItem)
        beginPullProgressStep(for: missing, title: "FROM", &context, on: node.engine)
        break
      }
      if instruction.changesFiles {
        context.sendBuildEvents(
          .step(
            assignNextStepNumber(
              toTitle: (isTrigger ? "ONBUILD " : "") + stage.configEditor.progressTitle(of: instruction))))
      }
      try executeInstruction(instruction, &context, on: &node)
    case .endStage: sources.stages[number] = stage
    case .export: endBuild(with: .built(try exportImage(&context, on: &node)), &context, on: &node)
    }
    return nil
  }

  private mutating func endBuild(
    with event: BuildKitProgressEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    releaseResources(at: context.now, on: &node)
    context.sendBuildEvents(event)
    context.finishStream()
  }

  // MARK: Stages

  private mutating func beginStage(index number: Int, _ context: inout APIResponseWriter, on engine: Engine)
    throws(BuildKitError)
  {
    let plan = graph.stages[number]
    let platform = plan.platform.isEmpty ? order.options["platform"] ?? "" : plan.platform
    do throws(APIError) { requestedArchitecture = try ImagePlatformParser.parse(platform)?.architecture } catch {
      throw BuildKitError("failed to parse platform \(platform): \(error.message)")
    }
    self.number = number
    count = (0, plan.steps.count(where: \.instruction.changesFiles))
    prependWorkItem(.endStage)
    workQueue.insert(contentsOf: plan.steps.map { (.step($0.instruction, isTrigger: false), $0.lines) }, at: 0)
    prependWorkItem(.enterStage)
    for (name, files) in sources.folders where number == graph.needed.first {
      let title =
        name == BuildKitRequest.context ? "[internal] load build context" : "[context \(name)] load from client"
      prependWorkItem(.makeContextTransferReport(title: title, folder: name, byteCount: files.diskUsage()))
    }
    guard case .image = plan.base else { return }
    count.total += 1
    let title = assignNextStepNumber(toTitle: "FROM")
    if needsPullProgressStep(for: plan.base) {
      beginPullProgressStep(for: plan.base, title: title, &context, on: engine)
    }
  }

  private mutating func initializeStageFromBase(_ context: inout APIResponseWriter, on node: inout SwarmNode)
    throws(BuildKitError)
  {
    stage = try sources.makeStage(basedOn: graph.stages[number].base, on: node.engine)
    stage.architecture = requestedArchitecture ?? stage.architecture ?? node.engine.architecture.rawValue
    // A stage inherits the build arguments of its base stage.
    arguments.resetForNewStage()
    for pair in stage.configEditor.arguments {
      arguments.declareArgument(pair.name, defaultValue: pair.value, isGlobal: false)
    }
    stage.configEditor.arguments = arguments.locals
    stage.configEditor.hasCommand = false
    let triggers = stage.configEditor.config.triggers
    stage.configEditor.config.triggers = []
    if !triggers.isEmpty, order.isPartial { return endBuild(with: .needsWholeContext, &context, on: &node) }
    for text in triggers.reversed() {
      let instruction: DockerfileInstruction
      do throws(DockerfileError) { instruction = try DockerfileInstruction(text) } catch {
        throw BuildKitError(error.reason)
      }
      if instruction.changesFiles { count.total += 1 }
      prependWorkItem(.step(instruction, isTrigger: true))
    }
  }

  /// Returns the title of the next step, with its number: `[build  2/12] RUN make`.
  private mutating func assignNextStepNumber(toTitle title: String) -> String {
    count.begun += 1
    let blanks = String(repeating: " ", count: "\(count.total)".count - "\(count.begun)".count)
    return "[\(graph.showsNames ? graph.stages[number].name + " " : "")\(blanks)\(count.begun)/\(count.total)] \(title)"
  }

  // MARK: Images

  private func needsPullProgressStep(for source: BuildStageGraph.StageInput) -> Bool {
    if case .image = source { !announced.contains(source) } else { false }
  }

  /// Reports to the client that a build step which pulls an image has begun.
  private mutating func beginPullProgressStep(
    for source: BuildStageGraph.StageInput, title: String, _ context: inout APIResponseWriter, on engine: Engine
  ) {
    guard case .image(var reference) = source else { return }
    announced.append(source)
    let coming = sources.activePull(of: reference, on: engine)?.image
    prependWorkItem(coming == nil ? .tell([.done()]) : .fetch(reference, reportedLayers: 0))
    reference.digest = reference.digest ?? coming?.digest
    context.sendBuildEvents(.step("\(title) \(reference.canonical)"))
  }

  private func reportLayerDownloadProgress(
    of reference: ImageReference, reportedLayers: Int, _ context: inout APIResponseWriter, on engine: Engine
  ) throws(BuildKitError) -> PendingBuildAction? {
    let isOnItsWay = try sources.isPulling(reference)
    let layers =
      sources.activePull(of: reference, on: engine)?.progress(at: context.now)
      ?? ((try? engine.findImage(reference.familiar))?.layers ?? []).map { ($0, .complete) }
    var reportedLayers = reportedLayers
    for (layer, state) in layers.dropFirst(reportedLayers) {
      let name = "sha256:" + layer.digest
      let size = Int(layer.downloadSize)
      if case .downloading(let bytes) = state {
        context.sendBuildEvents(.progress(name, current: Int(bytes), total: size, isDone: false))
      }
      guard state == .complete || state == .alreadyExists else { break }
      reportedLayers += 1
      if state == .complete {
        context.sendBuildEvents(.progress(name, current: size, total: size), .progress("extracting " + name))
      }
    }
    if isOnItsWay { return .fetch(reference, reportedLayers: reportedLayers) }
    context.sendBuildEvents(.done())
    return nil
  }

  /// Stores the built image in the engine and returns its ID.
  private mutating func exportImage(_ context: inout APIResponseWriter, on node: inout SwarmNode)
    throws(BuildKitError)
    -> String
  {
    for (key, value) in order.options(withPrefix: "label") {
      _ = stage.configEditor.setLabelReturningHistoryText(key, to: value)
    }
    let image = stage.image
    let now = context.now
    let id = "sha256:\(image.id)"
    context.reportGaps(ofBuilt: image, on: &node)
    guard let written = order.names else {
      node.mutateEngine(at: now) { engine, _ in
        engine.buildCache.insert(.image(image), as: id, description: "result \(id)", at: now)
      }
      return id
    }
    context.sendBuildEvents(
      .step("exporting to image"), .progress("exporting layers"), .progress("writing image \(id)"))
    let recipe = BuildRecipe(order, baseImages: graph.images.map(\.reference), on: node.engine)
    node.mutateEngine(at: now) { engine, out in
      if (try? engine.findImage(id)) == nil { engine.storeImage(image) }
      if let recipe { engine.keepTrimmedRecipe(recipe, of: image.id) }
      engine.emitEvent("create", ofImage: image.id, at: now, into: &out)
    }
    for name in written {
      do throws(APIError) {
        let reference = try ImageReference(name, tag: "")
        try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
          try engine.tagImage(id, as: reference, at: now, into: &out)
        }
        context.sendBuildEvents(.progress("naming to \(reference.canonical)"))
      } catch {
        throw BuildKitError(error.message)
      }
    }
    // BuildKit prints no such line. It is sent as progress, because a terminal clears a finished step's output.
    if let behaviour = node.engine.builtImageDescription(of: image, tags: []) {
      context.sendBuildEvents(.progress(behaviour.message))
    }
    context.sendBuildEvents(.done())
    return id
  }
}

extension APIResponseWriter {
  /// Sends build progress events to the client.
  mutating func sendBuildEvents(_ event: BuildKitProgressEvent...) {
    for event in event { sendBody(DatePlaceholderBuffer(event.json.text + "\n")) }
  }
}

extension DockerfileInstruction {
  /// Whether the instruction can change files. Only such instructions appear as numbered steps in the build output.
  fileprivate var changesFiles: Bool {
    switch kind {
    case .run, .copy, .workdir: true
    default: false
    }
  }
}

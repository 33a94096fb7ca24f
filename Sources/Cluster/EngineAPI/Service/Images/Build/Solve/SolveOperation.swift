import Builder
import Engine
import EngineTypes
import Shell
import SimBase
import SwarmNode
import Workloads

/// Handles `POST /lab/build`: builds an image from a Dockerfile as BuildKit does. BuildKit calls this a *solve*.
///
/// The operation works through a queue of items, and waits whenever one needs an image pull or a running command. Steps
/// leave no intermediate images: their layers go into the engine's `BuildCache`.
///
/// **Differs from Docker:** stages are built sequentially. Pulled images stay in the engine's image store, and commands
/// run in containers that `docker ps` shows. The image always has the platform of the lab's machines.
///
/// Source: moby/buildkit `frontend/dockerfile/dockerfile2llb/convert.go`; moby/moby
/// `builder/builder-next/exporter/mobyexporter/export.go`.
struct SolveOperation: EngineOperation {
  private enum WorkItem: Sendable {
    case tell([BuildEvent])
    /// Waits for the registry to return an image's manifest.
    case resolve(ImageReference)
    /// Waits for an image's layers. `told` is the number of layers already reported as complete.
    case fetch(ImageReference, told: Int)
    case beginStage(Int)
    /// Initialises the stage from its base image, which is present by now.
    case enterStage
    case step(Instruction, isTrigger: Bool)
    case endStage
    case export

    static func transfer(_ title: String, of folder: String, _ bytes: Int) -> WorkItem {
      // Even an empty transfer takes a client two bytes.
      .tell([.step(title), .progress("transferring \(folder):", current: bytes + 2), .done()])
    }
  }

  let order: BuildKitRequest
  let graph: StageGraph
  var sources: BuildKitSources
  var arguments: BuildArguments
  /// The current stage; `number` is its index.
  var stage = BuildKitStage(on: .scratch(at: .zero))
  private(set) var number = 0
  /// The `RUN` step in progress.
  var running: BuildKitRunStep?
  private(set) var begunAt = Instant.zero

  private var workQueue: [(chore: WorkItem, lines: [Int])] = []
  /// The Dockerfile line numbers of the current work item, for error reports.
  private var lines: [Int] = []
  private var count = (begun: 0, total: 0)
  private var announced: [StageGraph.Source] = []

  init(_ body: [UInt8]) throws(APIError) {
    guard let order = BuildKitRequest(body) else {
      throw APIError(.invalidParameter, "the body is not a valid build request: use POST /build or /grpc")
    }
    do throws(SolveError) { graph = try StageGraph(order) } catch { throw APIError(.invalidParameter, error.message) }
    self.order = order
    sources = try BuildKitSources(order.folders)
    arguments = graph.arguments
  }

  mutating func begin(_ context: inout OperationContext, on node: inout SwarmNode) {
    begunAt = context.now
    context.beginStream(headers: [HTTPHeader("Content-Type", "application/json")])
    for (reference, lines) in graph.images {
      sources.requestImage(
        for: reference, anew: order.options["image-resolve-mode"] == "pull", at: context.now, on: &node)
      workQueue.append((.tell([.step("[internal] load metadata for \(reference.canonical)")]), []))
      workQueue.append((.resolve(reference), lines))
    }
    workQueue.append(
      (.transfer("[internal] load .dockerignore", of: BuildKitRequest.context, order.ignoreFileBytes), []))
    workQueue += graph.needed.map { (.beginStage($0), graph.stages[$0].lines) }
    workQueue.append((.export, []))
    resume(&context, on: &node)
  }

  mutating func handle(_ event: OperationEvent, _ context: inout OperationContext, on node: inout SwarmNode) {
    guard case .notice(let notice) = event else { return }
    if sources.handle(notice) || running?.handle(notice, &context) == true { resume(&context, on: &node) }
  }

  mutating func abandon(at now: Instant, on node: inout SwarmNode) {
    sources.cancelPulls(at: now, on: &node)
    running?.cleanUp(at: now, on: &node)
  }

  private mutating func resume(_ context: inout OperationContext, on node: inout SwarmNode) {
    do throws(SolveError) {
      try finishRun(&context, on: &node)
      while running == nil, !context.isFinished {
        let next = workQueue.removeFirst()
        lines = next.lines
        if let rest = try execute(next.chore, &context, on: &node) { return pushFront(rest) }
      }
    } catch {
      end(.failed(SolveError(error.message, lines: lines)), &context, on: &node)
    }
  }

  private mutating func pushFront(_ chore: WorkItem) { workQueue.insert((chore, lines), at: 0) }

  /// Executes a work item. Returns the item to retry if it has to wait.
  private mutating func execute(
    _ chore: WorkItem, _ context: inout OperationContext, on node: inout SwarmNode
  ) throws(SolveError) -> WorkItem? {
    switch chore {
    case .tell(let news): for news in news { context.sendBuildEvents(news) }
    case .resolve(let reference):
      if try sources.isPulling(reference), sources.pull(of: reference, node.engine)?.image == nil { return chore }
      context.sendBuildEvents(.done())
    case .fetch(let reference, let told): return try fetch(reference, told: told, &context, node.engine)
    case .beginStage(let number): try beginStage(number, &context, node.engine)
    case .enterStage: try enterStage(&context, on: &node)
    case .step(let instruction, let isTrigger):
      if let missing = try graph.sources(of: instruction, in: number).first(where: isUnannounced) {
        pushFront(chore)
        announce(missing, as: "FROM", &context, node.engine)
        break
      }
      if instruction.changesFiles {
        context.sendBuildEvents(
          .step(nextStepTitle((isTrigger ? "ONBUILD " : "") + stage.change.title(of: instruction))))
      }
      try executeInstruction(instruction, &context, on: &node)
    case .endStage: sources.stages[number] = stage
    case .export: end(.built(try export(&context, on: &node)), &context, on: &node)
    }
    return nil
  }

  private mutating func end(_ event: BuildEvent, _ context: inout OperationContext, on node: inout SwarmNode) {
    abandon(at: context.now, on: &node)
    context.sendBuildEvents(event)
    context.finish()
  }

  // MARK: Stages

  private mutating func beginStage(_ number: Int, _ context: inout OperationContext, _ engine: Engine)
    throws(SolveError)
  {
    let plan = graph.stages[number]
    do throws(APIError) { _ = try ImagePlatform.parse(plan.platform) } catch {
      throw SolveError("failed to parse platform \(plan.platform): \(error.message)")
    }
    self.number = number
    count = (0, plan.steps.count(where: \.instruction.changesFiles))
    pushFront(.endStage)
    workQueue.insert(contentsOf: plan.steps.map { (.step($0.instruction, isTrigger: false), $0.lines) }, at: 0)
    pushFront(.enterStage)
    for (name, files) in sources.folders where number == graph.needed.first {
      let title =
        name == BuildKitRequest.context ? "[internal] load build context" : "[context \(name)] load from client"
      pushFront(.transfer(title, of: name, files.diskUsage()))
    }
    guard case .image = plan.base else { return }
    count.total += 1
    let title = nextStepTitle("FROM")
    if isUnannounced(plan.base) { announce(plan.base, as: title, &context, engine) }
  }

  private mutating func enterStage(_ context: inout OperationContext, on node: inout SwarmNode) throws(SolveError) {
    stage = try sources.stage(graph.stages[number].base, node.engine)
    // A stage inherits the build arguments of its base stage.
    arguments.beginStage()
    for pair in stage.change.arguments { arguments.declare(pair.name, pair.value, isGlobal: false) }
    stage.change.arguments = arguments.locals
    stage.change.hasCommand = false
    let triggers = stage.change.config.triggers
    stage.change.config.triggers = []
    if !triggers.isEmpty, order.isPartial { return end(.needsWholeContext, &context, on: &node) }
    for text in triggers.reversed() {
      let instruction: Instruction
      do throws(DockerfileError) { instruction = try Instruction(text) } catch { throw SolveError(error.reason) }
      if instruction.changesFiles { count.total += 1 }
      pushFront(.step(instruction, isTrigger: true))
    }
  }

  /// Returns the title of the next step, with its number: `[build  2/12] RUN make`.
  private mutating func nextStepTitle(_ title: String) -> String {
    count.begun += 1
    let blanks = String(repeating: " ", count: "\(count.total)".count - "\(count.begun)".count)
    return "[\(graph.showsNames ? graph.stages[number].name + " " : "")\(blanks)\(count.begun)/\(count.total)] \(title)"
  }

  // MARK: Images

  private func isUnannounced(_ source: StageGraph.Source) -> Bool {
    if case .image = source { !announced.contains(source) } else { false }
  }

  /// Starts the progress step that reports an image's pull.
  private mutating func announce(
    _ source: StageGraph.Source, as title: String, _ context: inout OperationContext, _ engine: Engine
  ) {
    guard case .image(var reference) = source else { return }
    announced.append(source)
    let coming = sources.pull(of: reference, engine)?.image
    pushFront(coming == nil ? .tell([.done()]) : .fetch(reference, told: 0))
    reference.digest = reference.digest ?? coming?.digest
    context.sendBuildEvents(.step("\(title) \(reference.canonical)"))
  }

  private func fetch(
    _ reference: ImageReference, told: Int, _ context: inout OperationContext, _ engine: Engine
  ) throws(SolveError) -> WorkItem? {
    let isOnItsWay = try sources.isPulling(reference)
    let layers =
      sources.pull(of: reference, engine)?.progress(at: context.now)
      ?? ((try? engine.findImage(reference.familiar))?.layers ?? []).map { ($0, .complete) }
    var told = told
    for (layer, state) in layers.dropFirst(told) {
      let name = "sha256:" + layer.digest
      let size = Int(layer.downloadSize)
      if case .downloading(let bytes) = state {
        context.sendBuildEvents(.progress(name, current: Int(bytes), total: size, isDone: false))
      }
      guard state == .complete || state == .alreadyExists else { break }
      told += 1
      if state == .complete {
        context.sendBuildEvents(.progress(name, current: size, total: size), .progress("extracting " + name))
      }
    }
    if isOnItsWay { return .fetch(reference, told: told) }
    context.sendBuildEvents(.done())
    return nil
  }

  /// Stores the built image in the engine and returns its ID.
  private mutating func export(_ context: inout OperationContext, on node: inout SwarmNode) throws(SolveError) -> String
  {
    for (key, value) in order.options("label") { _ = stage.change.setLabel(key, value) }
    let image = stage.image
    let now = context.now
    let id = "sha256:\(image.id)"
    guard let written = order.names else {
      node.updateEngine(at: now) { engine, _ in engine.buildCache.insert(.image(image), as: id, "result \(id)", at: now)
      }
      return id
    }
    context.sendBuildEvents(
      .step("exporting to image"), .progress("exporting layers"), .progress("writing image \(id)"))
    node.updateEngine(at: now) { engine, out in
      if (try? engine.findImage(id)) == nil { engine.storeImage(image) }
      engine.emitEvent("create", ofImage: image.id, at: now, into: &out)
    }
    for name in written {
      do throws(APIError) {
        let reference = try ImageReference(name, tag: "")
        try node.callEngine(at: now) { engine, out throws(EngineError) in
          try engine.tagImage(id, as: reference, at: now, into: &out)
        }
        context.sendBuildEvents(.progress("naming to \(reference.canonical)"))
      } catch {
        throw SolveError(error.message)
      }
    }
    // BuildKit prints no such lines. They are sent as progress, because a terminal clears a finished step's output.
    if let platform = order.options["platform"], !ImagePlatform.isNative(platform) {
      context.sendBuildEvents(
        .progress("Runs on \(StageGraph.platform) like all images of a lab, though built for \(platform)"))
    }
    if let behaviour = node.engine.simulatedBehaviour(of: image, named: []) {
      context.sendBuildEvents(.progress(behaviour.message))
    }
    context.sendBuildEvents(.done())
    return id
  }
}

extension OperationContext {
  /// Sends build progress events to the client.
  mutating func sendBuildEvents(_ event: BuildEvent...) {
    for event in event { send(DatedBytes(event.json.text + "\n")) }
  }
}

extension Instruction {
  /// Whether the instruction can change files, and so is shown as a numbered step.
  fileprivate var changesFiles: Bool {
    switch kind {
    case .run, .copy, .workdir: true
    default: false
    }
  }
}

import Builder
import Crypto
import Engine
import EngineTypes
import Shell
import SimBase
import SwarmNode
import Workloads

/// Handles `POST /build`: builds an image from a Dockerfile step by step, as Docker's classic builder does.
///
/// Each step produces an intermediate image, which later builds use as a cache. Only pulling an image and running a
/// command take time. Failures are reported in the response stream, which starts once the Dockerfile has been parsed.
///
/// **Differs from Docker:** package managers and compilers succeed silently and immediately, and their results are
/// assumed to exist. `--squash` has no effect.
///
/// Source: moby/moby `daemon/builder/dockerfile` (`builder.go`, `dispatchers.go`, `internals.go`, `evaluator.go`).
struct ClassicBuildOperation: PendingAPIOperation {
  /// The image pull or `RUN` command that the build is waiting for.
  private enum AwaitedBuildWork: Sendable {
    /// The build is waiting for the pull of a base image or of a `COPY --from` image.
    case pull(ImagePullID, PullProgressReporter, ClassicBuildPlan.Step)
    /// The build is waiting for the command of a `RUN` step to exit.
    case run(ContainerID, DockerfileInstruction.Command, arguments: [String])
  }

  /// A line of the lab's own, which is printed before the first step.
  var notice: String?
  private let request: ImageBuildRequest
  private let plan: ClassicBuildPlan
  private let contextFiles: FileTree
  private var arguments: BuildArguments
  /// The number of steps started so far.
  private var startedStepCount = 0
  /// The instructions that remain to be executed in the current step. For a `FROM` step, these can include the base
  /// image's `ONBUILD` triggers.
  private var work: [ClassicBuildPlan.Step] = []
  /// The stages started so far, each with its latest image.
  private var stages: [(name: String?, image: Image?)] = []
  private var change = ImageConfigEditor(ImageConfig())
  private var missesCache = false
  /// The images that the Dockerfile has named so far.
  private var bases: SortedMap<String, ImageID> = [:]
  /// The image on which the current step has made another.
  private var superseded: ImageID?
  /// The number of the step with which the current stage began.
  private var stageStart: Int = 0
  private var wait: AwaitedBuildWork?
  /// The output that a quiet build has suppressed; it is sent if the build fails.
  private var suppressedOutput = DatePlaceholderBuffer()

  init(_ request: ImageBuildRequest, _ context: BuildContext) throws(APIError) {
    self.request = request
    plan = try context.makeClassicPlan()
    self.contextFiles = context.files
    arguments = BuildArguments(clientValues: SortedMap(request.arguments.map { ($0.key, $0.value) }))
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    context.beginStream(headers: [HTTPHeader("Content-Type", "application/json")])
    if let notice { sendText(notice + "\n", &context) }
    for warning in plan.warnings { sendText(ClassicBuildOperation.wrapInRedANSIColor(warning), &context) }
    runRemainingSteps(&context, on: &node)
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard let wait, case .notice(let notice) = operationEvent else { return }
    switch wait {
    case .pull(let pull, let story, let step):
      handlePullNotice(notice, of: pull, reporter: story, step: step, &context, on: &node)
    case .run(let container, let command, let arguments):
      switch notice {
      case .output(container, let stream, let bytes):
        let text = String(decoding: bytes, as: UTF8.self)
        sendText(stream == .error ? ClassicBuildOperation.wrapInRedANSIColor(text) : text, &context)
      case .died(container, let code):
        self.wait = nil
        do throws(ClassicBuildError) {
          try finishRunStep(
            in: container, command: command, commandLine: arguments, exitCode: code, &context, on: &node)
          runRemainingSteps(&context, on: &node)
        } catch {
          failBuild(error, &context, on: &node)
        }
      default: break
      }
    }
  }

  private mutating func handlePullNotice(
    _ notice: EngineClientNotification, of pull: ImagePullID, reporter known: PullProgressReporter,
    step: ClassicBuildPlan.Step,
    _ context: inout APIResponseWriter,
    on node: inout SwarmNode
  ) {
    var story = known
    switch notice {
    case .pullProgressed(pull):
      guard let state = node.engine.activePull(pull), state.image != nil else { return }
      for line in story.takeNewProgressLines(state, at: context.now) { sendLineUnlessQuiet(line, &context) }
      wait = .pull(pull, story, step)
    case .pulled(pull, let error):
      wait = nil
      if let error {
        return failBuild(ClassicBuildError(pulling: step, reason: APIError(error).message), &context, on: &node)
      }
      if let image = try? node.engine.findImage(story.reference.familiar) {
        for line in story.finalProgressLines(for: image) { sendLineUnlessQuiet(line, &context) }
      }
      // The missing image is now present, so the step is run again.
      work.insert(step, at: 0)
      runRemainingSteps(&context, on: &node)
    default: break
    }
  }

  mutating func releaseResources(at now: Instant, on node: inout SwarmNode) {
    switch wait {
    case .pull(let pull, _, _): node.mutateEngine(at: now) { engine, _ in engine.cancelPull(pull) }
    case .run(let container, _, _):
      node.mutateEngine(at: now) { engine, out in
        try? engine.removeContainer(.id(container), force: true, withVolumes: true, at: now, into: &out)
      }
    case nil: break
    }
  }

  // MARK: Steps

  private mutating func runRemainingSteps(
    _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    do throws(ClassicBuildError) {
      while wait == nil {
        if let next = work.first {
          work.removeFirst()
          try executeStep(next, &context, on: &node)
          if work.isEmpty && wait == nil { endStep(&context, on: &node) }
        } else if startedStepCount < plan.steps.count {
          let step = plan.steps[startedStepCount]
          if let name = step.stage, stages.contains(where: { $0.name == name }) {
            throw ClassicBuildError("\(name) stage name already used")
          }
          startedStepCount += 1
          sendText("Step \(startedStepCount)/\(plan.steps.count) : \(step.text)", &context)
          sendText("\n", &context)
          work = [step]
        } else {
          return try finishBuild(&context, on: &node)
        }
      }
    } catch {
      failBuild(error, &context, on: &node)
    }
  }

  private mutating func endStep(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    if let id = superseded.take(), let image {
      let isCached = startedStepCount - stageStart <= Self.cachedStepsPerStage + 1
      node.mutateEngine(at: context.now) { engine, _ in
        engine.releaseBuildStep(id, followedBy: image, keepingImage: isCached)
      }
    }
    // An `ARG` before the first stage produces no image.
    if stages.isEmpty { return }
    if startedStepCount == plan.steps.count, let image {
      // Docker's builder does not print this line, but clients ignore lines of this form.
      let names = request.tags.compactMap { try? ImageReference($0) }
      if let behaviour = node.engine.builtImageDescription(of: image, tags: names) {
        sendText(" ---> \(behaviour.message)\n", &context)
      }
    }
    sendText(" ---> \(image?.id.short ?? "")\n", &context)
    let endsStage = startedStepCount == plan.steps.count || plan.steps[startedStepCount].isStage
    guard endsStage, let image else { return }
    if !request.isQuiet {
      context.sendBody(
        ImageTransferProgressMessage.encodeAuxMessage(includesProgressDetail: false) {
          $0.field("ID", "sha256:\(image.id)")
        })
    }
  }

  private mutating func executeStep(
    _ step: ClassicBuildPlan.Step, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) throws(ClassicBuildError) {
    let instruction = step.instruction
    if let flag = instruction.buildKitOnlyFlag { throw ClassicBuildError(modernFlag: flag) }
    switch instruction.kind {
    case .from(let name, let stage, let platform):
      try beginStage(baseImage: name, stageName: stage, platform: platform, step: step, &context, on: &node)
    case .arg(let pairs): try declareArguments(pairs, from: instruction, &context, on: &node)
    case .run(let command): try startRunStep(command, &context, on: &node)
    case .copy(let sources, let target, let from, let owner, let isAddition):
      let copy = try ClassicBuildCopyStep(sources, target, from, owner, isAddition: isAddition, change, instruction)
      try self.executeCopyStep(copy, of: step, &context, on: &node)
    default:
      let said: String?
      do throws(ImageConfigEditor.InstructionError) {
        said =
          try step.isLiteral
          ? change.applyUnexpandedLabelInstruction(instruction)
          : change.applyInstructionReturningHistoryText(instruction)
      } catch {
        throw ClassicBuildError(error.message)
      }
      let note = said ?? ""
      if case .workdir = instruction.kind {
        try commitConfigOnlyStep(
          command: change.shell + ["#(nop) \(note)"], creatingDirectory: change.config.workingDirectory, &context,
          on: &node)
      } else {
        try commitConfigOnlyStep(command: change.shell + ["#(nop) ", note], &context, on: &node)
      }
    }
  }

  private var image: Image? { stages.last?.image }

  // MARK: Stages

  private mutating func beginStage(
    baseImage name: String, stageName stage: String?, platform: String?, step: ClassicBuildPlan.Step,
    _ context: inout APIResponseWriter,
    on node: inout SwarmNode
  ) throws(ClassicBuildError) {
    var globals = ImageConfigEditor(ImageConfig())
    globals.arguments = arguments.globals
    var requested = request.architecture
    if let platform, !platform.isEmpty {
      let wanted = try globals.expandVariablesForClassicBuild(in: platform, of: step.instruction)
      do throws(APIError) { requested = try ImagePlatformParser.parse(wanted)?.architecture ?? requested } catch {
        throw ClassicBuildError("failed to parse platform \(wanted): \(error.message)")
      }
    }
    let expanded = try globals.expandVariablesForClassicBuild(in: name, of: step.instruction)
    if expanded.isEmpty { throw ClassicBuildError("base name (\(name)) should not be blank") }
    var base: Image?
    if let earlier = stages.last(where: { $0.name == expanded.lowercased() }) {
      base = earlier.image
    } else if expanded != "scratch" {
      guard let found = try findOrPullImage(expanded, for: step, at: context.now, on: &node) else { return }
      base = found
    }
    arguments.resetForNewStage()
    missesCache = false
    stageStart = startedStepCount
    architecture = requested ?? base?.architecture ?? node.engine.architecture.rawValue
    stages.append((stage, base))
    change = ImageConfigEditor(base?.config ?? ImageConfig())
    if !change.config.env.contains(where: { $0.hasPrefix("PATH=") }) { change.config.env.append(Self.defaultPath) }
    change.author = base?.author ?? ""
    let triggers = change.config.triggers
    change.config.triggers = []
    if triggers.isEmpty { return }
    sendText("# Executing \(triggers.count) build trigger\(triggers.count > 1 ? "s" : "")", &context)
    sendText("\n", &context)
    for text in triggers {
      do throws(DockerfileError) {
        work.append(ClassicBuildPlan.Step(instruction: try DockerfileInstruction(text), text: text))
      } catch {
        throw ClassicBuildError(error.reason)
      }
    }
  }

  /// Returns a local image, or starts pulling it and returns nil.
  private mutating func findOrPullImage(
    _ name: String, for step: ClassicBuildPlan.Step, at now: Instant, on node: inout SwarmNode
  ) throws(ClassicBuildError) -> Image? {
    let reference: ImageReference?
    do throws(ImageReference.ParseError) { reference = try ImageReference(name).withDefaultTag } catch {
      if let image = try? node.engine.findImage(name) { return image }
      throw ClassicBuildError(error.message)
    }
    let wasPulled = pulled.contains(name)
    if !request.pulls || wasPulled, let image = try? node.engine.findImage(name) {
      bases[name] = image.id
      return image
    }
    guard let reference, !wasPulled else { throw ClassicBuildError("No such image: \(name)") }
    pulled.append(name)
    let known = (try? node.engine.findImage(name))?.id
    let pull = node.mutateEngineAndDeliverEvents(at: now) { engine, _ in
      engine.beginPull(reference, platform: .nativeIfAvailable, at: now)
    }
    wait = .pull(pull, PullProgressReporter(reference, previousImage: known), step)
    return nil
  }

  /// The image names that this build has already tried to pull.
  private var pulled: [String] = []
  /// The architecture of the current stage.
  private var architecture: String = ""

  private mutating func declareArguments(
    _ pairs: [DockerfileInstruction.NameValuePair], from instruction: DockerfileInstruction,
    _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) throws(ClassicBuildError) {
    var noted: [String] = []
    for pair in pairs {
      var value: String?
      if let given = pair.value {
        var scope = change
        if stages.isEmpty { scope.arguments = arguments.globals }
        value = try scope.expandVariablesForClassicBuild(in: given, of: instruction)
      }
      arguments.declareArgument(pair.name, defaultValue: value, isGlobal: stages.isEmpty)
      noted.append(pair.name + (value.map { "=\($0)" } ?? ""))
    }
    if stages.isEmpty { return }
    change.arguments = arguments.locals
    try commitConfigOnlyStep(
      command: change.shell + ["#(nop) ", "ARG \(noted.joined(separator: " "))"], &context, on: &node)
  }

  // MARK: Images

  private mutating func tryReuseCachedImage(
    forCommand commandLine: [String], _ context: inout APIResponseWriter, on node: SwarmNode
  )
    -> Bool
  {
    if request.ignoresCache || missesCache { return false }
    let known = node.engine.childImages(of: image?.id).first { child in
      child.step == commandLine && child.config == change.config && request.mayUseAsBuildCache(child, on: node.engine)
        && node.engine.architectureName(of: child) == architecture && child.ownHistory.last?.record.isKnown == true
    }
    guard let known else {
      missesCache = true
      return false
    }
    sendText(" ---> Using cache\n", &context)
    setCurrentImage(known)
    return true
  }

  private mutating func setCurrentImage(_ image: Image) { stages[stages.count - 1].image = image }

  /// Commits the image for a step that changes only the image config. For `WORKDIR`, the step also creates the
  /// directory.
  private mutating func commitConfigOnlyStep(
    command commandLine: [String], creatingDirectory directory: String? = nil, _ context: inout APIResponseWriter,
    on node: inout SwarmNode
  ) throws(ClassicBuildError) {
    if tryReuseCachedImage(forCommand: commandLine, &context, on: node) { return }
    let now = context.now
    var layer: Image.Layer?
    if let directory {
      let before = image.map { node.engine.initialFileSystem(of: $0) } ?? FileTree()
      var after = before
      do throws(FileError) {
        if !after.isDirectory(directory) { try after.makeDirectory(directory, createsParents: true, at: now) }
      } catch {
        throw ClassicBuildError("Cannot mkdir: \(directory) is not a directory")
      }
      layer = Image.Layer(from: before, to: after)
    }
    let container = try createStepContainer(command: commandLine, &context, on: &node)
    commitIntermediateImage(adding: layer, command: commandLine, at: now, on: &node)
    if request.removes { removeStepContainer(container, &context, on: &node) }
  }

  private mutating func commitIntermediateImage(
    adding layer: Image.Layer?, command commandLine: [String], record: BuildRecord = .complete, at now: Instant,
    on node: inout SwarmNode
  ) {
    let config = change.config
    let author = change.author
    let base = node.engine.imageWithLayerContentsLoaded(image ?? Image.scratch(at: now))
    var made = base.makeChildImage(
      layer: layer, config: config, step: commandLine, author: author, record: record,
      dockerVersion: node.engine.dockerVersion.release.number,
      at: now)
    made.architecture = architecture
    let sealed = made.withComputedID()
    superseded = image?.id
    node.mutateEngine(at: now) { engine, out in
      engine.storeImage(sealed)
      engine.emitEvent("create", ofImage: sealed.id, at: now, into: &out)
    }
    setCurrentImage(sealed)
  }

  /// Creates the container for a build step. If the stage is `FROM scratch` and has no image yet, no container is
  /// created and a made-up ID is returned.
  private mutating func createStepContainer(
    command commandLine: [String], environment: [String] = [], _ context: inout APIResponseWriter,
    on node: inout SwarmNode
  ) throws(ClassicBuildError) -> ContainerID {
    let now = context.now
    var container = ContainerID(hashOf: "\(startedStepCount) \(commandLine.joined(separator: " "))")
    if let image {
      let spec = EngineContainerSpec(
        buildStepCommand: commandLine, on: image, environment: environment, network: request.networkMode,
        hosts: request.extraHosts)
      do throws(APIError) {
        container = try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
          try engine.createContainer(spec, isBuildStep: true, at: now, into: &out)
        }
      } catch {
        throw ClassicBuildError(error.message)
      }
    }
    sendText(" ---> Running in \(container.short)\n", &context)
    return container
  }

  private mutating func removeStepContainer(
    _ container: ContainerID, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    let now = context.now
    node.mutateEngine(at: now) { engine, out in
      try? engine.removeContainer(.id(container), force: true, withVolumes: true, at: now, into: &out)
    }
    sendText(" ---> Removed intermediate container \(container.short)\n", &context)
  }

  // MARK: Commands

  private mutating func startRunStep(
    _ command: DockerfileInstruction.Command, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) throws(ClassicBuildError) {
    var tokens = change.commandArguments(of: command)
    if command.arguments.isEmpty { tokens = change.shell }
    change.arguments = arguments.locals
    let own = Set(change.config.env.map { $0.prefix { $0 != "=" } })
    let given = change.arguments.filter { !own.contains($0.name[...]) }
    let counted = arguments.argumentsAffectingBuildCache(given).map { "\($0.name)=\($0.value ?? "")" }
    // A command's build arguments are part of its cache key and history entry.
    let noted = counted.isEmpty ? tokens : ["|\(counted.count)"] + counted + tokens
    if tryReuseCachedImage(forCommand: noted, &context, on: node) { return }
    let environment = change.config.env + given.map { "\($0.name)=\($0.value ?? "")" }
    let container = try createStepContainer(command: tokens, environment: environment, &context, on: &node)
    let now = context.now
    do throws(APIError) {
      try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        _ = try engine.attachClient(to: .id(container), at: now, into: &out)
        try engine.startContainer(.id(container), at: now, into: &out)
      }
    } catch {
      let isNothing = image == nil
      let reason = isNothing ? EngineError.launch(.noSuchFile(tokens.first ?? "")).message : error.message
      throw ClassicBuildError(reason, container: isNothing ? nil : container)
    }
    wait = .run(container, command, arguments: noted)
  }

  private mutating func finishRunStep(
    in container: ContainerID, command: DockerfileInstruction.Command, commandLine: [String], exitCode code: Int32,
    _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) throws(ClassicBuildError) {
    if code != 0 {
      if let notice = context.reportFailure(ofBuildStep: container, on: &node) { sendText(notice, &context) }
      let line = change.commandArguments(of: command).filter { !$0.isEmpty }.joined(separator: " ")
      throw ClassicBuildError(
        "The command '\(line)' returned a non-zero code: \(code)", code: code, container: container)
    }
    let now = context.now
    let layer = node.mutateEngineAndDeliverEvents(at: now) { engine, _ in
      try? engine.makeLayerFromChanges(of: .id(container), at: now)
    }
    let record = node.engine.record(ofBuildStep: container)
    commitIntermediateImage(adding: layer, command: commandLine, record: record, at: now, on: &node)
    if request.removes { removeStepContainer(container, &context, on: &node) }
    if work.isEmpty { endStep(&context, on: &node) }
  }

  // MARK: Files

  private mutating func executeCopyStep(
    _ copy: ClassicBuildCopyStep, of step: ClassicBuildPlan.Step, _ context: inout APIResponseWriter,
    on node: inout SwarmNode
  ) throws(ClassicBuildError) {
    var source = contextFiles
    var record = BuildRecord.complete
    if let from = copy.from {
      guard let origin = try findStageOrImage(from, for: step, at: context.now, on: &node) else { return }
      source = node.engine.initialFileSystem(of: origin)
      record = CompilerOutputStubber(of: origin).addPlaceholders(
        forMissingSources: copy.sources, to: &source, at: context.now)
    }
    let before = image.map { node.engine.initialFileSystem(of: $0) } ?? FileTree()
    var after = before
    let digest = try copy.copyFilesReturningDigest(
      from: source, into: &after, workingDirectory: change.config.workingDirectory,
      isImageKnown: image.map(node.engine.knowsContents(of:)) ?? true, at: context.now)
    if let owner = copy.owner, let notice = ClassicBuildCopyStep.notice(ofGuessedOwner: owner, in: before) {
      sendText(notice + "\n", &context)
    }
    let arguments = change.shell + ["#(nop) \(copy.name) \(digest) in \(copy.target) "]
    if tryReuseCachedImage(forCommand: arguments, &context, on: node) { return }
    commitIntermediateImage(
      adding: Image.Layer(from: before, to: after), command: arguments, record: record, at: context.now, on: &node)
  }

  /// Returns the stage or image that `COPY --from` names; nil while the image is being pulled.
  private mutating func findStageOrImage(
    _ name: String, for step: ClassicBuildPlan.Step, at now: Instant, on node: inout SwarmNode
  ) throws(ClassicBuildError) -> Image? {
    guard let number = stages.firstIndex(where: { $0.name == name.lowercased() }) ?? Int(name) else {
      return try findOrPullImage(name, for: step, at: now, on: &node)
    }
    if number == stages.count - 1 {
      throw ClassicBuildError("invalid from flag value \(name): refers to current build stage")
    }
    guard stages.indices.contains(number) else {
      throw ClassicBuildError("invalid from flag value \(name): index out of bounds")
    }
    return stages[number].image ?? .scratch(at: now)
  }

  // MARK: Finishing

  private mutating func finishBuild(
    _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) throws(ClassicBuildError) {
    guard let image else { throw ClassicBuildError("No image was generated. Is your Dockerfile empty?") }
    let unused = arguments.unused
    if !unused.isEmpty {
      sendText("[Warning] One or more build-args [\(unused.joined(separator: " "))] were not consumed\n", &context)
    }
    sendText("Successfully built \(image.id.short)\n", &context)
    let now = context.now
    let recipe = BuildRecipe(request, bases: bases)
    node.mutateEngine(at: now) { engine, _ in engine.keepTrimmedRecipe(recipe, of: image.id) }
    context.reportGaps(ofBuilt: image, on: &node)
    for tag in request.tags {
      guard let reference = try? ImageReference(tag) else { continue }
      do throws(APIError) {
        try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
          try engine.tagImage(image.id.description, as: reference, at: now, into: &out)
        }
      } catch {
        throw ClassicBuildError(error.message)
      }
      sendText("Successfully tagged \(reference.withDefaultTag.familiar)\n", &context)
    }
    if request.isQuiet { context.sendBody(ImageTransferProgressMessage.encodeStreamText("sha256:\(image.id)\n")) }
    context.finishStream()
  }

  private mutating func failBuild(
    _ failure: ClassicBuildError, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    node.mutateEngineWithoutEvents { [tags = request.tags] in $0.recordFailedBuild(of: tags) }
    if failure.needsInternet { context.reportGaps([.missingInternet], on: &node) }
    if let container = failure.container, request.alwaysRemoves { removeStepContainer(container, &context, on: &node) }
    if request.isQuiet { context.sendBody(suppressedOutput) }
    context.sendBody(ImageTransferProgressMessage.encodeError(failure.message, code: failure.code))
    context.finishStream()
  }

  private mutating func sendText(_ text: String, _ context: inout APIResponseWriter) {
    sendLineUnlessQuiet(ImageTransferProgressMessage.encodeStreamText(text), &context)
  }

  private mutating func sendLineUnlessQuiet(_ line: DatePlaceholderBuffer, _ context: inout APIResponseWriter) {
    if request.isQuiet { suppressedOutput.append(line) } else { context.sendBody(line) }
  }

  private static func wrapInRedANSIColor(_ text: String) -> String { "\u{1B}[91m\(text)\u{1B}[0m" }

  /// Each step's image repeats the layers and history of all before it, so keeping every one takes quadratic memory.
  private static let cachedStepsPerStage: Int = 128

  static let defaultPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
}

import EngineTypes
import SimBase
import Workloads

extension ImageFacts {
  /// Works out what a Dockerfile gives an image, without building it. `baseConfig` returns what is known about a
  /// base image. Returns nil if a build would fail.
  public init?(
    _ reference: ImageReference, dockerfile: Dockerfile, target: String?, arguments given: SortedMap<String, String>,
    baseConfig: (ImageReference) -> ImageConfig?
  ) {
    var arguments = BuildArguments(clientValues: given)
    var stages: [(name: String?, config: ImageConfig)] = []
    var editor = ImageConfigEditor(ImageConfig())
    let target = target?.lowercased()
    instructions: for instruction in dockerfile.instructions {
      switch instruction.kind {
      case .from(let image, let name, _):
        if target != nil, stages.last?.name == target { break instructions }
        editor = ImageConfigEditor(ImageConfig())
        editor.arguments = arguments.globals
        guard let base = try? editor.expandVariables(in: image, of: instruction) else { return nil }
        let parent = stages.last { $0.name == base.lowercased() }?.config
        editor = ImageConfigEditor(parent ?? (try? ImageReference(base)).flatMap(baseConfig) ?? ImageConfig())
        arguments.resetForNewStage()
        stages.append((name?.lowercased(), editor.config))
      case .arg(let pairs):
        for pair in pairs {
          let value = pair.value.flatMap { try? editor.expandVariables(in: $0, of: instruction) }
          arguments.declareArgument(pair.name, defaultValue: value, isGlobal: stages.isEmpty)
        }
        editor.arguments = stages.isEmpty ? arguments.globals : arguments.locals
      default:
        // An instruction may fail here only because it uses a variable of an unknown base image.
        _ = try? editor.applyInstructionReturningHistoryText(instruction)
        if !stages.isEmpty { stages[stages.count - 1].config = editor.config }
      }
    }
    guard let stage = stages.last, target == nil || stage.name == target else { return nil }
    self.init(reference, origin: .dockerfile, config: stage.config)
  }
}

import ImageCatalog
import SimBase

// What happens when a container runs one of its image's tools that the lab knows by name only.

extension Persona {
  /// Returns whether the catalogue lists a tool for this image, which has no model.
  func isListedToolOfUnknownImage(_ name: String) -> Bool {
    runsAnything && catalogModel?.ownTools.contains(name) == true
  }

  /// Returns whether a name is that of an interpreter, or of a tool that the catalogue lists for this image.
  public func isListedTool(_ name: String) -> Bool {
    Self.interpreters.contains(name) || catalogModel?.ownTools.contains(name) == true
  }

  /// Returns whether a command runs an application through a tool such as `npx`, so that a server can stand in for it.
  func launchesApplication(_ commandLine: [String]) -> Bool {
    guard commandLine.count > 1, !Self.isFiniteAction(commandLine) else { return false }
    let name = LocallyBuiltImage.baseName(commandLine[0])
    return ImageTools.launchers.contains(name) && hasTool(named: name)
      && KnownServerCommandLine.recognizeServer(commandLine, in: "/") == nil
  }

  /// Returns whether a command only prepares an application, as `pip install` does. A start script goes on without it.
  public func isPreparation(_ commandLine: [String]) -> Bool {
    let name = LocallyBuiltImage.baseName(commandLine.first ?? "")
    return ImageTools.installers.contains(name) || ImageTools.launchers.contains(name)
      || commandLine.dropFirst().starts(with: ["-m", "pip"]) || isListedToolOfUnknownImage(name)
  }

  public static func skippedStepMessage(tool: String) -> String {
    "swarmlab: the lab cannot run \(tool), so this step is skipped"
  }

  static func isFiniteAction(_ commandLine: [String]) -> Bool {
    let tool = LocallyBuiltImage.baseName(commandLine.first ?? "")
    let arguments = commandLine.dropFirst()
    // Maven and Gradle run several goals in turn, and the last one may start the application.
    let lastGoal = ["gradle", "mvn"].contains(tool) ? arguments.last { !$0.hasPrefix("-") } : nil
    let action = lastGoal ?? arguments.first ?? ""
    return ImageTools.finiteTools.contains(tool) || ImageTools.finiteActions.contains(action)
      || ImageTools.finiteActionsByTool[tool]?.contains(action) == true
  }
}

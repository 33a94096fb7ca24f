import Applications
import DockerCLI
import EngineTypes
import ServiceReading
import SimBase

/// Writes a stack's paths so that they mean the same in another checkout, and with another home folder.
struct PortablePaths {
  /// The folder of the first stack file.
  private let folder: String
  private let workingDirectory: String
  /// The stack files as they are written.
  private let text: String
  /// The variables of the environment that the stack files use, and that hold a folder.
  private let variables: [(key: String, value: String)]

  init(of plan: ExperimentPlan) {
    folder = plan.stacks[0].folder
    workingDirectory = plan.files.workingDirectory
    text = plan.stackFileTexts.map(\.text).joined()
    variables = plan.files.variables.filter { $0.value.hasPrefix("/") }.map { ($0.key, cleanPath($0.value)) }
  }

  func portable(_ path: String) -> String {
    guard path.hasPrefix("/"), ![" ", "\"", "'", "["].contains(where: { text.includes($0 + path) }) else { return path }
    let (own, other) = (folder.split(separator: "/"), path.split(separator: "/"))
    let common = zip(own, other).prefix { $0 == $1 }.count
    let relative = (own.dropFirst(common).map { _ in ".." } + other.dropFirst(common)).joined(separator: "/")
    if [folder, workingDirectory].contains(where: path.isWithin) || text.includes(relative) { return "./" + relative }
    let variable = variables.filter { path.isWithin(folder: $0.value) }.max { $0.value.count < $1.value.count }
    return variable.map { "${\($0.key)}" + path.dropFirst($0.value.count) } ?? path
  }

  func absolute(_ path: String) -> String {
    if path.hasPrefix("./") { return cleanPath(folder + "/" + path) }
    guard let match = path.wholeMatch(of: /\$\{(\w+)\}(.*)/) else { return path }
    return cleanPath("/" + (variables.first { $0.key == match.1 }?.value ?? "") + match.2)
  }

  /// Changes the sources of mounts and the files of configs and secrets, in a stack file in long syntax.
  func mapPaths(in value: JSON, _ change: (String) -> String) -> JSON {
    if let elements = value.array { return .array(elements.map { mapPaths(in: $0, change) }) }
    guard let fields = value.fields else { return value }
    return .object(
      fields.map { field in
        let path = ["source", "file"].contains(field.key) ? field.value.string : nil
        return JSON.Field(field.key, path.map { .string(change($0)) } ?? mapPaths(in: field.value, change))
      })
  }
}

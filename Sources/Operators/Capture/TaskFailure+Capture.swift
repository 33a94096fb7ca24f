import Causes
import EngineTypes
import SimBase

extension TaskFailure {
  /// Reads why a task of a capture ended. Returns nil if it did not fail, or if the capture does not say why.
  package init?(captured task: JSON) {
    let failure = task["Failure"]
    guard let kind = failure["Kind"].string.flatMap(Kind.init) else { return nil }
    self.init(kind, exitCode: failure["ExitCode"].int.map { Int(clamping: $0) })
  }

  /// Returns the value of `Failure` for a task as a manager lists it; nil if the task did not fail.
  static func captureValue(ofListed task: JSON) -> JSON? {
    let error = task["Status"]["Err"].string ?? ""
    guard let failure = TaskFailure(state: task["Status"]["State"].string ?? "", error: error) else { return nil }
    let mounts = task["Spec"]["ContainerSpec"]["Mounts"].array ?? []
    let named = mounts.first { mount in
      guard let source = mount["Source"].string, !source.isEmpty else { return false }
      if mount["Type"] == "volume" { return error.includes("/\(source)/") || error.includes(" \(source):") }
      return error.hasSuffix(": " + source)
    }
    return [
      "Kind": .string(failure.kind.rawValue), "ExitCode": failure.exitCode.map { .int(Int64($0)) } ?? .null,
      "MountTarget": named?["Target"] ?? .null,
    ]
  }
}

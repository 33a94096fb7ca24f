import EngineTypes

/// A command that a student ran, as the teacher sees it.
package struct StudentCommand: Sendable {
  package var script: String
  var machine: String
  /// The end of the command's output, without escape sequences.
  var output: String
  /// The exit status, or nil if the command was killed.
  package var exitStatus: Int?
  /// Whether the command failed, although the lesson did not plan that and the student did not interrupt it.
  package var isFailure: Bool
  /// When the command ended, in seconds since 1970.
  var endedAt: Int64

  /// How much of the end of a command's output is kept.
  static let outputByteLimit: Int = 3000
  static let maxScriptLength: Int = 1000

  package var json: JSON {
    [
      "command": .string(script), "machine": .string(machine), "output": .string(output),
      "status": exitStatus.map { .int(Int64($0)) } ?? .null, "failed": .bool(isFailure), "endedAt": .int(endedAt),
    ]
  }
}

extension StudentCommand {
  init?(jsonLine: ArraySlice<UInt8>) {
    guard let json = try? JSON.parse(Array(jsonLine)), let script = json["command"].string else { return nil }
    self.script = script
    machine = json["machine"].string ?? ""
    output = json["output"].string ?? ""
    exitStatus = json["status"].int.map { Int($0) }
    isFailure = json["failed"] == true
    endedAt = json["endedAt"].int ?? 0
  }
}

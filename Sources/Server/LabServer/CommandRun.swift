import EngineTypes
import HTTP
import LabStore
import SimBase

/// A network command that somebody runs on a node or beside them, and waits for.
final class CommandRun {
  private let done: (CommandRun) -> Void
  /// What it has written, and its code once it has ended.
  private(set) var output: [UInt8] = []
  private(set) var errors: [UInt8] = []
  private(set) var code: Int32?

  /// Who takes what it writes as it comes; nothing is kept then.
  var follower: ((_ bytes: [UInt8], _ isError: Bool) -> Void)?

  /// Who takes the files that it saves.
  var save: (_ path: String, _ bytes: [UInt8]) -> Void = { _, _ in }

  /// More than this is not kept.
  private static let limit = 16 << 20

  init(then done: @escaping (CommandRun) -> Void) { self.done = done }

  func write(_ bytes: [UInt8], isError: Bool) {
    if let follower { return follower(bytes, isError) }
    if output.count + errors.count + bytes.count > CommandRun.limit { return }
    if isError { errors += bytes } else { output += bytes }
  }

  func exit(_ code: Int32) {
    self.code = code
    done(self)
  }
}

extension LabServer {
  /// Runs a command, and answers once it has ended. With `"follow":true` a line of JSON goes out for each piece of
  /// `output` or `errors` and for each file to `save`, and the last has the `code`. Who hangs up ends it.
  package func run(_ body: JSON, _ connection: HTTPConnection) {
    let words = body["words"].array?.compactMap(\.string) ?? []
    if words.isEmpty {
      return refuse(connection, 400, "which command? {\"words\":[\"curl\",\"web\"],\"node\":\"node1\"}")
    }
    let name = body["node"].string
    let node = name.flatMap(machine(named:))
    if let name, node == nil { return refuse(connection, 404, "the lab has no node \(name)") }
    let run = CommandRun { [self] run in
      connection.request = nil
      let last = json {
        $0.field("output", String(decoding: run.output, as: UTF8.self))
        $0.field("errors", String(decoding: run.errors, as: UTF8.self))
        $0.field("code", Int(run.code ?? 0))
      }
      if run.follower == nil { return answer(connection, last) }
      connection.send(last)
      connection.end()
    }
    if body["follow"].bool == true {
      connection.begin(EngineResponse(status: 200, headers: [HTTPHeader("Content-Type", "application/x-ndjson")]))
      run.follower = { [self] bytes, isError in
        connection.send(json { $0.field(isError ? "errors" : "output", String(decoding: bytes, as: UTF8.self)) })
      }
      run.save = { [self] path, bytes in
        connection.send(
          json {
            $0.field("save", path)
            $0.field("content", Base64.text(bytes))
          })
      }
    }
    let id = number(.command(run))
    connection.request = id
    submit(.run(id, node: node, words))
  }
}

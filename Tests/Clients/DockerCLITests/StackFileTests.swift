import DockerCLI
import EngineTypes
import SimBase
import Testing

/// Stack files with the results of docker 28.2.2.
///
/// A case of `stack-files.txt`: `#` its name, `a` and `b` the lines of `a.yml` and `b.yml`, `$` the arguments after
/// `docker stack`; then `|` the output, `!` the errors without a logger's date, `>` the services that were made, `=`
/// the status.
@Suite struct StackFileTests {
  private static let cases = Golden.read("stack-files.txt").trimmed().splitKeepingEmpty(separatedBy: "\n\n")

  @Test("stack files load to the same result as with the real docker CLI", arguments: cases)
  func agrees(text: String) {
    let lines = text.splitKeepingEmpty(separatedBy: "\n")
    func part(_ mark: Character) -> String {
      lines.filter { $0.first == mark }.map { $0.dropFirst(2) + "\n" }.joined()
    }
    let host = FakeHost()
    host.workingDirectory = "/home/me"
    host.variables["SET"] = "v"
    host.files = ["/home/me/a.yml": part("a"), "/home/me/b.yml": part("b"), "/home/me/e.env": "A=file\r\n"].mapValues {
      Array($0.utf8)
    }
    var made = ""
    host.engine = FakeEngine(now: Timestamp(unixNanoseconds: 0), answers: [:])
    host.engine?.script = { request in
      if request.target.hasSuffix("/services/create") {
        made += String(decoding: request.body, as: UTF8.self).trimmed() + "\n"
      }
      return Self.answer(to: request)
    }
    let status = DockerCommandLine.run(["stack"] + part("$").trimmed().splitKeepingEmpty(separatedBy: " "), in: host)
    #expect(host.outputText == part("|"))
    #expect(host.errorText.replacing("time=\"1970-01-01T00:00:00Z\" ", with: "") == part("!"))
    #expect(made == part(">"))
    #expect("\(status)\n" == part("="))
  }

  /// A manager without stacks that has every external network, and lists a secret and a config `key`.
  private static func answer(to request: EngineRequest) -> EngineResponse {
    var (status, body) = (200, "[]")
    switch request.target.prefix(while: { $0 != "?" }).split(separator: "/").dropFirst().map(String.init) {
    case _ where request.method == "POST": body = #"{"ID":"x"}"#
    case ["info"]: body = #"{"Swarm":{"ControlAvailable":true}}"#
    case ["secrets"], ["configs"]: body = #"[{"ID":"idkey","Spec":{"Name":"key"}}]"#
    case let path where path.count > 1:
      (status, body) = path[0] == "networks" ? (200, #"{"Scope":"swarm"}"#) : (404, "{}")
    default: break
    }
    return EngineResponse(status: status, body: Array(body.utf8))
  }
}

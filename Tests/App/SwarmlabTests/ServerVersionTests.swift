import Foundation
import OSSupport
import Testing

/// Tests the commands on a lab whose server reports another build. A stand-in answers on the lab's control socket.
@Suite(.enabled(if: Command.has("python3"))) struct ServerVersionTests {
  private func run(_ script: String, servedBy build: String) throws -> [String] {
    let prelude = """
      cat >server.py <<'END'
      import http.server, os, socketserver, sys
      class Handler(http.server.BaseHTTPRequestHandler):
          def do_GET(self):
              body = b'{"build":"\(build)","nodes":[]}'
              self.wfile.write(b"HTTP/1.1 200 OK\\r\\nContent-Length: %d\\r\\n\\r\\n%s" % (len(body), body))
          protocol_version = "HTTP/1.1"
      server = socketserver.ThreadingUnixStreamServer("stand-in.sock", Handler)
      os.rename("stand-in.sock", sys.argv[1])
      if child := os.fork():
          print(child, flush=True)
          os._exit(0)
      os.close(1)
      server.serve_forever()
      END
      swarmlab up --workers 0 >&2; swarmlab docker volume create work >&2
      standIn=$(python3 server.py "$XDG_RUNTIME_DIR/swarmlab/lab/.control.sock"); trap 'kill -9 $standIn' EXIT

      """
    return try Command().script(prelude + script).lines
  }

  @Test(arguments: ["status", "dashboard", "exec manager1 true", "save a.swarmlab", "chaos ls", "up --workers 1"])
  func aCommandRefusesAnotherVersionAndNamesTheRemedy(words: String) throws {
    let lines = try run("swarmlab \(words) 2>&1 || echo status $?", servedBy: "0.9.0+a.b")
    let refusal =
      "swarmlab: lab lab is served by swarmlab 0.9.0, and this is \(BuildVersion.version). "
      + "`swarmlab stop` and then `swarmlab up` restart it with all its data."
    #expect(lines == [refusal, "status 1"])
  }

  @Test func aLabOfAnotherVersionIsListedAndStopsWithItsData() throws {
    let lines = try run(
      "swarmlab ls | grep -o running; swarmlab stop >&2; swarmlab up >&2; swarmlab docker volume ls -q",
      servedBy: "0.9.0+a.b")
    #expect(lines == ["running", "work"])
  }

  @Test func anotherBuildOfThisVersionIsAccepted() throws {
    let lines = try run("swarmlab status | grep -o 'is running'", servedBy: BuildVersion.version + "+a.b")
    #expect(lines == ["is running"])
  }
}

import EngineTypes
import SimBase
import Simulation
import Testing

@testable import BuildKit

@Suite struct BuildKitServerTests {
  private let shop = BuildKitFixture()

  @Test("the server requests only the context files that the Dockerfile uses and that are not ignored") func fetching()
  {
    shop.files = [
      "a": "a", "large": String(repeating: "x", count: 3 << 20), ".dockerignore": "# no\r\n/x/\r\n! ./y\r\n",
    ]
    #expect(shop.build("FROM scratch\nCOPY ./a /\n").image != nil)
    #expect(shop.askedFor.last?.filter { $0.name == "exclude-patterns" }.map(\.value) == ["x", "%21y"])
    #expect(shop.build("FROM scratch\nCOPY . /\n").fault?.message.includes("larger than 2 MiB") == true)
    #expect(shop.requests.count == 1)
  }

  @Test("values that differ between client runs do not reach the simulation") func sameOrder() {
    for name in ["a", "b"] { shop.build("FROM scratch\n", ["local-sessionid:context": name]) }
    #expect(shop.requests.count == 2 && shop.requests.first == shop.requests.last)
  }

  @Test("a client disconnect cancels its build") func hangingUp() throws {
    shop.build("FROM busybox\nRUN sleep 1d\n")
    #expect(try shop.get("/containers/json").array?.count == 1)
    shop.control.close()
    shop.lab.advance(by: .seconds(5))
    #expect(try shop.get("/containers/json?all=1") == [])
    #expect(try shop.get("/images/json?all=1").array?.count == 1)
  }

  @Test("the wait for a session that never connects times out") func noSession() {
    let build = shop.build("FROM scratch\n", session: "other")
    for timer in shop.timers { timer() }
    shop.settle()
    #expect(build.fault?.message == "no active session for other")
  }

  @Test("an unsupported build feature is rejected with a workaround") func refusals() {
    let file = "FROM scratch\n"
    for (build, words) in [
      (shop.build(file, to: "local"), "docker cp"),
      (shop.build(file, ["requestid": "frontend.lint"]), "without --check"),
      (shop.build(file, ["context": "https://example.com/a.git"]), "clone"),
      (shop.build("# syntax=some/other\n" + file), "docker/dockerfile:1"),
      (shop.build(nil), "open Dockerfile: no such file"),
    ] {
      #expect(build.fault?.message.includes(words) == true, "\(words)")
    }
    func verdict(_ target: String) -> BuildKitServer.RoutingDecision? {
      BuildKitServer.decideRouting(for: EngineRequest("POST", target))
    }
    #expect("\(verdict("/v1.51/containers/create?name=buildx_buildkit_b0") as Any)".includes("buildx use default"))
    #expect(verdict("/v1.51/containers/create?name=web") == nil)
  }
}

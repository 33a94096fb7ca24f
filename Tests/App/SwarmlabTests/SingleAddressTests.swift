import Foundation
import Testing

/// The layout that macOS needs: every listener is on 127.0.0.1.
@Suite struct SingleAddressTests {
  private let layout = ["SWARMLAB_LOOPBACK": "single"]

  @Test("a tutorial runs to its end on a served lab", arguments: ["000", "001", "002", "003", "004"])
  func tutorial(number: String) throws {
    let result = try Command().script(
      "swarmlab up --lab \(number); swarmlab lab goto end; swarmlab ports --json", environment: layout)
    let nodes = try #require(
      JSONSerialization.jsonObject(with: Data((result.lines.last ?? "").utf8)) as? [[String: Any]])
    let addresses = Set(nodes.compactMap { $0["tcp"] as? String })
    #expect(nodes.count >= 2 && addresses.count == nodes.count)
    #expect(addresses.allSatisfy { $0.hasPrefix("127.0.0.1:") && !$0.hasSuffix(":0") })
  }

  @Test("two docker-machines each answer on their own TLS port, also after a restart")
  func machines() throws {
    let result = try Command().script(
      """
      for vm in one two; do docker-machine create $vm >&2; done
      for vm in one two; do eval "$(docker-machine env $vm)"; echo "${DOCKER_HOST%:*}"; docker info -f '{{.Name}}'; done
      docker-machine restart two >&2; docker info -f '{{.Name}}'
      """, environment: layout)
    #expect(result.lines == ["tcp://127.0.0.1", "one", "tcp://127.0.0.1", "two", "two"])
  }
}

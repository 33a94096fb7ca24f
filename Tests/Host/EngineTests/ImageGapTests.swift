import Engine
import EngineTypes
import SimBase
import Testing
import Workloads

@Suite struct ImageGapTests {
  private func gaps(ofImage image: String, check: String? = nil, site: String? = nil) throws -> String {
    var rig = Rig()
    var config = ContainerConfig()
    config.image = image
    config.healthCheck = check.map { HealthCheck(test: ["CMD-SHELL", $0]) }
    let id = try rig.create(ContainerSpec(config: config, host: HostConfig()))
    let files = site.map { [SecretOrConfigFile("/etc/nginx/conf.d/default.conf", Array("server { \($0) }".utf8))] }
    rig.engine.mountSecretsAndConfigs(files ?? [], into: id)
    try rig.start(id)
    rig.run(for: .seconds(3))
    #expect(rig.state(id)?.isRunning == true)
    return rig.engine.gaps.map(\.text).joined(separator: "\n")
  }

  @Test(
    "Alpine's wget of localhost is reported where the server may lack IPv6",
    arguments: [
      ("nginx:alpine", "wget -q --spider http://localhost:8080/", "listen 8080;" as String?, true),
      ("nginx:1.27-alpine", "wget -qO- localhost || exit 1", "listen 80; listen [::]:8080;", true),
      ("me/shop:2-alpine", "wget -qO- localhost:3000", nil, true),
      ("nginx:alpine", "wget -q --spider http://127.0.0.1:8080/", "listen 8080;", false),
      ("nginx:alpine", "wget -qO- localhost:8080", "listen 8080; listen [::]:8080;", false),
      ("nginx:alpine", "curl -f localhost:8080", "listen 8080;", false),
      ("nginx:alpine", "wget -qO- localhost", nil, false),
    ])
  func wgetOfLocalhostIsReported(image: String, check: String, site: String?, isReported: Bool) throws {
    #expect(try gaps(ofImage: image, check: check, site: site).includes("takes ::1 for localhost") == isReported)
  }

  @Test("an official image's name in an outside registry is reported as a guess") func copyIsReported() throws {
    #expect(try gaps(ofImage: "registry.example.com/nginx").includes("guessed to be a copy of nginx"))
    #expect(try gaps(ofImage: "registry.example.com/library/nginx") == "")
  }

  @Test("a namesake is reported as a guess, unless its name is a tutorial's") func namesakeIsReported() throws {
    #expect(try gaps(ofImage: "me/nginx").includes("guessed to be a copy of nginx"))
    #expect(try !gaps(ofImage: "me/api-gateway").includes("guessed"))
  }
}

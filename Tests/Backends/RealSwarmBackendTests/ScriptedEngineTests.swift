import ClusterControl
import EngineTransport
import EngineTypes
import ExperimentPlanning
import Foundation
import Harm
import LabFiles
import OSSupport
import SimBase
import SimKernel
import Testing

@testable import RealSwarmBackend

/// A shell script plays the engine. It logs each request's headers, and stops answering for containers once `slow` exists.
@Suite final class ScriptedEngineTests {
  private let folder: String = NSTemporaryDirectory() + "/engine-" + UUID().uuidString
  private let backend: RealSwarmBackend

  private static let script: String = #"""
    cd "$(dirname "$0")"
    while read -r _ path _; do
      while read -r header && [ "${#header}" -gt 1 ]; do echo "$header" >> headers; done
      case $path in
        /info) body='{"Name": "a", "Swarm": {"LocalNodeState": "inactive"}}' ;;
        /containers/json)
          [ -e slow ] && continue
          body='[{"State": "running", "Labels": {"com.docker.swarm.service.name": "web"}}]' ;;
        /distribution/*/public/json) body='{"Descriptor": {}}' ;;
        *) body='[]' ;;
      esac
      printf 'HTTP/1.1 200 OK\r\nContent-Length: %s\r\n\r\n%s' "${#body}" "$body"
    done
    """#

  init() throws {
    try Files.makeFolder(folder)
    try Files.write(Array(Self.script.utf8), to: folder + "/engine.sh")
    let file = try RealSwarmConfigFile("nodes: {manager1: {command: [sh, '\(folder)/engine.sh']}}", path: "x.yml")
    backend = try RealSwarmBackend(file, for: .formed(managers: 1, workers: 0), hasDaemonFlags: false, seed: 1)
  }

  deinit { try? Files.remove(folder) }

  @Test("a slow engine keeps its last count, until that is too old to tell") func slowEngine() throws {
    #expect(backend.countReplicas(of: ["web"], from: HostID(0)).services[0].serving == 1)
    try Files.write([], to: folder + "/slow")
    #expect(backend.countReplicas(of: ["web"], from: HostID(0)).services[0].serving == 1)
    let list = try #require(backend.polledLists[HostID(0)]?["/containers/json"])
    #expect(list.isOutdated(at: backend.now + PolledList.maximumAge))
  }

  @Test(
    "a service is deployed with the user's login only in an experiment, and not for a public image of Docker Hub",
    arguments: [
      (true, "me/private", true), (true, "me/public", false), (true, "r.test/public", true),
      (false, "me/private", false),
    ])
  func login(isExperiment: Bool, image: String, isSent: Bool) throws {
    let logins = #"{"auths": {"r.test": {"auth": "bWU6cHc="}, "https://index.docker.io/v1/": {"auth": "bWU6cHc="}}}"#
    try Files.write(Array(logins.utf8), to: folder + "/config.json")
    if isExperiment { backend.loginSource = DockerClientSettings { [folder] in $0 == "DOCKER_CONFIG" ? folder : nil } }
    let spec = #"{"Name": "web", "TaskTemplate": {"ContainerSpec": {"Image": "\#(image)"}}}"#
    let headers = [HTTPHeader("Content-Type", "application/json")]
    let request = EngineRequest("POST", "/services/create", headers: headers, body: Array(spec.utf8))
    let exchange = try backend.startEngineRequest(request, at: .node("manager1"))
    backend.scheduler.wait(atMost: .seconds(300)) { exchange.head != nil }
    #expect(try Files.read(folder + "/headers").includes("X-Registry-Auth") == isSent)
  }
}

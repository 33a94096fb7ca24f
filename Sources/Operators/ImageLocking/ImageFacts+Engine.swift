import EngineTransport
import EngineTypes
import OSSupport
import SimBase
import Workloads

extension ImageFacts {
  /// Reads an image that an engine has. The engine has one variant of it, so its platforms stay unknown.
  package init(_ reference: ImageReference, on engine: ReadOnlyEngine) throws(LabError) {
    func get(_ path: String) throws(LabError) -> JSON? {
      let response = try engine.send(EngineRequest("GET", path))
      return response.status == 200 ? try? JSON.parse(response.body) : nil
    }
    var name = reference.withDefaultTag.familiar
    var found = try get("/images/\(name)/json")
    if found == nil {
      // A swarm pulls by digest, so its nodes have the image without its tag.
      let deployed = (try get("/services")?.array ?? []).compactMap {
        try? ImageReference($0["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"].string ?? "")
      }
      name = deployed.first { $0.familiar.hasPrefix(name + "@") }?.familiar ?? name
      found = try get("/images/\(name)/json")
    }
    guard let found else { throw .refused("\(engine.host) does not have it. Pull it there, or leave out --context") }
    let pinned = (found["RepoDigests"].array ?? []).compactMap { try? ImageReference($0.string ?? "") }
    let digest = reference.digest ?? pinned.first { $0.name == reference.name }?.digest
    self.init(reference, origin: .engine, digest: digest, config: ImageConfig(inspected: found["Config"]))
  }
}

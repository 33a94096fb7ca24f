import EngineTypes
import SimBase
import Testing

@testable import Engine

@Suite struct StoredSettingsTests {
  @Test(
    "settings that format 4 has added come back, and so do the truths that announce them", arguments: [false, true])
  func additions(truth: Bool) {
    var mount = Mount(.volume, source: "data", target: "/data")
    (mount.hasDriverConfig, mount.details.subpath) = (truth, "part")
    var host = HostConfig()
    (host.isReadOnly, host.mounts) = (truth, [mount])
    (host.notes.annotations, host.notes.maskedPaths) = (["a": "b"], [])
    #expect(HostConfig(archived: host.archived()) == host)
  }
}

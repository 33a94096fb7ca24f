import EngineTypes
import SimBase
import Testing

@testable import Engine

@Suite struct StoredSettingsTests {
  @Test(
    "settings added in storage format 4 round-trip, along with their presence flags", arguments: [false, true])
  func additions(truth: Bool) {
    var mount = Mount(.volume, source: "data", target: "/data")
    (mount.hasDriverConfig, mount.details.subpath) = (truth, "part")
    var host = HostConfig()
    (host.isReadOnly, host.mounts) = (truth, [mount])
    (host.displayOnly.annotations, host.displayOnly.maskedPaths) = (["a": "b"], [])
    #expect(HostConfig(archived: host.archived()) == host)
  }
}

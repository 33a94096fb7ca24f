import EngineTypes
import Shell
import SimBase
import Testing

@testable import Engine

@Suite struct DaemonVersionTests {
  private func start(_ versions: EngineVersion..., json: String = "", unit: String = "") throws -> DaemonFlags {
    var files = FileTree()
    for (path, text) in [("/etc/docker/daemon.json", json), ("/etc/systemd/system/docker.service.d/a.conf", unit)] {
      try files.makeDirectory(FileTree.parentDirectory(of: path), createsParents: true, at: .zero)
      try files.write(path, contents: Array(text.utf8), at: .zero)
    }
    return try DaemonFlags(arguments: versions.map(\.daemonFlag)).mergingConfigFile(from: files)
  }

  @Test func `the unit sets the oldest API version, and the file overrides it`() throws {
    let unit = "[Service]\r\nEnvironment=\"DOCKER_MIN_API_VERSION=1.30\"\r\n"
    #expect(try start(.v29).minimumAPIVersion == APIVersion("1.40"))
    #expect(try start(.v29, unit: unit).minimumAPIVersion == APIVersion("1.30"))
    #expect(try start(.v29, json: #"{"min-api-version": "1.24"}"#, unit: unit).minimumAPIVersion == .oldest)
    #expect(try start(.v29, unit: "Environment=DOCKER_MIN_API_VERSION=1.24").minimumAPIVersion == APIVersion("1.40"))
  }

  @Test(
    "a setting that the version does not take keeps the daemon down",
    arguments: [
      (EngineVersion.v28, #"{"min-api-version": "1.24"}"#, "don't match any configuration option"),
      (.v28, #"{"firewall-backend": "nftables"}"#, "don't match any configuration option"),
      (.v28, #"{"lab-engine-version": "29"}"#, "don't match any configuration option"),
      (.v29, #"{"min-api-version": 1.24}"#, "cannot unmarshal number"),
      (.v29, #"{"min-api-version": "1.56"}"#, "must be between 1.24 and 1.55"),
    ])
  func refused(version: EngineVersion, json: String, reason: String) {
    let error = #expect(throws: DaemonFlags.ConfigurationError.self) { try start(version, json: json) }
    #expect(error?.text.includes(reason) == true)
  }

  @Test func `only a fresh installation of 29 keeps images in containerd`() throws {
    #expect(try start(.v29).usesContainerdImageStore)
    #expect(try !start(.v28, .v29).usesContainerdImageStore)
    #expect(try !start(.v29, json: #"{"features": {"containerd-snapshotter": false}}"#).usesContainerdImageStore)
  }

  @Test func `nftables rules out swarm mode unless its feature is on`() throws {
    #expect(try start(.v29, json: #"{"firewall-backend": "nftables"}"#).swarmIncompatibility != nil)
    let json = #"{"firewall-backend": "nftables", "features": {"swarm-nftables": true}}"#
    #expect(try start(.v29, json: json).swarmIncompatibility == nil)
  }
}

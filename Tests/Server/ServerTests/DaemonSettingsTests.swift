import Engine
import SimBase
import TLS
import Testing

@testable import Dockerd
@testable import OSSupport

@Suite struct DaemonSettingsTests {
  private func settings(_ line: String) throws(LabError) -> DaemonOptionValues {
    try DaemonOptionValues(commandLine: line.split(separator: " ").map(String.init))
      .resolvingDefaults(relativeTo: "/job", isRootUser: false) {
        ["HOME": "/home/ci", "XDG_RUNTIME_DIR": "/run/ci"][$0]
      }
  }

  @Test("paths are made absolute, ports stay on the loopback interface, and the defaults are those of rootless Docker")
  func pathsAndPorts() throws {
    let given = try settings("-Hunix://a.sock -H=tcp://0.0.0.0 --host 127.0.0.2:9 --data-root=a/ --init=false -D")
    #expect(
      try given.listenAddresses() == [.unix("/job/a.sock"), .tcp("127.0.0.1", port: 2375), .tcp("127.0.0.2", port: 9)])
    #expect(given.dataRoot == "/job/a" && given.isFlagEnabled("debug") && !given.isFlagEnabled("init"))
    #expect(try settings("").listenAddresses() == [.unix("/run/ci/docker.sock")])
    #expect(try settings("").dataRoot == "/home/ci/.local/share/docker")
  }

  @Test(
    "arguments that dockerd rejects are rejected",
    arguments: [
      ("--label", "flag needs an argument: --label"), ("--label x", "bad attribute format: x"),
      ("-x", "unknown shorthand flag: 'x' in -x"), ("--init=maybe", "invalid argument \"maybe\" for \"--init\" flag"),
      ("-H fd://", "invalid bind address (fd://)"), ("start", "accepts no argument"),
      ("--config-file none.json", "unable to configure the Docker daemon with file none.json"),
    ])
  func invalidArguments(line: String, words: String) {
    let refusal = #expect(throws: LabError.self) { try settings(line) }
    #expect(refusal?.description.includes(words) == true)
  }

  @Test func `the cipher of locked keys matches the example in FIPS 197`() throws {
    let block = (0..<16).map { UInt8($0 * 0x11) }
    let zeros = [UInt8](repeating: 0, count: 16)
    let ciphertext = try PasswordCipher.encrypt(block, key: Array(0..<32), initialisationVector: zeros)
    #expect(ciphertext.count == 32)
    #expect(hexText(ciphertext.prefix(16)) == "8ea2b7ca516745bfeafc49904b496089")
  }

  @Test func `the key derivation matches the example in RFC 6070`() throws {
    let key = try PasswordCipher.deriveKey(from: Array("password".utf8), salt: Array("salt".utf8), rounds: 1)
    #expect(hexText(key.prefix(20)) == "0c60c80f961f0e71f3a9b524af6012062fe037a6")
  }
}

import EngineTypes
import SimBase

/// Checks `--platform` for stored images. An engine of a lab keeps one platform of each, so naming it changes nothing.
extension CommandInvocation {
  func checkPlatformFlag(ofImages names: [String]) throws(CLIError) {
    for name in names where flags.isSet("platform") {
      // The command itself reports a missing image.
      guard let image = try? session.daemonClient().get("/images/\(pathEscaped(name))/json") else { continue }
      try requirePlatform(architecture: image["Architecture"].string ?? "", of: name)
    }
  }

  func checkPlatformFlagAgainstEngine() throws(CLIError) {
    guard flags.isSet("platform") else { return }
    try requirePlatform(architecture: try session.daemonClient().get("/version")["Arch"].string ?? "", of: "the engine")
  }

  private func requirePlatform(architecture: String, of owner: String) throws(CLIError) {
    for text in flags.allValues("platform").flatMap({ $0.split(separator: ",") }) {
      let parts = text.lowercased().replacing("x86_64", with: "amd64").replacing("aarch64", with: "arm64").split(
        separator: "/")
      if parts.prefix(2).allSatisfy({ $0 == "linux" || $0 == architecture }) { continue }
      throw CLIError(
        "--platform \(text) is not modelled, because \(owner) has only linux/\(architecture); leave it out")
    }
  }
}

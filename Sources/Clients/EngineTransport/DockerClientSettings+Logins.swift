import DockerCLI
import EngineTypes
import OSSupport
import SimBase

// Source: docker/cli `cli/config/configfile/file.go`, `cli/config/credentials/native_store.go`.
extension DockerClientSettings {
  /// Returns the `X-Registry-Auth` header with the user's login for an image's registry, or no header if there is none.
  ///
  /// The header is for real engines only: a lab would store it. As in docker, a login that cannot be read does not
  /// prevent the use of a public image, so the failure is only logged.
  package func loginHeaders(forImage image: String) -> [HTTPHeader] {
    let server = RegistryCredentialLookup.server(ofImage: image)
    do {
      guard let login = try login(at: server) else { return [] }
      return [HTTPHeader("X-Registry-Auth", RegistryCredentialLookup.encode(login))]
    } catch {
      CurrentProcess.log("going on without a login for \(server): \(error.clause).")
      return []
    }
  }

  private func login(at server: String) throws(EngineUnreachableError) -> JSON? {
    let config = try readFile("config.json")
    guard let helper = RegistryCredentialLookup.helper(for: server, in: config) else {
      return RegistryCredentialLookup.storedLogin(for: server, in: config)
    }
    // A helper may wait for the user to unlock a key ring.
    let output =
      helper.contains("/") ? nil : ChildProcess.output(of: [helper, "get"], input: server, timeoutSeconds: 60)
    if output?.includes("credentials not found") == true { return nil }
    guard let answer = try? JSON.parse(output ?? []), let secret = answer["Secret"].string else {
      throw EngineUnreachableError(reason: "the credential helper \(helper) is not on the PATH, or has failed")
    }
    if answer["Username"] == "<token>" { return ["identitytoken": .string(secret), "serveraddress": .string(server)] }
    return ["username": answer["Username"], "password": .string(secret), "serveraddress": .string(server)]
  }
}

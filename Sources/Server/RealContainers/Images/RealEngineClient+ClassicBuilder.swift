import DockerCLI
import EngineAPI
import EngineTransport
import EngineTypes
import SimBase

/// Builds with the real engine's classic builder, where no client of the user's does.
extension RealEngineClient {
  /// Builds an image from a tar archive with the user's logins, and blocks until that has ended.
  func build(context: [UInt8], parameters: KeyValuePairs<String, String>, onOutput: (String) -> Void) throws {
    let query = parameters.map { $0.key + "=" + PercentEncoding.encode($0.value) }.joined(separator: "&")
    let request = EngineRequest(
      "POST", "/build?" + query, headers: [HTTPHeader("Content-Type", "application/x-tar")], body: context)
    let images = ForwardedBuild(request).images ?? []
    var failure: String? = "the real engine has ended the build without an image"
    var lines = LineSplitter()
    try connection.transfer(request.addingUsersLogins(forImages: images)) { _ in
      true
    } onBody: { bytes in
      for line in lines.split(bytes).compactMap({ try? JSON.parse($0) }) {
        if let text = line["stream"].string { onOutput(text) }
        if line["aux"]["ID"].string != nil { failure = nil }
        if let message = line["errorDetail"]["message"].string ?? line["message"].string { failure = message }
      }
      return true
    }
    if let failure { throw RealEngineError(ofPullOrBuild: failure) }
  }
}

extension EngineRequest {
  /// Returns a build with the user's logins for its images, unless its client has sent some.
  func addingUsersLogins(forImages images: [String]) -> EngineRequest {
    if header("X-Registry-Config") != nil { return self }
    var logins: JSON = .object([])
    // A credential helper may prompt the user, so it is asked once for each registry.
    for (server, hosted) in Dictionary(grouping: images, by: RegistryCredentialLookup.server(ofImage:)) {
      logins[field: server] = DockerClientSettings().login(forImage: hosted[0])
    }
    var result = self
    result.headers.append(HTTPHeader("X-Registry-Config", RegistryCredentialLookup.encode(logins)))
    return result
  }
}

import BuildKit
import Builder
import Engine
import EngineAPI
import EngineTypes
import NIOConcurrencyHelpers
import NIOCore
import SimBase

/// Gives the built-in client BuildKit, which a user's own has.
extension RequestRelay {
  /// Answers the client as `POST /build` does, and returns the images that `finder` has found.
  func buildWithBuildKit(_ order: BuildKitRequest, as names: [String], finder: MadeImageFinder) async throws -> [String]
  {
    guard order.folders.count == 1 else {
      throw RealEngineError(
        "with real containers, the built-in docker takes no folder as --build-context: copy its files into the context")
    }
    let (context, dockerfilePath) = order.contextWithDockerfile
    var options = Dictionary(uniqueKeysWithValues: order.options.map { ($0.key, $0.value) })
    options["filename"] = dockerfilePath
    // The network `host` would be that of the user's computer. `finder` has the notice.
    if options["force-network-mode"] != "none" { options["force-network-mode"] = nil }
    var finder = finder
    _ = client(.head(EngineResponse(status: 200, headers: [HTTPHeader("Content-Type", "application/json")])))
    let inputs = BuildKitClient.Inputs(context: context, secrets: order.secrets)
    try await engine.buildWithBuildKit(inputs, options: options, as: names) { event in
      let isHeard = try await client(.bytes(finder.read(Array((event.json.text + "\n").utf8)))).get()
      if !isHeard || isCancelled.withLockedValue(\.self) { throw RealEngineError("the build was cancelled") }
    }
    return finder.images
  }
}

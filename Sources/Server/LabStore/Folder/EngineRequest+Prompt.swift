import EngineTypes

extension EngineRequest {
  /// The HTTP header that marks a request as coming from a lab file or from a dashboard terminal.
  package static let promptHeader: String = "Swarmlab-Desk"

  /// Returns the request with `promptHeader` set, so that the server exposes none of the user's files to it.
  ///
  /// Length headers are removed: with `curl`, a lab file could use them to smuggle in a second, unmarked request.
  package func markedAsUntrusted() -> EngineRequest {
    var marked = self
    marked.headers.removeAll { header in
      ["content-length", "transfer-encoding"].contains { header.name.lowercased().hasPrefix($0) }
    }
    marked.headers.append(HTTPHeader(EngineRequest.promptHeader, "1"))
    return marked
  }
}

import EngineTypes

extension EngineRequest {
  /// The HTTP header that marks a request as coming from a lab file or from a dashboard terminal.
  package static let promptHeader: String = "Swarmlab-Desk"

  /// Returns a copy of the request that is marked as untrusted with `promptHeader`. The server exposes none of the
  /// user's files to such a request.
  ///
  /// Length headers are removed, because a lab file could use them with `curl` to smuggle in a second, unmarked
  /// request.
  package func markedAsFromUntrustedTerminal() -> EngineRequest {
    var marked = self
    marked.headers.removeAll { header in
      ["content-length", "transfer-encoding"].contains { header.name.lowercased().hasPrefix($0) }
    }
    marked.headers.append(HTTPHeader(EngineRequest.promptHeader, "1"))
    return marked
  }
}

import EngineTypes

extension EngineRequest {
  /// The HTTP header that marks a request as coming from a lab file or from a dashboard terminal.
  package static let promptHeader: String = "Swarmlab-Desk"

  /// Returns a copy of the request with `promptHeader` added, which marks it as untrusted. The server exposes none of
  /// the user's files to such a request.
  ///
  /// Headers that set the body's length are removed. Otherwise, a `curl` command in a lab file could use them to
  /// smuggle in a second, unmarked request.
  package func markedAsFromUntrustedTerminal() -> EngineRequest {
    var marked = self
    marked.headers.removeAll { header in
      ["content-length", "transfer-encoding"].contains { header.name.lowercased().hasPrefix($0) }
    }
    marked.headers.append(HTTPHeader(EngineRequest.promptHeader, "1"))
    return marked
  }
}

import EngineTypes

extension EngineRequest {
  /// Marks a request of a lab file or of the page's terminals.
  package static let promptHeader: String = "Swarmlab-Desk"

  /// The request with the mark by which the server knows to show it none of the user's files.
  ///
  /// A lab file chooses headers with `curl`, and a length of its own could make a second request without the mark.
  package func fromPrompt() -> EngineRequest {
    var marked = self
    marked.headers.removeAll { header in
      ["content-length", "transfer-encoding"].contains { header.name.lowercased().hasPrefix($0) }
    }
    marked.headers.append(HTTPHeader(EngineRequest.promptHeader, "1"))
    return marked
  }
}

import EngineTypes

extension EngineRequest {
  /// Marks a request of a lab file or of the page's terminals.
  package static let deskHeader: String = "Swarmlab-Desk"

  /// The request with the mark by which the server knows to show it none of the user's files.
  ///
  /// A lab file chooses methods and headers with `curl`. Line breaks in them, or a length of its own, could make a
  /// second request without the mark.
  package func fromDesk() throws(EngineUnreachable) -> EngineRequest {
    let texts = [method, target] + headers.flatMap { [$0.name, $0.value] }
    if texts.contains(where: { $0.utf8.contains { $0 == 0x0A || $0 == 0x0D } }) {
      throw EngineUnreachable(reason: "net/http: invalid header field value")
    }
    var marked = self
    marked.headers.removeAll { header in
      ["content-length", "transfer-encoding"].contains { header.name.lowercased().hasPrefix($0) }
    }
    marked.headers.append(HTTPHeader(EngineRequest.deskHeader, "1"))
    return marked
  }
}

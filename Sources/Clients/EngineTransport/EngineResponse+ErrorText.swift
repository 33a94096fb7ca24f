import EngineTypes
import SimBase

extension EngineResponse {
  /// The reason that an error response gives: an engine's message, or the title of a gateway's web page.
  package var errorText: String {
    if let message = (try? JSON.parse(body))?["message"].string { return message.trimmed() }
    let text = String(decoding: body.prefix(4_096), as: UTF8.self).trimmed()
    guard text.hasPrefix("<") else { return String(text.prefix(200)) }
    let title = text.firstMatch(of: /(?i)<(?:title|h1)[^>]*>([^<]{1,100})/)?.1
    return title.map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") } ?? "a web page"
  }
}

import SimBase

/// Escapes text for a URL query: spaces become `+`, and all but letters, digits and `-_.~` become `%XX`.
public func queryEscaped(_ text: String) -> String {
  String(PercentEncoding.encode(text.utf8, allowing: " ").map { $0 == " " ? "+" : $0 })
}

import EngineTypes
import OSSupport
import SimBase

// Writes the parts of descriptions and baselines, in which a user's text must stay text.

package func yamlScalar(_ text: String) -> String {
  let isPlain = text.wholeMatch(of: /[A-Za-z\/][\w.\/=-]*/) != nil && text.lowercased() != "null"
  return isPlain ? text : JSON.string(text).text
}

package func yamlFlowList(_ texts: [String]) -> String { "[\(texts.map(yamlScalar).joined(separator: ", "))]" }

/// Returns a mapping on one line. The values are YAML already, and an entry without one is left out.
package func yamlFlowMapping(_ entries: [(key: String, value: String?)]) -> String {
  "{" + entries.compactMap { key, value in value.map { "\(yamlScalar(key)): \($0)" } }.joined(separator: ", ") + "}"
}

package func yamlComment(_ text: String) -> String {
  "# " + text.split(whereSeparator: \.isNewline).joined(separator: " ").printable
}

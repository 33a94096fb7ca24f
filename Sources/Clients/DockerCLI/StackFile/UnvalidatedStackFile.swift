import EngineTypes
import SimBase
import YAML

/// One parsed stack file, before interpolation and validation.
///
/// Source: docker/cli `cli/compose/loader/loader.go` (`ParseYAML`).
struct UnvalidatedStackFile {
  let root: JSON
  /// The scalars in the file that YAML parsed as dates.
  private(set) var dates: [String] = []

  init(_ bytes: [UInt8]) throws(CLIError) {
    let node: YAMLNode?
    do throws(YAMLError) { node = try YAMLDocumentParser.firstDocument(in: bytes) } catch {
      throw CLIError(error.message)
    }
    guard let node, case .mapping(let pairs) = node.content,
      pairs.allSatisfy({ (try? $0.key.resolvedScalar()) == $0.key.text.map(YAMLScalar.text) })
    else { throw CLIError("top-level object must be a mapping") }
    do throws(YAMLError) { root = try JSON(node) } catch { throw CLIError(error.message) }
    try collectDatesAndValidateNumbers(in: node)
  }

  /// The file format version. A missing version or `3` means the newest, 3.13.
  var version: String {
    let text = root[field: "version"].map { $0.isNull ? "<nil>" : ComposeValueConverter.scalarToString($0) } ?? ""
    return text.isEmpty || text == "3" ? "3.13" : text
  }

  /// Records every date scalar under the YAML node, and throws if a number is infinite or NaN. Both need special
  /// handling because JSON cannot represent them.
  private mutating func collectDatesAndValidateNumbers(in node: YAMLNode) throws(CLIError) {
    switch node.content {
    case .sequence(let elements): for element in elements { try collectDatesAndValidateNumbers(in: element) }
    case .mapping(let pairs): for pair in pairs { try collectDatesAndValidateNumbers(in: pair.value) }
    case .scalar:
      let scalar = try? node.resolvedScalar()
      if case .date(let text) = scalar { dates.append(text) }
      if case .double(let number) = scalar, !number.isFinite {
        throw CLIError("json: unsupported value: \(formatGoFloat(number))")
      }
    }
  }
}

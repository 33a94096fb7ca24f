import EngineTypes
import SimBase
import YAML

/// One file of a stack as it is written.
///
/// Source: docker/cli `cli/compose/loader/loader.go` (`ParseYAML`).
struct ComposeDocument {
  let root: JSON
  /// The texts in it that YAML has made of dates.
  private(set) var dates: [String] = []

  init(_ bytes: [UInt8]) throws(Failure) {
    let node: YAMLNode?
    do throws(YAMLTrouble) { node = try YAMLStream.first(in: bytes) } catch { throw Failure(error.message) }
    guard let node, case .mapping(let pairs) = node.content,
      pairs.allSatisfy({ (try? $0.key.scalar()) == $0.key.text.map(YAMLScalar.text) })
    else { throw Failure("top-level object must be a mapping") }
    do throws(YAMLTrouble) { root = try JSON(node) } catch { throw Failure(error.message) }
    try noteScalars(in: node)
  }

  /// The version of its format; none, or 3, is the newest.
  var version: String {
    let text = root[field: "version"].map { $0.isNull ? "<nil>" : ComposeForms.scalar($0) } ?? ""
    return text.isEmpty || text == "3" ? "3.13" : text
  }

  /// Finds the values that JSON has no kind for.
  private mutating func noteScalars(in node: YAMLNode) throws(Failure) {
    switch node.content {
    case .sequence(let elements): for element in elements { try noteScalars(in: element) }
    case .mapping(let pairs): for pair in pairs { try noteScalars(in: pair.value) }
    case .scalar:
      let scalar = try? node.scalar()
      if case .date(let text) = scalar { dates.append(text) }
      if case .double(let number) = scalar, !number.isFinite {
        throw Failure("json: unsupported value: \(goFloat(number))")
      }
    }
  }
}

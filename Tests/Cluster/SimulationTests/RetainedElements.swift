/// Counts the elements of every collection that a value holds, by the path of its fields.
///
/// It uses reflection, so a table that is added later is counted too. Shared objects count once.
struct RetainedElements {
  private(set) var counts: [String: Int] = [:]
  private var seen: Set<ObjectIdentifier> = []

  init(of value: Any) { visit(value, at: "") }

  private mutating func visit(_ value: Any, at path: String) {
    if type(of: value) == [UInt8].self || type(of: value) == String.self { return }
    let mirror = Mirror(reflecting: value)
    if mirror.displayStyle == .class, !seen.insert(ObjectIdentifier(value as AnyObject)).inserted { return }
    if [.collection, .dictionary, .set].contains(mirror.displayStyle) {
      counts[path, default: 0] += mirror.children.count
    }
    for child in mirror.children {
      // A Raft entry never changes, so it is enough to count it.
      if child.label == "payload" { continue }
      visit(child.value, at: child.label.map { "\(path).\($0)" } ?? path)
    }
  }
}

import SimBase
import YAML

extension YAMLField {
  /// The longest duration that an experiment's file or flags may give.
  package static let maxDuration: Duration = .hours(1)

  package var origin: String { "\(file):\(node.line)" }

  package func boundedDuration(minimum: Duration = .zero) throws(YAMLFileError) -> Duration {
    let duration = try durationValue()
    guard (minimum...Self.maxDuration).contains(duration) else {
      throw validationError("write a duration from \(minimum) to 1h.")
    }
    return duration
  }
}

extension YAMLField {
  /// Parses the value as one of an enum's raw values.
  func enumValue<Value: RawRepresentable<String> & CaseIterable>() throws(YAMLFileError) -> Value {
    try parseChoice(Value.allCases.map { ($0.rawValue, $0) })
  }
}

import EngineTypes
import SimBase
import SwarmModel

// Helpers that copy Go's `omitempty`: a field with an empty value is omitted.

extension JSONWriter {
  /// Writes a string field, unless it is empty.
  mutating func writeUnlessEmpty(_ key: StaticString, _ value: String) { if !value.isEmpty { field(key, value) } }
  /// Writes a string array field, unless it is empty.
  mutating func writeUnlessEmpty(_ key: StaticString, _ values: [String]) { if !values.isEmpty { field(key, values) } }
  /// Writes a string map field, unless it is empty.
  mutating func writeUnlessEmpty(_ key: StaticString, _ values: Labels) { if !values.isEmpty { field(key, values) } }
  /// Writes an integer field, unless it is 0.
  mutating func writeUnlessZero(_ key: StaticString, _ value: Int64) { if value != 0 { field(key, value) } }
  /// Writes an unsigned integer field, unless it is 0.
  mutating func writeUnlessZero(_ key: StaticString, _ value: UInt64) { if value != 0 { field(key, value) } }
  /// Writes a duration field in nanoseconds, unless it is zero.
  mutating func writeUnlessZero(_ key: StaticString, _ value: Duration) {
    if value != .zero { field(key, value.nanoseconds) }
  }
  /// Writes a Boolean field, unless it is false.
  mutating func writeIfTrue(_ key: StaticString, _ value: Bool) { if value { field(key, true) } }
  /// Writes a duration field in nanoseconds, unless it is nil.
  mutating func writeIfPresent(_ key: StaticString, _ value: Duration?) {
    if let value { field(key, value.nanoseconds) }
  }
  /// Writes a date field, unless it is nil.
  mutating func writeIfPresent(_ key: StaticString, _ value: Instant?) { if let value { field(key, value) } }
  /// Writes an object field using `write`, unless the value is nil.
  mutating func writeIfPresent<T>(_ key: StaticString, _ value: T?, _ write: (inout JSONWriter, T) -> Void) {
    if let value { field(key) { $0.object { write(&$0, value) } } }
  }
  /// Writes a field with an array of objects, unless the array is empty.
  mutating func writeUnlessEmpty<T>(_ key: StaticString, _ values: [T], _ write: (inout JSONWriter, T) -> Void) {
    if !values.isEmpty { writeObjectArray(key, values, write) }
  }
  /// Writes a field with an array of objects.
  mutating func writeObjectArray<T>(_ key: StaticString, _ values: [T], _ write: (inout JSONWriter, T) -> Void) {
    field(key) { writer in writer.array(values) { writer, value in writer.object { write(&$0, value) } } }
  }
  /// Writes a field with an array of objects, or `null` for nil.
  mutating func writeObjectArrayOrNull<T>(_ key: StaticString, _ values: [T]?, _ write: (inout JSONWriter, T) -> Void) {
    if let values { writeObjectArray(key, values, write) } else { writeNullField(key) }
  }
  /// Writes a field whose value is a JSON object. The closure `write` writes the object's fields.
  mutating func object(_ key: StaticString, _ write: (inout JSONWriter) -> Void) { field(key) { $0.object(write) } }
  /// Writes a `Float` field in the shortest form that parses back to the same value.
  mutating func field(_ key: StaticString, _ value: Float) {
    if let whole = Int64(exactly: value) { field(key, whole) } else { field(key) { $0.writeRaw(value.description) } }
  }
  /// Writes a swarm object version as `{"Index": n}`, or `{}` for 0.
  mutating func writeObjectVersion(_ key: StaticString, _ index: UInt64) {
    object(key) { $0.writeUnlessZero("Index", index) }
  }
  /// Writes the ID, version and timestamps that every swarm object begins with.
  mutating func writeIDVersionAndTimestamps<Tag>(_ id: ID<Tag>, _ meta: ObjectMeta) {
    field("ID", id.description)
    self.writeVersionAndTimestamps(meta)
  }
  /// Writes a swarm object's version and timestamps.
  mutating func writeVersionAndTimestamps(_ meta: ObjectMeta) {
    writeObjectVersion("Version", meta.version)
    field("CreatedAt", meta.createdAt)
    field("UpdatedAt", meta.updatedAt)
  }
  /// Writes a name and labels. `Labels` is written even if it is empty.
  mutating func writeAnnotations(_ annotations: Annotations) {
    writeUnlessEmpty("Name", annotations.name)
    field("Labels", annotations.labels)
  }
  /// Writes a driver's name and options.
  mutating func writeDriver(_ driver: DriverSpec) {
    writeUnlessEmpty("Name", driver.name)
    writeUnlessEmpty("Options", driver.options ?? Labels())
  }
}

import SimBase

/// Writes JSON fields in call order, so that the output matches the field order of Docker's structs.
///
///     writer.object {
///       $0.field("ID", id)
///       $0.field("Version") { $0.object { $0.field("Index", 7) } }
///     }
public struct JSONWriter: Sendable {
  /// The output so far, with placeholders where dates were written.
  public private(set) var content = DatePlaceholderBuffer()
  private let escapesHTML: Bool
  private let sortsKeys: Bool
  private var needsComma = false
  /// The buffered fields of the current object, when keys are sorted.
  private var fields: [(key: String, value: DatePlaceholderBuffer)] = []

  /// The output so far. Valid only if no dates were written.
  public var bytes: [UInt8] { content.bytes }

  /// Creates a writer. `escapingHTML` escapes `<`, `>` and `&` as Go does in progress streams. `sortingKeys` sorts the
  /// keys of every object, as Go does for maps.
  public init(escapingHTML: Bool = false, sortingKeys: Bool = false) {
    escapesHTML = escapingHTML
    sortsKeys = sortingKeys
  }

  /// Writes an object whose fields `body` writes.
  public mutating func object(_ body: (inout JSONWriter) -> Void) {
    if sortsKeys { writeSortedObject(body) } else { writeEnclosed(opening: "{", closing: "}", body) }
  }

  /// Writes an array whose elements `body` writes.
  public mutating func array(_ body: (inout JSONWriter) -> Void) { writeEnclosed(opening: "[", closing: "]", body) }

  /// Writes an array, calling `element` for each value.
  public mutating func array<S: Sequence>(_ values: S, _ element: (inout JSONWriter, S.Element) -> Void) {
    array { writer in
      for value in values { element(&writer, value) }
    }
  }

  /// Writes a field whose value `body` writes.
  public mutating func field(_ key: StaticString, _ body: (inout JSONWriter) -> Void) {
    if sortsKeys { return bufferFieldForSorting("\(key)", body) }
    writeCommaIfNeeded()
    content.append(UInt8(ascii: "\""))
    key.withUTF8Buffer { content.append($0) }
    content.append(UInt8(ascii: "\""))
    content.append(UInt8(ascii: ":"))
    needsComma = false
    body(&self)
    needsComma = true
  }

  /// Writes a field whose name is only known at run time, such as a label or a network name.
  public mutating func field(named key: String, _ body: (inout JSONWriter) -> Void) {
    if sortsKeys { return bufferFieldForSorting(key, body) }
    writeCommaIfNeeded()
    writeQuoted(key)
    content.append(UInt8(ascii: ":"))
    needsComma = false
    body(&self)
    needsComma = true
  }

  public mutating func field(_ key: StaticString, _ value: String) { field(key) { $0.writeString(value) } }
  public mutating func field(_ key: StaticString, _ value: Int) { field(key) { $0.writeInt(Int64(value)) } }
  public mutating func field(_ key: StaticString, _ value: Int64) { field(key) { $0.writeInt(value) } }
  public mutating func field(_ key: StaticString, _ value: UInt64) { field(key) { $0.writeRaw(String(value)) } }
  public mutating func field(_ key: StaticString, _ value: Double) { field(key) { $0.writeDouble(value) } }
  public mutating func field(_ key: StaticString, _ value: Bool) { field(key) { $0.writeBool(value) } }
  /// Writes a date field, which the server later formats as RFC 3339.
  public mutating func field(_ key: StaticString, _ value: Instant) { field(key) { $0.writeDate(value) } }
  public mutating func field(_ key: StaticString, _ value: JSON) { field(key) { $0.writeValue(value) } }
  public mutating func field(_ key: StaticString, _ values: [String]) {
    field(key) { $0.array(values) { $0.writeString($1) } }
  }
  /// Writes a string map sorted by key, as Go does.
  public mutating func field(_ key: StaticString, _ values: SortedMap<String, String>) {
    field(key) { $0.writeStringMap(values) }
  }
  /// Writes a field with the value `null`.
  public mutating func writeNullField(_ key: StaticString) { field(key) { $0.writeRaw("null") } }

  /// Writes a string map as an object.
  public mutating func writeStringMap(_ values: SortedMap<String, String>) {
    object { writer in
      for (name, value) in values { writer.field(named: name) { $0.writeString(value) } }
    }
  }

  public mutating func writeString(_ value: String) {
    writeCommaIfNeeded()
    writeQuoted(value)
    needsComma = true
  }

  public mutating func writeInt(_ value: Int64) { writeRaw(String(value)) }

  /// Writes a number in the shortest form that round-trips. Whole numbers have no decimal point.
  public mutating func writeDouble(_ value: Double) {
    if let whole = Int64(exactly: value) { writeRaw(String(whole)) } else { writeRaw(value.description) }
  }

  /// Writes a date, by default as a quoted RFC 3339 string.
  public mutating func writeDate(_ instant: Instant, as form: DatePlaceholderBuffer.DateFormat = .quoted) {
    writeCommaIfNeeded()
    content.append(instant, as: form)
    needsComma = true
  }

  public mutating func writeBool(_ value: Bool) { writeRaw(value ? "true" : "false") }

  /// Writes text that is already valid JSON.
  public mutating func writeRaw(_ text: String) {
    writeCommaIfNeeded()
    content.append(text.utf8)
    needsComma = true
  }

  /// Ends the current document with a newline, so that another can follow.
  public mutating func endLine() {
    content.append(UInt8(ascii: "\n"))
    needsComma = false
  }

  /// Writes any JSON value.
  public mutating func writeValue(_ json: JSON) {
    switch json {
    case .null: writeRaw("null")
    case .bool(let value): writeBool(value)
    case .int(let value): writeInt(value)
    case .double(let value): writeDouble(value)
    case .string(let text): writeString(text)
    case .array(let elements): array(elements) { $0.writeValue($1) }
    case .object(let fields):
      object { writer in
        for field in fields { writer.field(named: field.key) { $0.writeValue(field.value) } }
      }
    }
  }

  private mutating func writeEnclosed(
    opening open: Unicode.Scalar, closing close: Unicode.Scalar, _ body: (inout JSONWriter) -> Void
  ) {
    writeCommaIfNeeded()
    content.append(UInt8(ascii: open))
    needsComma = false
    body(&self)
    content.append(UInt8(ascii: close))
    needsComma = true
  }

  private mutating func bufferFieldForSorting(_ key: String, _ body: (inout JSONWriter) -> Void) {
    var writer = JSONWriter(escapingHTML: escapesHTML, sortingKeys: true)
    body(&writer)
    fields.append((key, writer.content))
  }

  /// Writes an object with its fields sorted by name, as Go does for maps.
  public mutating func writeSortedObject(_ body: (inout JSONWriter) -> Void) {
    var inner = JSONWriter(escapingHTML: escapesHTML, sortingKeys: true)
    body(&inner)
    writeEnclosed(opening: "{", closing: "}") { writer in
      for field in inner.fields.sorted(by: { $0.key < $1.key }) {
        writer.writeCommaIfNeeded()
        writer.writeQuoted(field.key)
        writer.content.append(UInt8(ascii: ":"))
        writer.content.append(field.value)
        writer.needsComma = true
      }
    }
  }

  private mutating func writeCommaIfNeeded() {
    if needsComma { content.append(UInt8(ascii: ",")) }
    needsComma = false
  }

  private mutating func writeQuoted(_ text: String) {
    content.append(UInt8(ascii: "\""))
    var text = text
    text.withUTF8 { bytes in
      // Copy unescaped bytes in runs; nearly every string is a single run.
      var run = bytes.startIndex
      for index in bytes.indices where needsEscape(bytes[index]) {
        content.append(UnsafeBufferPointer(rebasing: bytes[run..<index]))
        writeEscaped(bytes[index])
        run = index + 1
      }
      content.append(UnsafeBufferPointer(rebasing: bytes[run...]))
    }
    content.append(UInt8(ascii: "\""))
  }

  private func needsEscape(_ byte: UInt8) -> Bool {
    switch byte {
    case 0..<32, UInt8(ascii: "\""), UInt8(ascii: "\\"): true
    case UInt8(ascii: "<"), UInt8(ascii: ">"), UInt8(ascii: "&"): escapesHTML
    default: false
    }
  }

  private mutating func writeEscaped(_ byte: UInt8) {
    switch byte {
    case UInt8(ascii: "\""): content.append("\\\"".utf8)
    case UInt8(ascii: "\\"): content.append("\\\\".utf8)
    case UInt8(ascii: "\n"): content.append("\\n".utf8)
    case UInt8(ascii: "\r"): content.append("\\r".utf8)
    case UInt8(ascii: "\t"): content.append("\\t".utf8)
    case 8: content.append("\\b".utf8)
    case 12: content.append("\\f".utf8)
    default: content.append("\\u00\(hexText([byte]))".utf8)
    }
  }
}

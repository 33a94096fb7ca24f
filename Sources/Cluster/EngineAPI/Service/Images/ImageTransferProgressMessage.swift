import EngineTypes
import SimBase

/// One JSON message in the progress stream of a pull or push, about the whole image or one layer.
///
/// Source: moby/moby `pkg/jsonmessage/jsonmessage.go`, `pkg/streamformatter/streamformatter.go`.
struct ImageTransferProgressMessage {
  private let status: String
  private let id: String?
  private let isOfLayer: Bool
  private let progress: (current: UInt64, total: UInt64)?

  /// Creates a message about the whole image.
  init(status: String, id: String? = nil) {
    self.status = status
    self.id = id
    isOfLayer = false
    progress = nil
  }

  /// Creates a message about a layer.
  init(status: String, layer: String) {
    self.status = status
    id = layer
    isOfLayer = true
    progress = nil
  }

  /// Creates a message about a layer, with a progress bar.
  init(status: String, layer: String, current: UInt64, total: UInt64) {
    self.status = status
    id = layer
    isOfLayer = true
    progress = (current, total)
  }

  /// The message encoded as JSON. A message about a layer always has a `progressDetail` field, even if there is no
  /// progress to report.
  var bytes: DatePlaceholderBuffer {
    var writer = JSONWriter(escapingHTML: true)
    writer.object { writer in
      writer.field("status", status)
      if isOfLayer {
        writer.object("progressDetail") { writer in
          writer.writeUnlessZero("current", progress?.current ?? 0)
          writer.writeUnlessZero("total", progress?.total ?? 0)
        }
      }
      if let progress {
        writer.field("progress", ImageTransferProgressMessage.formatProgressBar(progress.current, of: progress.total))
      }
      if let id { writer.field("id", id) }
    }
    return ImageTransferProgressMessage.contentWithTrailingCRLF(of: writer)
  }

  /// Encodes a `stream` message, whose text clients print unchanged.
  static func encodeStreamText(_ text: String) -> DatePlaceholderBuffer {
    var writer = JSONWriter(escapingHTML: true)
    writer.object { $0.field("stream", text) }
    return contentWithTrailingCRLF(of: writer)
  }

  /// Encodes an error message within a stream, with the failed command's exit code if there is one.
  static func encodeError(_ message: String, code: Int32? = nil) -> DatePlaceholderBuffer {
    var writer = JSONWriter(escapingHTML: true)
    writer.object { writer in
      writer.object("errorDetail") { writer in
        if let code { writer.field("code", Int(code)) }
        writer.field("message", message)
      }
      writer.field("error", message)
    }
    return contentWithTrailingCRLF(of: writer)
  }

  /// Encodes a machine-readable `aux` message. For a push, the message also has an empty `progressDetail` field.
  static func encodeAuxMessage(includesProgressDetail ofPush: Bool = true, _ write: (inout JSONWriter) -> Void)
    -> DatePlaceholderBuffer
  {
    var writer = JSONWriter(escapingHTML: true)
    writer.object { writer in
      if ofPush { writer.object("progressDetail") { _ in } }
      writer.object("aux", write)
    }
    return contentWithTrailingCRLF(of: writer)
  }

  private static func contentWithTrailingCRLF(of writer: JSONWriter) -> DatePlaceholderBuffer {
    var line = writer.content
    line.append("\r\n".utf8)
    return line
  }

  private static func formatProgressBar(_ current: UInt64, of total: UInt64) -> String {
    let filled = total == 0 ? 0 : Int(min(50, current * 100 / total / 2))
    let count = formatByteSize(current)
    let counts = count.leftPadded(to: 8) + "/" + formatByteSize(total)
    return "[\(String(repeating: "=", count: filled))>\(String(repeating: " ", count: 50 - filled))] \(counts)"
  }

  /// Formats a size with at most four digits and a unit: `327.7kB`. Source: docker/go-units `size.go` (`HumanSize`).
  static func formatByteSize(_ bytes: UInt64) -> String {
    var scale: UInt64 = 1
    var units = ["B", "kB", "MB", "GB", "TB", "PB"][...]
    while bytes / scale >= 1_000 && units.count > 1 {
      scale *= 1_000
      units = units.dropFirst()
    }
    let whole = bytes / scale
    // Rounds to four significant digits and drops trailing zeros.
    let factor: UInt64 =
      switch whole {
      case ..<10: 1_000
      case ..<100: 100
      case ..<1_000: 10
      default: 1
      }
    let rounded = (bytes * factor + scale / 2) / scale
    var digits = String(rounded % factor + factor).dropFirst()
    while digits.hasSuffix("0") { digits = digits.dropLast() }
    return "\(rounded / factor)\(digits.isEmpty ? "" : ".")\(digits)\(units.first ?? "")"
  }
}

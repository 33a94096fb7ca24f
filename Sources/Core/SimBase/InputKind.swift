/// What a file or pipe that the user names is expected to hold. The kind decides when a wrong input is refused, before
/// it has filled the memory. `docs/reference/limits.md` lists the limits.
public enum InputKind: Sendable {
  /// A file that people edit, such as a stack file, a lab file or a certificate.
  case text
  /// The content of one request, such as a secret.
  case data
  /// The file that `swarmlab capture` writes.
  case capture
  /// A tar archive, or a file that goes into one.
  case archive

  /// The reason why an input is not read.
  public struct RefusalError: Error, Equatable {
    /// A clause that begins with "it".
    public let reason: String
  }

  /// The size up to which an input is left to its parser, whose errors say more than the first bytes can.
  private static let smallSize: Int = 64 << 10

  /// The maximum size of an input.
  public var byteLimit: Int {
    switch self {
    case .text, .data: InputLimits.jsonBytes
    case .capture: 256 << 20
    case .archive: InputLimits.archiveBytes
    }
  }

  /// Collects an input from `nextChunk`, which returns nil at its end. `size` is the size if it is known beforehand.
  public func read(size: Int = 0, from nextChunk: () throws -> [UInt8]?) throws -> [UInt8] {
    var bytes: [UInt8] = []
    while bytes.count <= Self.smallSize, let chunk = try nextChunk() { bytes += chunk }
    try check(start: bytes, size: max(size, bytes.count))
    if bytes.count <= Self.smallSize { return bytes }
    bytes.reserveCapacity(size)
    while let chunk = try nextChunk() {
      if bytes.count + chunk.count > byteLimit { throw tooLarge }
      bytes += chunk
    }
    return bytes
  }

  /// Throws if an input of this size, which begins with these bytes, cannot be of this kind.
  public func check(start: [UInt8], size: Int) throws(RefusalError) {
    if self == .text, Self.beginsLikeCapture(start) {
      throw RefusalError(reason: "it is a captured swarm, which `up`, `experiment` and `plan` take with --from")
    }
    if size <= Self.smallSize { return }
    if self == .text, !start.hasUTF16Mark, start.prefix(4_096).contains(0) {
      throw RefusalError(reason: "it is not a text file")
    }
    if size > byteLimit { throw tooLarge }
    if self == .capture, Self.visibleASCII(atStartOf: start).first != UInt8(ascii: "{") {
      throw RefusalError(reason: "it is not a captured swarm, which `swarmlab capture FILE` writes")
    }
  }

  /// Returns whether bytes begin as a capture does, whatever its format and even if the rest is damaged.
  public static func beginsLikeCapture(_ bytes: [UInt8]) -> Bool {
    visibleASCII(atStartOf: bytes).starts(with: #"{"kind":"swarmlab-capture""#.utf8)
  }

  /// Leaves out white space, a byte-order mark and the zeros of UTF-16.
  private static func visibleASCII(atStartOf bytes: [UInt8]) -> [UInt8] {
    bytes.prefix(4_096).filter { $0 > 0x20 && $0 < 0x7F }
  }

  private var tooLarge: RefusalError { RefusalError(reason: "it is larger than the limit of \(byteLimit >> 20) MiB") }
}

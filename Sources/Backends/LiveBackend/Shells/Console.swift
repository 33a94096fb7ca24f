import EngineTypes

/// Where the output of a prompt goes, and what its programs know of whoever sits there.
final class Console {
  /// Is shown all that is written.
  var show: ([UInt8]) -> Void = { _ in }
  /// The size of the terminal; nil where there is none, and nobody types.
  var size: (columns: Int, rows: Int)?
  /// Whether the present command is a lab's own, whose programs find their input at its end.
  var isScripted = false
  /// Whether its commands are the questions of a check, which leave faults and the clock alone.
  var onlyLooks = false
  /// The program with a terminal of its own, which has the keys for now: `docker exec -it`.
  var partner: (any EngineStream)?
  /// The beginning of what the present command has written.
  var printed: [UInt8] = []

  private static let mostPrinted = 1 << 20

  func write(_ bytes: [UInt8]) {
    printed += bytes.prefix(Console.mostPrinted - printed.count)
    show(bytes)
  }
}

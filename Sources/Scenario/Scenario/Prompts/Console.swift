import Control
import EngineTypes

/// Where the output of a prompt goes, and what its programs know of whoever sits there.
package final class Console {
  /// Is shown all that is written.
  package var show: ([UInt8]) -> Void = { _ in }
  /// The size of the terminal; nil where there is none, and nobody types.
  package var size: (columns: Int, rows: Int)?
  /// Whether the present command is a lab file's, whose programs find their input at its end.
  package var isScripted: Bool = false
  /// The program with a terminal of its own, which has the keys for now: `docker exec -it`.
  package internal(set) var partner: (any EngineStream)?
  /// The file that `vi` or `nano` has open. The program waits until this is nil again.
  package var editedFile: (place: LabPlace, path: String)? { didSet { show([]) } }
  /// Whether its commands are the questions of a check, which leave faults and the clock alone.
  var onlyLooks: Bool = false
  /// Whether a program has written as to a terminal, moving the cursor.
  var wasDrawnOn: Bool = false

  private var printed: [UInt8] = []
  private static let outputLimit: Int = 16 << 20

  func write(_ bytes: [UInt8]) {
    printed += bytes.prefix(Self.outputLimit - printed.count)
    show(bytes)
  }

  /// Takes out what was written since the last command, as a person would see it in the end.
  func takeOutput() -> [UInt8] {
    defer { (printed, wasDrawnOn) = ([], false) }
    return wasDrawnOn || size != nil ? Screen.text(of: printed) : printed
  }
}

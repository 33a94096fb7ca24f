import EngineTypes
import SwarmModel

/// Validates object names. Source: moby/swarmkit `manager/controlapi/common.go`.
enum SwarmObjectNameValidator {
  /// Validates a service or network name: letters and digits, with `-` and `_` between them.
  static func validateDNSName(_ name: String) throws(SwarmControlAPIError) {
    if name.isEmpty { throw .nameMissing }
    let bytes = Array(name.utf8)
    guard let first = bytes.first, let last = bytes.last, isAlphanumeric(first), isAlphanumeric(last),
      bytes.allSatisfy({ isAlphanumeric($0) || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "_") })
    else { throw .nameNotDNS }
    if bytes.count > 63 { throw .nameTooLong }
  }

  /// Validates a secret or config name: letters and digits, with `-`, `_` and `.` between them.
  static func validateSecretName(_ name: String) throws(SwarmControlAPIError) {
    if name.isEmpty { throw .secretNameMissing }
    let bytes = Array(name.utf8)
    guard bytes.count <= 64, let first = bytes.first, let last = bytes.last, isAlphanumeric(first),
      isAlphanumeric(last), bytes.allSatisfy({ isAlphanumeric($0) || "-_.".utf8.contains($0) })
    else { throw .secretNameInvalid }
  }

  private static func isAlphanumeric(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "a")...UInt8(ascii: "z"):
      true
    default: false
    }
  }
}

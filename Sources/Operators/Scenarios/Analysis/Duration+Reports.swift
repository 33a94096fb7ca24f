import SimBase
import World

extension Duration {
  /// The duration in seconds, with millisecond precision.
  package var inSeconds: Double { Double(milliseconds) / 1_000 }
}

extension Double {
  package var tenths: String { Duration.milliseconds(Int64((self * 1_000).rounded())).tenths }
}

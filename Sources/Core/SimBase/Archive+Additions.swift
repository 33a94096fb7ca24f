extension Archive {
  /// Encodes or decodes a Boolean together with fields that were added in a later version of the format.
  ///
  /// The Boolean is stored in bit 0, and bit 1 says whether `additions` follows. `additions` is written only if it
  /// differs from its default value, so data written before those fields existed still decodes.
  public mutating func field<T: Archivable & Equatable>(_ flag: inout Bool, adding additions: inout T) {
    var bits: UInt64 = (flag ? 1 : 0) | (additions == T() ? 0 : 2)
    field(&bits)
    flag = bits & 1 != 0
    if bits & 2 != 0 { field(&additions) } else { additions = T() }
  }
}

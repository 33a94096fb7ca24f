extension Archive {
  /// A truth, and behind it fields that a later format has added to its owner.
  ///
  /// The truth's second bit says whether they follow, and they do only where they are not blank. So what an earlier format
  /// wrote is read as it is.
  public mutating func field<T: Archivable & Equatable>(_ truth: inout Bool, adding additions: inout T) {
    var bits: UInt64 = (truth ? 1 : 0) | (additions == T() ? 0 : 2)
    field(&bits)
    truth = bits & 1 != 0
    if bits & 2 != 0 { field(&additions) } else { additions = T() }
  }
}

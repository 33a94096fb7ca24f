extension Archive {
  /// Archives a Boolean, followed by fields that a later format version added.
  ///
  /// A second bit next to the Boolean says whether the added fields follow. They do only if they differ from their
  /// defaults. Data in the earlier format therefore still decodes.
  public mutating func field<T: Archivable & Equatable>(_ flag: inout Bool, adding additions: inout T) {
    var bits: UInt64 = (flag ? 1 : 0) | (additions == T() ? 0 : 2)
    field(&bits)
    flag = bits & 1 != 0
    if bits & 2 != 0 { field(&additions) } else { additions = T() }
  }
}

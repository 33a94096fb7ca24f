extension ContiguousArray {
  /// The address of the first element, for reading part of an element in place. The ordinary subscript copies the whole
  /// element if it is large or its type is generic.
  ///
  /// The array must not be empty. The address is valid only while the array is alive and unchanged, which the caller
  /// ensures with `_fixLifetime`. In an `unsafeAddress` accessor the compiler ensures it.
  @inline(__always)
  var firstElementAddress: UnsafePointer<Element> {
    // The closure returns a raw pointer because a typed one costs a metadata lookup in unspecialized code.
    withUnsafeBufferPointer { UnsafeRawPointer($0.baseAddress.unsafelyUnwrapped) }.assumingMemoryBound(to: Element.self)
  }
}

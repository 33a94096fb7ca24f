extension ContiguousArray {
  /// The address of the first element, for reading part of an element in place. The ordinary subscript copies the whole
  /// element if it is large or its type is generic.
  ///
  /// The array must not be empty. The address is valid only while the array is alive and unchanged, which the caller
  /// ensures with `_fixLifetime`. In an `unsafeAddress` accessor the compiler ensures it.
  @inlinable @_transparent
  var firstElementAddress: UnsafeRawPointer { withoutElementType.firstByteAddress }

  /// The same storage, of which only the count and the address may be read. Neither depends on the element's type, for
  /// whose metadata unspecialized code would otherwise search at every access.
  @inlinable @_transparent
  var withoutElementType: ContiguousArray<UInt8> { unsafeBitCast(self, to: ContiguousArray<UInt8>.self) }
}

extension ContiguousArray<UInt8> {
  @inlinable @inline(__always)
  var firstByteAddress: UnsafeRawPointer {
    withUnsafeBufferPointer { UnsafeRawPointer($0.baseAddress.unsafelyUnwrapped) }
  }
}

/// Stores a large value on the heap, so that its owner stays small and copies share it until one is mutated.
///
/// An optional value is a `CopyOnWriteBox<Value>?`, which takes one pointer and can be tested for nil without touching
/// the value. The storage is a one-element array, so the standard library does the copy-on-write and the simulation
/// state contains no class of ours.
public struct CopyOnWriteBox<Value: Sendable>: Sendable {
  /// The heap storage, which always holds exactly one element.
  @usableFromInline var storage: ContiguousArray<Value>

  @inlinable
  public init(_ value: Value) { storage = [value] }

  /// The address of the value, for the `unsafeAddress` accessor of a property that forwards to this box. It is valid
  /// only while the box is alive and unchanged, which the compiler ensures in such an accessor.
  @inlinable @inline(__always)
  public var address: UnsafePointer<Value> { storage.firstElementAddress.assumingMemoryBound(to: Value.self) }

  /// The boxed value, read and mutated in place. A getter would copy it, and in unspecialized code a `_modify` accessor
  /// would allocate.
  @inlinable
  public var value: Value {
    unsafeAddress { address }
    unsafeMutableAddress {
      storage.withUnsafeMutableBufferPointer { UnsafeMutableRawPointer($0.baseAddress.unsafelyUnwrapped) }
        .assumingMemoryBound(to: Value.self)
    }
  }
}

/// A stored property of this type makes the compiler pass a large struct by address, and every type that contains it.
///
/// Swift otherwise loads all fields of a struct to call a method that only reads it, and retains each reference among
/// them. That is slow to run, above all in the quick build, and slow to compile. Values keep their semantics.
/// The property takes 32 bytes. docs/internals/adr/0031-two-builds.md says where it pays.
public struct PassByAddress: Hashable, Sendable {
  /// Always nil. An existential cannot be loaded into registers, and so neither can a value that contains one.
  private let existential: (any Sendable)? = nil

  public init() {}

  public static func == (a: PassByAddress, b: PassByAddress) -> Bool { true }

  public func hash(into hasher: inout Hasher) {}
}

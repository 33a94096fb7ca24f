/// A token produced by the YAML scanner.
struct YAMLToken {
  enum Kind: Equatable {
    case streamEnd
    /// A version directive, such as `%YAML 1.1`.
    case version(major: Int, minor: Int)
    /// A tag directive, such as `%TAG !e! tag:example.com,2000:`.
    case tagPrefix(handle: String, prefix: String)
    /// The document start marker, `---`.
    case documentStart
    /// The document end marker, `...`.
    case documentEnd
    /// The start of a block collection, implied by indentation.
    case blockSequenceStart, blockMappingStart
    case blockEnd
    /// The `[`, `]`, `{` and `}` that delimit flow sequences and flow mappings.
    case flowSequenceStart, flowSequenceEnd, flowMappingStart, flowMappingEnd
    /// The `,` that separates the entries of a flow collection.
    case flowEntry
    /// The `-` that begins an entry of a block sequence.
    case blockEntry
    /// The start of a key, whether explicit (`?`) or implied.
    case key
    /// The `:` that separates a mapping key from its value.
    case value
    /// An alias, written `*name`.
    case alias(String)
    /// An anchor, written `&name`.
    case anchor(String)
    /// A node tag, written `!handle!suffix`.
    case tag(handle: String, suffix: String)
    case scalar(String, isPlain: Bool)
  }

  var kind: Kind
  var start: YAMLPosition
  var end: YAMLPosition
}

/// A token produced by the YAML scanner.
struct YAMLToken {
  enum Kind: Equatable {
    case streamEnd
    /// `%YAML 1.1`.
    case version(major: Int, minor: Int)
    /// `%TAG !e! tag:example.com,2000:`.
    case tagPrefix(handle: String, prefix: String)
    /// `---`.
    case documentStart
    /// `...`.
    case documentEnd
    /// The start of a block collection, implied by indentation.
    case blockSequenceStart, blockMappingStart
    case blockEnd
    /// Brackets and braces.
    case flowSequenceStart, flowSequenceEnd, flowMappingStart, flowMappingEnd
    /// `,`.
    case flowEntry
    /// `-`.
    case blockEntry
    /// The start of a key, whether explicit (`?`) or implied.
    case key
    /// `:`.
    case value
    /// `*name`.
    case alias(String)
    /// `&name`.
    case anchor(String)
    /// `!handle!suffix`.
    case tag(handle: String, suffix: String)
    case scalar(String, isPlain: Bool)
  }

  var kind: Kind
  var start: YAMLPosition
  var end: YAMLPosition
}

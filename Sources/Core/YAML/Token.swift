/// A piece of a YAML text that means something.
struct Token {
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
    /// Where a deeper level begins, which nothing but its indentation shows.
    case blockSequenceStart, blockMappingStart
    case blockEnd
    /// Brackets and braces.
    case flowSequenceStart, flowSequenceEnd, flowMappingStart, flowMappingEnd
    /// `,`.
    case flowEntry
    /// `-`.
    case blockEntry
    /// Before a key, written as `?` or not.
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
  var start: Mark
  var end: Mark
}

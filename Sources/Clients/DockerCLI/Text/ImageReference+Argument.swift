import EngineTypes
import SimBase

extension ImageReference {
  /// Parses an image reference given as a flag's value.
  package init(flag text: String) throws(FlagError) {
    do throws(ParseError) { try self.init(text) } catch { throw FlagError(error.message) }
  }

  /// Parses an image reference given as a command's argument.
  package init(argument text: String) throws(CLIError) {
    do throws(FlagError) { try self.init(flag: text) } catch { throw error.failure }
  }
}

/// Returns whether `text` is 64 hexadecimal digits, which is always an image ID and never a name.
package func isFullImageID(_ text: String) -> Bool {
  text.utf8.count == 64 && text.utf8.allSatisfy { (48...57).contains($0) || (97...102).contains($0) }
}

import EngineTypes
import SimBase

extension ImageReference {
  /// A name that a flag was given.
  package init(flag text: String) throws(FlagTrouble) {
    do throws(Refusal) { try self.init(text) } catch { throw FlagTrouble(error.sentence) }
  }

  /// A name that a command was given.
  package init(argument text: String) throws(Failure) {
    do throws(FlagTrouble) { try self.init(flag: text) } catch { throw error.failure }
  }
}

/// Whether a text is 64 hexadecimal digits: an image's ID, never a name.
package func isImageID(_ text: String) -> Bool {
  text.utf8.count == 64 && text.utf8.allSatisfy { (48...57).contains($0) || (97...102).contains($0) }
}

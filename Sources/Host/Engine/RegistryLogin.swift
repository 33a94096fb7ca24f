import Crypto
import EngineTypes
import SimBase

/// Who somebody says he is to a registry.
public struct RegistryLogin: Sendable {
  private let user: String
  private let password: String

  /// A name and a password.
  public init(user: String, password: String) { (self.user, self.password) = (user, password) }

  /// Reads the header `X-Registry-Auth`; nil where it names nobody.
  init?(header: String) {
    let plain = header.replacing("-", with: "+").replacing("_", with: "/")
    guard let bytes = Base64.bytes(plain), let fields = (try? JSON.parse(bytes))?.fields else { return nil }
    func text(_ name: String) -> String { fields.first { $0.key.lowercased() == name }?.value.string ?? "" }
    if text("username").isEmpty { return nil }
    self.init(user: text("username"), password: text("password"))
  }

  /// The same as that header has it.
  public var header: String {
    let fields: JSON = ["username": .string(user), "password": .string(password)]
    return Base64.text(fields.text.utf8)
  }

  /// Whether a file of `htpasswd` lets him in.
  ///
  /// **Differs from Docker:** of a password only SHA-1 is checked; with another hash, any will do.
  func isListed(in file: [UInt8]) -> Bool {
    String(decoding: file, as: UTF8.self).split(whereSeparator: \.isNewline).contains { line in
      guard line.hasPrefix(user + ":") else { return false }
      let hash = line.dropFirst(user.count + 1)
      return !hash.hasPrefix("{SHA}") || hash.dropFirst(5) == Base64.text(SHA1.digest(password.utf8))
    }
  }
}

import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// An encoding in which Windows writes the names in a zip file, such as CP949. The system's iconv decodes it.
package struct CodePage {
  private typealias Pointer = UnsafeMutableRawPointer
  private typealias Open = @convention(c) (UnsafePointer<CChar>, UnsafePointer<CChar>) -> Int
  private typealias Convert = @convention(c) (Int, Pointer, Pointer, Pointer, Pointer) -> Int
  private typealias Close = @convention(c) (Int) -> Int32

  let name: String

  /// Returns nil if this system does not know the encoding.
  package init?(named name: String) {
    self.name = name
    if name.isEmpty || decode(Array("a".utf8)) != "a" { return nil }
  }

  /// Returns nil if the bytes are not valid in this encoding.
  func decode(_ bytes: [UInt8]) -> String? {
    // On macOS iconv is a library of its own, and elsewhere a part of the C library.
    let library = dlopen("/usr/lib/libiconv.2.dylib", RTLD_NOW) ?? dlopen(nil, RTLD_NOW)
    guard let open = dlsym(library, "iconv_open"), let convert = dlsym(library, "iconv"),
      let close = dlsym(library, "iconv_close")
    else { return nil }
    let converter = unsafeBitCast(open, to: Open.self)("UTF-8", name)
    if converter == -1 { return nil }
    defer { _ = unsafeBitCast(close, to: Close.self)(converter) }

    var output = [UInt8](repeating: 0, count: 4 * bytes.count)
    var (unread, unused) = (bytes.count, output.count)
    let result: Int = bytes.withUnsafeBytes { source in
      output.withUnsafeMutableBytes { target in
        var (from, to) = (source.baseAddress, target.baseAddress)
        return unsafeBitCast(convert, to: Convert.self)(converter, &from, &unread, &to, &unused)
      }
    }
    return result < 0 ? nil : String(decoding: output.dropLast(unused), as: UTF8.self)
  }
}

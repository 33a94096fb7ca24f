import Crypto
import OSSupport
import SimBase

/// Large pieces of bytes in a folder, each once, under its digest.
///
/// A piece that is known here stays where it is in memory, so it is recognised by its place, and its digest need not be found
/// again: until it is written down once or, where pieces come again and again, as long as they are in use.
package final class Bodies {
  /// From this size on a piece lies here, and records name it.
  package static let leastSize = 4_097

  static let copySuffix: String = ".copy"

  /// Where they lie.
  package let folder: String
  private let comeAgain: Bool
  private var known: [UnsafeRawPointer: (bytes: [UInt8], digest: [UInt8])] = [:]
  /// Those of them that were in use at the last `releaseUnshared`.
  private var lasting: Set<UnsafeRawPointer> = []
  /// The digests that were asked for or given since `forgetUse`.
  private(set) var used: Set<[UInt8]> = []
  /// The digests whose files `get` found damaged or missing: `put` writes them anew.
  private var damaged: Set<[UInt8]> = []
  private var codes: [[UInt8]: RepairCode] = [:]
  /// Written, and perhaps not yet on the disk.
  private var unsynced: [String] = []
  /// Where it is not nil, `put` collects pieces here by digest, and nothing is written.
  var collected: [[UInt8]: [UInt8]]?

  /// The bodies in this folder, which is made at the first.
  package init(_ folder: String, comeAgain: Bool = false) {
    self.folder = folder
    self.comeAgain = comeAgain
  }

  /// Takes note of a piece that lies here already.
  package func adopt(_ body: StoredBody) {
    if let place = body.place { known[place] = (body.bytes, body.digest) }
  }

  /// Puts a piece there, and returns its digest.
  func put(_ bytes: [UInt8]) throws(LabError) -> [UInt8] {
    let place = bytes.withUnsafeBytes { $0.baseAddress }
    let digest = place.flatMap { known[$0]?.digest } ?? SHA256.digest(bytes)
    if let place { known[place] = comeAgain ? (bytes, digest) : nil }
    let path = path(digest)
    if used.contains(digest) { return digest }
    if collected != nil {
      collected?[digest] = bytes
    } else if damaged.remove(digest) != nil || !Files.exists(path) {
      try Files.makeFolder(folder)
      try Files.write(bytes, to: path, synced: false)
      unsynced.append(path)
    }
    used.insert(digest)
    return digest
  }

  /// The piece with this digest.
  package func get(_ digest: [UInt8]) throws(LabError) -> [UInt8] {
    damaged.insert(digest)
    let bytes = try Files.read(path(digest))
    // Its name is its check.
    if SHA256.digest(bytes) != digest { throw .damaged(path(digest), why: "its content is not what its name says") }
    damaged.remove(digest)
    used.insert(digest)
    if comeAgain, let place = bytes.withUnsafeBytes({ $0.baseAddress }) { known[place] = (bytes, digest) }
    return bytes
  }

  /// Stores a second copy of a piece, to stand in for the first.
  func duplicate(_ bytes: [UInt8], _ digest: [UInt8]) throws(LabError) {
    let copy = path(digest) + Bodies.copySuffix
    if collected == nil, Files.size(of: copy) != bytes.count { try Files.write(bytes, to: copy, synced: false) }
  }

  /// The repair code of the piece with this digest.
  package func code(of bytes: [UInt8], _ digest: [UInt8]) -> RepairCode {
    let code = codes[digest] ?? RepairCode(of: bytes)
    codes[digest] = code
    return code
  }

  /// Lets go of the pieces that nothing else holds in memory: they cannot come again. Returns the size of those that
  /// were in use before, which tells removed content from bytes that were only encoded to be written.
  @discardableResult
  func releaseUnshared() -> Int {
    var removedBytes = 0
    for place in Array(known.keys) where known[place]?.bytes.isUnshared() == true {
      let size = known.removeValue(forKey: place)?.bytes.count ?? 0
      if lasting.contains(place) { removedBytes += size }
    }
    lasting = Set(known.keys)
    return removedBytes
  }

  /// Waits until all pieces are on the disk: before a record there names them.
  package func sync() throws(LabError) {
    for path in unsynced { try Files.sync(path) }
    unsynced = []
  }

  /// Whether a piece was put or got here, and is still where it was in memory.
  package func has(_ bytes: [UInt8]) -> Bool { bytes.withUnsafeBytes { $0.baseAddress }.flatMap { known[$0] } != nil }

  /// Begins to count anew which pieces are used.
  func forgetUse() { (used, codes) = ([], [:]) }

  /// Removes pieces that nobody names any more.
  package func remove(_ digests: Set<[UInt8]>) {
    for digest in digests { for suffix in ["", Bodies.copySuffix] { try? Files.remove(path(digest) + suffix) } }
    known = known.filter { !digests.contains($0.value.digest) }
  }

  /// Removes all that has not been used: what a killed server left.
  package func removeUnused() {
    let names = Set(used.map(hexText).flatMap { [$0, $0 + Bodies.copySuffix] })
    for name in Files.names(in: folder) where !names.contains(name) { try? Files.remove(folder + "/" + name) }
  }

  package func path(_ digest: [UInt8]) -> String { folder + "/" + hexText(digest) }
}

/// Stands for an array's storage. An unoptimised build copies an `AnyObject` before it tests it, so that is never unique.
private final class ArrayStorage {}

extension [UInt8] {
  /// Whether no other array has the same storage. An array consists of one reference, to its storage.
  fileprivate mutating func isUnshared() -> Bool {
    withUnsafeMutablePointer(to: &self) {
      $0.withMemoryRebound(to: ArrayStorage.self, capacity: 1) { isKnownUniquelyReferenced(&$0.pointee) }
    }
  }
}

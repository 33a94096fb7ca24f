import Archives
import SimBase
import SwiftProtobuf

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// Receives a folder from a client. The client lists the entries, the server requests each file by its index, and the
/// client sends the files in interleaved chunks.
///
/// Source: tonistiigi/fsutil `send.go`, `types/wire.proto`, `types/stat.proto`.
final class IncomingFolderTransfer {
  /// Bits of Go's `os.FileMode`.
  private enum GoFileMode {
    static let directory = 1 << 31
    static let link = 1 << 27
    /// The file mode bits that mark special files, such as devices, pipes and sockets.
    static let special = 0x0728_0000
    /// Maps the set-user-ID, set-group-ID and sticky bits from their values in Go's `os.FileMode` to their Unix values.
    static let others: [(go: Int, unix: UInt16)] = [(1 << 23, 0o4000), (1 << 22, 0o2000), (1 << 20, 0o1000)]
  }

  /// The directory entries that the client has listed, in order. Special files, such as devices, are skipped and have a
  /// nil element.
  private var items: [TarArchive.Item?] = []
  /// The content received so far for each incomplete file, by index.
  private var incompleteFiles: [Int: [UInt8]] = [:]
  private var listedBytes = 0
  private(set) var contentBytes = 0

  /// The estimated size of the folder's archive, in bytes. The client lists its files before sending them, so an
  /// oversized folder can be rejected before any content is transferred.
  var expectedBytes: Int { max(listedBytes, contentBytes) + 512 * items.count }

  var archive: TarArchive {
    var archive = TarArchive()
    for case let item? in items { archive.add(item) }
    return archive
  }

  /// Records the directory entry or file data in a packet, and returns the packets to send in reply.
  func receivePacket(_ packet: PBPacket) -> [PBPacket] {
    switch packet.kind {
    case .entry where packet.hasStat:
      recordListedFile(packet.stat)
      return []
    case .entry:
      return incompleteFiles.keys.sorted().map { id in .with { ($0.kind, $0.id) = (.request, UInt32(id)) } }
        + endPacketIfDone
    case .data:
      let index = Int(packet.id)
      let piece = packet.data
      contentBytes += piece.count
      incompleteFiles[index]? += piece
      guard piece.isEmpty, let content = incompleteFiles.removeValue(forKey: index) else { return [] }
      items[index]?.kind = .file(content)
      return endPacketIfDone
    case .request, .end, .UNRECOGNIZED: return []
    }
  }

  private var endPacketIfDone: [PBPacket] { incompleteFiles.isEmpty ? [.with { $0.kind = .end }] : [] }

  private func recordListedFile(_ entry: PBPacket.Stat) {
    let path = String(decoding: entry.path, as: UTF8.self)
    let mode = Int(entry.mode)
    if mode & GoFileMode.special != 0 { return items.append(nil) }
    var item = TarArchive.Item(
      path: path, kind: .directory, mode: UInt16(mode & 0o777), seconds: entry.modified / 1_000_000_000)
    for (go, unix) in GoFileMode.others where mode & go != 0 { item.mode |= unix }
    if mode & GoFileMode.link != 0 {
      item.kind = .link(String(decoding: entry.link, as: UTF8.self))
    } else if mode & GoFileMode.directory == 0 {
      incompleteFiles[items.count] = []
      listedBytes += Int(UInt32(clamping: entry.size))
    }
    items.append(item)
  }
}

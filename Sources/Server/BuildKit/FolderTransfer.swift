import Archives
import SimBase
import SwiftProtobuf

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// A folder on its way from a client: the client lists it, is asked for each file by its place in the list, and sends those
/// in pieces, several at once.
///
/// Source: tonistiigi/fsutil `send.go`, `types/wire.proto`, `types/stat.proto`.
final class FolderTransfer {
  /// Bits of Go's `os.FileMode`.
  private enum Mode {
    static let directory = 1 << 31
    static let link = 1 << 27
    /// Devices, pipes, sockets and the like.
    static let special = 0x0728_0000
    /// Set-user-ID, set-group-ID and sticky, with what they are to Unix.
    static let others: [(go: Int, unix: UInt16)] = [(1 << 23, 0o4000), (1 << 22, 0o2000), (1 << 20, 0o1000)]
  }

  /// What was listed; nil for what is left out.
  private var items: [TarArchive.Item?] = []
  /// The files that have yet to come, as far as they have.
  private var coming: [Int: [UInt8]] = [:]
  private var listedBytes = 0
  private(set) var contentBytes = 0

  /// How large its archive will be, as far as is known. The list comes first, so too much is refused before it is sent.
  var expectedBytes: Int { max(listedBytes, contentBytes) + 512 * items.count }

  var archive: TarArchive {
    var archive = TarArchive()
    for case let item? in items { archive.add(item) }
    return archive
  }

  /// Takes a packet; the answers come back.
  func take(_ packet: PBPacket) -> [PBPacket] {
    switch packet.kind {
    case .entry where packet.hasStat:
      list(packet.stat)
      return []
    case .entry:
      return coming.keys.sorted().map { id in .with { ($0.kind, $0.id) = (.request, UInt32(id)) } } + farewell
    case .data:
      let (place, piece) = (Int(packet.id), packet.data)
      contentBytes += piece.count
      coming[place]? += piece
      guard piece.isEmpty, let content = coming.removeValue(forKey: place) else { return [] }
      items[place]?.kind = .file(content)
      return farewell
    case .request, .end, .UNRECOGNIZED: return []
    }
  }

  private var farewell: [PBPacket] { coming.isEmpty ? [.with { $0.kind = .end }] : [] }

  private func list(_ entry: PBPacket.Stat) {
    let (path, mode) = (String(decoding: entry.path, as: UTF8.self), Int(entry.mode))
    if mode & Mode.special != 0 { return items.append(nil) }
    var item = TarArchive.Item(
      path: path, kind: .directory, mode: UInt16(mode & 0o777), seconds: entry.modified / 1_000_000_000)
    for (go, unix) in Mode.others where mode & go != 0 { item.mode |= unix }
    if mode & Mode.link != 0 {
      item.kind = .link(String(decoding: entry.link, as: UTF8.self))
    } else if mode & Mode.directory == 0 {
      coming[items.count] = []
      listedBytes += Int(UInt32(clamping: entry.size))
    }
    items.append(item)
  }
}

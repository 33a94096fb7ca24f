import Archives
import SimBase

/// A folder on its way from a client: the client lists it, is asked for each file by its place in the list, and sends those
/// in pieces, several at once.
///
/// Source: tonistiigi/fsutil `send.go`, `types/wire.proto`, `types/stat.proto`.
final class FolderTransfer {
  private enum Packet: Int {
    case entry, request, data, end
  }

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
  func take(_ packet: Proto) -> [Proto] {
    switch Packet(rawValue: packet.number(1)) {
    case .entry where packet.has(2):
      list(packet.message(2))
      return []
    case .entry:
      return coming.keys.sorted().map { [1: .number(Packet.request.rawValue), 3: .number($0)] } + farewell
    case .data:
      let (place, piece) = (packet.number(3), packet.bytes(4))
      contentBytes += piece.count
      coming[place]? += piece
      guard piece.isEmpty, let content = coming.removeValue(forKey: place) else { return [] }
      items[place]?.kind = .file(content)
      return farewell
    case .request, .end, nil: return []
    }
  }

  private var farewell: [Proto] { coming.isEmpty ? [[1: .number(Packet.end.rawValue)]] : [] }

  private func list(_ entry: Proto) {
    let (path, mode, size, nanoseconds) = (entry.text(1), entry.number(2), entry.number(5), entry.number(6))
    if mode & Mode.special != 0 { return items.append(nil) }
    var item = TarArchive.Item(
      path: path, kind: .directory, mode: UInt16(mode & 0o777), seconds: Int64(nanoseconds / 1_000_000_000))
    for (go, unix) in Mode.others where mode & go != 0 { item.mode |= unix }
    if mode & Mode.link != 0 {
      item.kind = .link(entry.text(7))
    } else if mode & Mode.directory == 0 {
      coming[items.count] = []
      listedBytes += Int(UInt32(clamping: size))
    }
    items.append(item)
  }
}

import EngineTypes
import OSSupport
import SimBase

/// The format version of a lab's folder. Each build opens all earlier formats and rejects later ones.
///
/// | Format | Contents |
/// |---|---|
/// | 1 | `lab.json`, `journal`, `bodies`, `reached`: the whole history, and no state |
/// | 2 | `lab.json` with its format; `disks`, the lab's state (`StateFile`); `start`, the state that the present epoch began with; `journal`, with all epochs in sequence |
/// | 3 | the same; the state also has the machines that were added after the lab was created |
/// | 4 | the same; mounts and containers may have more settings (`Archive.field(_:adding:)`), `lab.json` says in which format the lab was made and where its containers are real, and the journal has what a real engine reported |
/// | 5 | the journal has one epoch and a size limit; logs are stored in segments, blobs with a `ErrorCorrectingChecksum`; `disks.length`; `lab.json` has `tlsSecret` and a copy, `lab.json.copy`; the files of a node's prompt are the node's, and the journal has their changes; the state has more kinds of faults, nodes' changed addresses and the files of outside servers; `lab.json` may have `startups`, `standIns`, `preloadedImages` and `outsideServers` |
/// | 6 | the same; the journal's writes to a node's files may set attributes alone; the volume at a node container's data root stays empty, and a stale copy from it is set aside (`SwarmNode.moveOutdatedSwarmStateAside`) |
/// | 7 | only in `lab.json`, and only for a lab with real containers: the state may have `RealEngineRecords` and unloaded files, and the journal the real engine's replies and files |
/// | 8 | the same for every lab; the state may have faults between services, and the journal the packets that faults have dropped |
/// | 9 | the same; a built image may have its `BuildRecipe` |
/// | 10 | the same; with real containers, `lab.json` has a `RealLabIdentity`, and the journal lost volumes, and records of a shell's file operations that only its own build replays; `lab.json` may have `projectPath` and `RealMachineSettings`, with `ssh/` for the machines' keys, and the journal the machines' starts and ports |
/// | 11 | the same; a real machine's files are all on its node's disk (ADR 59), and the journal may have the ports that its servers have taken |
public enum LabFolderFormat {
  /// The format that this build writes.
  public static let current = BuildVersion.folderFormat

  /// Returns the first line for a file of this kind, such as `swarmlab journal 2`.
  static func headerLine(forFileKind kind: String) -> [UInt8] { Array("swarmlab \(kind) \(current)\n".utf8) }

  /// Checks that a file's first line names the expected file kind and a supported format version. Returns the offset at
  /// which the file's content begins.
  static func contentOffsetAfterValidHeader(in bytes: [UInt8], fileKind kind: String, path: String) throws(LabError)
    -> Int
  {
    let beginning = Array("swarmlab \(kind) ".utf8)
    guard bytes.starts(with: beginning), let end = bytes.prefix(beginning.count + 8).firstIndex(of: 0x0A),
      let format = Int(String(decoding: bytes[beginning.count..<end], as: UTF8.self))
    else { throw .damaged(path, why: "it does not begin as a \(kind) does") }
    if format > current { throw .laterFormat(path, format) }
    return end + 1
  }
}

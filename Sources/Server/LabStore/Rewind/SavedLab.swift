import Archives
import EngineTypes
import OSSupport
import SimBase
import Simulation
import World

/// A lab in one file, as `save` writes it and `fork` hands it over: a tar archive of files of a lab's folder.
///
/// Its first entry is `swarmlab-save`, with the text `swarmlab save 1`, the format's number, and a line with the number of
/// entries. The others have the formats of a folder (`LabFormat`). Every later build opens every earlier file.
///
/// A file may be a stranger's. So only known names are unpacked, and nothing in it names a path or an engine of this machine.
public struct SavedLab {
  /// What the lab is made of, with keys of its own.
  public var plan: LabPlan
  private var files: [(name: String, bytes: [UInt8])] = []

  private static let format: Int = 1
  private static let manifestName: String = "swarmlab-save"
  private static let heading: String = "swarmlab save "
  /// How large a file may be.
  public static let byteLimit: Int = 2 << 30

  /// Reads the file at a path.
  public init(at path: String) throws(LabError) {
    if Files.exists(path), Files.size(of: path) == 0 || Files.isFolder(path) { throw Self.notSaved(path) }
    if Files.size(of: path) > Self.byteLimit {
      throw .refused("\(path) is larger than a saved lab may be, \(Self.byteLimit >> 30) GiB.")
    }
    try self.init(Files.read(path), from: path)
  }

  /// Reads a file's bytes; `source` names it in errors.
  public init(_ bytes: [UInt8], from source: String) throws(LabError) {
    guard bytes.starts(with: Self.manifestName.utf8) else { throw Self.notSaved(source) }
    func damaged(_ why: String) -> LabError {
      .refused("\(source) is damaged: \(why). Get it again, as a binary file.".printable)
    }
    for item in (try? TarArchive(reading: bytes))?.items ?? [] {
      guard case .file(let content) = item.kind else { throw damaged("\(item.path) is no file") }
      files.append((String(item.path.dropFirst()), content))
    }
    let lines = String(decoding: files.first?.bytes ?? [], as: UTF8.self).split(separator: "\n")
    guard let format = lines.first.flatMap({ Int($0.dropFirst(Self.heading.count)) }) else {
      throw damaged("it is cut short or altered")
    }
    if format > Self.format {
      throw .refused("\(source) was saved by a newer swarmlab (format \(format)): update this one.")
    }
    if lines.last.flatMap({ Int($0) }) != files.count { throw damaged("it is cut short") }
    files.removeFirst()
    if let stray = files.first(where: { !Self.isKnown($0.name) }) { throw damaged("it holds '\(stray.name)'") }
    let json = files.first { $0.name == "lab.json" }?.bytes ?? []
    if let later = (try? JSON.parse(json))?["format"].int, later > LabFormat.current {
      throw .laterFormat(source, Int(later))
    }
    guard let plan = LabPlan(json: json), files.contains(where: { $0.name == "disks" }), Self.isSound(plan) else {
      throw damaged("its lab.json or its disks are missing or wrong")
    }
    if plan.real != nil { throw .refused("\(source) asks for real containers, which a saved lab cannot have.") }
    self.plan = plan
    self.plan.tlsSecret = LabPlan.newSecret()
  }

  private static func notSaved(_ path: String) -> LabError {
    .refused("\(path) is no saved lab. `swarmlab save FILE` makes one; if it was compressed since, unpack it first.")
  }

  private static func isKnown(_ name: String) -> Bool {
    if ["lab.json", "disks", "start", "journal", "book", "desk"].contains(name) { return true }
    let parts = name.split(separator: "/", omittingEmptySubsequences: false)
    return parts.count == 2 && ["blobs", "bodies"].contains(parts[0]) && parts[1].utf8.count == 64
      && parts[1].utf8.allSatisfy("0123456789abcdef".utf8.contains)
  }

  private static func isSound(_ plan: LabPlan) -> Bool {
    plan.nodes.count <= InputLimits.nodes && Set(plan.nodes.map(\.name)).count == plan.nodes.count
      && plan.nodes.allSatisfy { (try? LabName.check($0.name, "node")) != nil && IPv4Address($0.address) != nil }
  }

  /// Completes a copy (`LabFolder.beginCopy`). A lab of the user's own, `original`, passes on which of the laptop's
  /// files it may read.
  public func unpack(into folder: LabFolder, original: LabFolder?) throws(LabError) {
    // With this file there, containers see only those folders of the laptop that the user names from now on.
    if original == nil { try Files.write([], to: folder.progressPath) }
    for path in [folder.blobsPath, folder.bodiesPath] { try Files.makeFolder(path) }
    for (name, bytes) in files where name != "lab.json" {
      try Files.write(name == "book" ? Self.withoutFolder(lesson: bytes) : bytes, to: folder.path + "/" + name)
    }
    for path in [\LabFolder.mountsPath, \.lessonPath] {
      guard let original, let bytes = try? Files.read(original[keyPath: path]) else { continue }
      try Files.write(bytes, to: folder[keyPath: path])
    }
    try folder.finishCopy()
  }

  /// A lesson's record with its file's name in the place of its path.
  private static func withoutFolder(lesson: [UInt8]) -> [UInt8] {
    let kept = (try? JSON.parse(lesson)) ?? .null
    let name = kept["path"].string?.split(separator: "/").last ?? "lesson"
    return Array((["path": .string(String(name)), "text": kept["text"]] as JSON).text.utf8)
  }

  /// The file for a state of a running lab, with the history that leads to it where there is one.
  package static func pack(_ snapshot: Snapshot, of rewinder: Rewinder, plan: LabPlan) throws(LabError) -> [UInt8] {
    let (folder, store) = (rewinder.folder, rewinder.store)
    var (plan, serverState, world) = (plan, store.serverState, snapshot.simulation.world)
    plan.tlsSecret = nil
    serverState.journalEnd = snapshot.journalEnd
    serverState.work = Int64(Double(serverState.work) * Double(snapshot.events) / Double(rewinder.present.events + 1))
    if serverState.hasGap { (serverState.journalStart, serverState.journalEnd) = (0, 0) }

    let draft = folder.draftPath
    try Files.remove(draft)
    try Files.makeFolder(draft)
    defer { try? Files.remove(draft) }
    let (blobs, bodies) = (Bodies(draft + "/blobs"), Bodies(folder.bodiesPath))
    try StateFile(draft + "/disks", bodies: blobs).begin(serverState, KeptWorld.whole(of: &world).1)
    var paths = ["disks": draft + "/disks", "desk": folder.progressPath, "book": folder.lessonPath]
    for digest in blobs.used { paths["blobs/" + hexText(digest)] = blobs.path(digest) }
    if !serverState.hasGap {
      try Files.write(store.journal.bytes(in: 0..<snapshot.journalEnd), to: draft + "/journal", synced: false)
      _ = try Journal.read(draft + "/journal", bodies: bodies, from: serverState.journalStart)
      (paths["journal"], paths["start"]) = (draft + "/journal", folder.startPath)
      for digest in bodies.used { paths["bodies/" + hexText(digest)] = bodies.path(digest) }
      for digest in store.startBodies {
        let name = "blobs/" + hexText(digest)
        paths[name] = paths[name] ?? folder.path + "/" + name
      }
    }
    let present = paths.filter { Files.exists($0.value) }.sorted { $0.key < $1.key }
    if present.reduce(0, { $0 + Files.size(of: $1.value) + 1_024 }) > byteLimit {
      throw .refused("the lab holds more than a saved lab may, \(byteLimit >> 30) GiB: remove images or volumes.")
    }
    var archive = TarArchive()
    func add(_ name: String, _ bytes: [UInt8]) { archive.add(.init(path: name, kind: .file(bytes), mode: 0o600)) }
    add(manifestName, Array("\(heading)\(format)\n\(present.count + 2)\n".utf8))
    add("lab.json", plan.json)
    for (name, path) in present {
      let bytes = try Files.read(path)
      add(name, name == "book" ? withoutFolder(lesson: bytes) : bytes)
    }
    return archive.bytes
  }
}

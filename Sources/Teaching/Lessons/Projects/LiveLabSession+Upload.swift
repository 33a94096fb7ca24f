import Archives
import ClusterControl
import EngineTypes
import LabFiles
import LabStore
import LiveBackend
import OSSupport
import Shell
import SimBase

extension LiveLabSession {
  private static let incompleteUpload: String = "it did not arrive whole. Try again."

  /// Keeps one part of a large upload. A message to a student's lab is small, and the reply paces the page.
  func stageUpload(_ request: JSON) -> JSON {
    if request["offset"] == 0 { stagedUpload = [] }
    guard request["offset"].int == Int64(stagedUpload.count),
      let part = request["bytes"].string.flatMap({ Base64.decode($0) }),
      stagedUpload.count + part.count <= StudentLimits.projectBytes
    else { return ["error": .string(Self.incompleteUpload)] }
    stagedUpload += part
    return [:]
  }

  /// Puts a project into a folder of its own inside `parent`.
  ///
  /// The request has a `name`, and either an archive's `bytes`, or `files` with a `path` and `bytes` each. Unless it
  /// `replaces` files, an existing folder is a `conflict`. In place of `bytes`, a `size` stands for the next so many of
  /// the staged bytes. A zip file with an `unreadableName` is refused.
  func uploadProject(into parent: String, at location: CommandLocation, request: JSON) -> JSON {
    if let lack = location.unknownNodeMessage(among: backend.nodeNames) { return ["error": .string(lack)] }
    do throws(LabError) {
      var project = try readProject(in: request)
      if let name = project.unreadableName {
        stagedUpload = []
        return ["error": .string("the name \(name) is not in UTF-8."), "unreadableName": .string(name)]
      }
      if project.fileCount == 0 { throw .refused("it has no files.") }
      let name = project.enclosingFolder ?? request["name"].string ?? "project"
      while project.enclosingFolder == name { project.removeEnclosingFolder() }
      let folder = FileTree.absolutePath(name, from: parent)
      let files = try syncedFiles(at: location, reading: folder)
      if files.tree.exists(folder), request["replaces"] != true { return ["conflict": true, "path": .string(folder)] }
      stagedUpload = []
      try recordUpload()
      try project.write(to: folder, in: files)
      saveProgress()
      if location == .laptop, let storeError { throw storeError }
      return [
        "path": .string(folder), "count": .int(Int64(project.fileCount)),
        "converted": .stringArray(project.convertedScripts),
      ]
    } catch {
      stagedUpload = []
      return ["error": .string(error.description.printable)]
    }
  }

  /// Marks a student's lab, so that the class does not delete it without asking.
  func recordUpload() throws(LabError) {
    guard backend.plan.isConfined, !backend.folder.hasUploads else { return }
    try Files.write([], to: backend.folder.uploadMarkerPath)
  }

  private func readProject(in request: JSON) throws(LabError) -> StudentProject {
    var unread: ArraySlice<UInt8> = stagedUpload[...]
    func bytes(of file: JSON) throws(LabError) -> [UInt8] {
      if let size = file["size"].int, (0...Int64(unread.count)).contains(size) {
        defer { unread.removeFirst(Int(size)) }
        return Array(unread.prefix(Int(size)))
      }
      guard let bytes = file["bytes"].string.flatMap({ Base64.decode($0) }) else {
        throw .refused(Self.incompleteUpload)
      }
      return bytes
    }
    var project = StudentProject(byteLimit: StudentLimits.projectBytes)
    if let files = request["files"].array {
      var items: [TarArchive.Item] = []
      for file in files {
        let path = FileTree.absolutePath(file["path"].string ?? "", from: "/")
        items.append(TarArchive.Item(path: path, kind: .file(try bytes(of: file)), mode: 0o644))
      }
      try project.add(items)
    } else {
      try project.addArchive(bytes(of: request), codePage: nil)
    }
    return project
  }
}

import EngineTypes
import LabStore
import OSSupport
import Scenario
import Shell
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// How far a book has come in a lab, and what its prompts remember. All desks of the lab share it through a file.
struct Bookmark: Equatable {
  struct Progress: Equatable {
    /// The mark of the book.
    var book = ""
    /// The items that are done, by their index.
    var done: Set<Int> = []
    /// What commands that bind names have printed, by their index in `Book.commands`.
    var printed: [Int: [String]] = [:]
  }

  var progress = Progress()
  var seats: [LabPlace: Seat.Memory] = [:]

  init() {}

  /// The bookmark of a lab; an empty one where there is none that can be read.
  init(of folder: LabFolder) {
    var (archive, text) = (Archive(reading: (try? Files.read(folder.deskPath)) ?? []), [UInt8]())
    archive.field(&text)
    guard let kept = try? JSON.parse(text) else { return }
    progress.book = kept["book"].string ?? ""
    progress.done = Set((kept["done"].array ?? []).compactMap { $0.int.map(Int.init) })
    for item in kept["printed"].array ?? [] { progress.printed[Int(item[0].int ?? 0)] = item[1].texts }
    for seat in kept["seats"].array ?? [] {
      var files = FileTree()
      files.archive(&archive)
      if !archive.isWhole { return }
      seats[seat["node"].string.map(LabPlace.node) ?? .laptop] = Seat.Memory(
        files: files, directory: seat["directory"].string, variables: seat["variables"].string ?? "",
        functions: seat["functions"].texts)
    }
  }

  func write(to folder: LabFolder) throws(LabError) {
    let seats = Array(seats)
    let prompts = seats.map { place, seat -> JSON in
      [
        "node": place == .laptop ? .null : .string(place.name), "directory": seat.directory.map(JSON.string) ?? .null,
        "variables": .string(seat.variables), "functions": .texts(seat.functions),
      ]
    }
    let kept: JSON = [
      "book": .string(progress.book), "done": .array(progress.done.map { .int(Int64($0)) }),
      "printed": .array(progress.printed.map { [.int(Int64($0)), .texts($1)] }), "seats": .array(prompts),
    ]
    var (archive, text) = (Archive(), Array(kept.text.utf8))
    archive.field(&text)
    for var files in seats.map(\.value.files) { files.archive(&archive) }
    try Files.write(archive.exactBytes, to: folder.deskPath, synced: false)
  }
}

/// Tells one state of a plain file from the next.
struct FileStamp: Equatable {
  private let numbers: [Int]

  init?(_ path: String) {
    var facts = stat()
    guard stat(path, &facts) == 0, facts.st_mode & S_IFMT == S_IFREG else { return nil }
    #if canImport(Darwin)
      let time = facts.st_mtimespec
    #else
      let time = facts.st_mtim
    #endif
    numbers = [Int(truncatingIfNeeded: facts.st_ino), Int(facts.st_size), time.tv_sec, time.tv_nsec]
  }
}

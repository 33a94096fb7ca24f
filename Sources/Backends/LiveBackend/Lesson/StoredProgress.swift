import Control
import EngineTypes
import LabStore
import OSSupport
import Scenario
import Shell
import SimBase

/// How far a lesson has come in a lab, and what its prompts remember. All sessions of the lab share it through a file.
struct StoredProgress: Equatable {
  struct Progress: Equatable {
    /// The mark of the lesson.
    var lesson = ""
    /// The items that are done, by their index.
    var done: Set<Int> = []
    /// What commands that bind names have printed, by their index in `Lesson.commands`.
    var printed: [Int: [String]] = [:]
    /// When each item was first done, by its index; at `beginning`, when the lesson began.
    var instants: [Int: Instant] = [:]

    static let beginning: Int = -1
  }

  var progress = Progress()
  var prompts: [LabPlace: PromptState] = [:]

  init() {}

  /// The progress of a lab; an empty one where there is none that can be read.
  init(of folder: LabFolder) {
    var (archive, text) = (Archive(reading: (try? Files.read(folder.progressPath)) ?? []), [UInt8]())
    archive.field(&text)
    guard let kept = try? JSON.parse(text) else { return }
    progress.lesson = kept["book"].string ?? ""
    progress.done = Set((kept["done"].array ?? []).compactMap { $0.int.map(Int.init) })
    for item in kept["printed"].array ?? [] { progress.printed[Int(item[0].int ?? 0)] = item[1].strings }
    for item in kept["instants"].array ?? [] {
      progress.instants[Int(item[0].int ?? 0)] = Instant(nanoseconds: item[1].int ?? 0)
    }
    for prompt in kept["seats"].array ?? [] {
      var files = FileTree()
      files.archive(&archive)
      if !archive.isWhole { return }
      var state = PromptState()
      (state.files, state.directory) = (files == FileTree() ? nil : files, prompt["directory"].string)
      (state.variables, state.functions) = (prompt["variables"].string ?? "", prompt["functions"].strings)
      prompts[prompt["node"].string.map(LabPlace.node) ?? .laptop] = state
    }
  }

  /// `instant` is the lab's present one, just read: rewinds and forks go by it (`ProgressHistory`).
  func write(to folder: LabFolder, at instant: Instant) throws(LabError) {
    let states = Array(prompts)
    let prompts = states.map { place, prompt -> JSON in
      [
        "node": place == .laptop ? .null : .string(place.name), "directory": prompt.directory.map(JSON.string) ?? .null,
        "variables": .string(prompt.variables), "functions": .strings(prompt.functions),
      ]
    }
    let kept: JSON = [
      "book": .string(progress.lesson), "done": .array(progress.done.map { .int(Int64($0)) }),
      "printed": .array(progress.printed.map { [.int(Int64($0)), .strings($1)] }), "seats": .array(prompts),
      "instants": .array(progress.instants.map { [.int(Int64($0)), .int($1.nanoseconds)] }),
      ProgressHistory.instantKey: .int(instant.nanoseconds),
    ]
    var (archive, text) = (Archive(), Array(kept.text.utf8))
    archive.field(&text)
    for var files in states.map({ $0.value.files ?? FileTree() }) { files.archive(&archive) }
    try Files.write(ProgressChecksum.added(to: archive.exactBytes), to: folder.progressPath, synced: false)
  }
}

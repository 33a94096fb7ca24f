import EngineTypes
import LabFiles
import LabStore
import OSSupport
import SimBase

/// A lab's file `book`: the path and the text of its lesson, and the student's responses.
///
/// The file has checksums and a copy. Files of earlier releases and of saved labs may have neither.
package struct StoredLesson {
  private enum Condition {
    case absent, intact
    /// The file is damaged or missing, and its copy is read instead.
    case readFromCopy
    /// No intact file is left, and only parts can be read.
    case salvaged
  }

  private let condition: Condition
  private let json: JSON

  init(of folder: LabFolder) {
    let bytes = try? Files.read(folder.lessonPath)
    if let intact = bytes.flatMap(Self.parseIfIntact) {
      condition = .intact
      json = intact
      return
    }
    let copy = try? Files.read(folder.lessonCopyPath)
    if let intact = copy.flatMap(Self.parseIfIntact) {
      condition = .readFromCopy
      json = intact
    } else {
      condition = bytes == nil && copy == nil ? .absent : .salvaged
      json = Self.salvage([bytes, copy].compactMap { $0 })
    }
  }

  var path: String? { json["path"].string }
  var responses: JSON { json["responses"] }

  /// The lesson as it was stored. If its text is lost, this is the built-in lesson of that name, if there is one.
  var lesson: Lesson? {
    guard let path else { return nil }
    guard let text = json["text"].string else { return Lesson(builtIn: path) }
    return StoredLessonMigration.document(from: text).map { Lesson($0, at: path) }
  }

  /// Locks the lab's folder against other writers. Each open page has its own process.
  static func lock(_ folder: LabFolder) throws(LabError) -> FileLock {
    try FileLock(waitingFor: folder.absolutePath + "/")
  }

  static func write(_ lesson: Lesson, with responses: LessonResponses, to folder: LabFolder) throws(LabError) {
    if StoredLesson(of: folder).condition == .salvaged, let remains = try? Files.read(folder.lessonPath) {
      try Files.write(remains, to: folder.damagedLessonPath)
    }
    let text = lesson.document.source.text
    // The responses come early, because a file that is cut short can get its text from the lesson's own file.
    var fields = [JSON.Field("path", .string(lesson.path))]
    if responses != LessonResponses() {
      fields.append(JSON.Field("responses", responses.json))
      fields.append(JSON.Field("responsesChecksum", .string(checksum(of: responses.json.text))))
    }
    fields.append(JSON.Field("text", .string(text)))
    fields.append(JSON.Field("checksum", .string(checksum(of: lesson.path + "\0" + text))))
    let bytes = Array(JSON.object(fields).text.utf8)
    try Files.write(bytes, to: folder.lessonCopyPath)
    try Files.write(bytes, to: folder.lessonPath)
  }

  /// Repairs a damaged file as far as possible. Returns what the user must be told, and whether anything may be lost.
  package static func repair(in folder: LabFolder) throws(LabError) -> (notice: String, isLossy: Bool)? {
    guard Files.isFolder(folder.absolutePath) else { return nil }
    let lock = try lock(folder)
    defer { withExtendedLifetime(lock) {} }
    let subject = "The lab's file `book`, with its lesson and answers, was damaged or missing"
    switch StoredLesson(of: folder).condition {
    case .absent: return nil
    case .intact:
      let bytes = try Files.read(folder.lessonPath)
      if (try? Files.read(folder.lessonCopyPath)) != bytes { try Files.write(bytes, to: folder.lessonCopyPath) }
      return nil
    case .readFromCopy:
      try Files.write(Files.read(folder.lessonCopyPath), to: folder.lessonPath)
      return (subject + ", and has been restored from its copy.", false)
    case .salvaged:
      guard let lesson = Lesson(of: folder) else {
        let remedy = "Name the lesson again, as in `swarmlab dashboard FILE`; answers that can still be read are kept."
        return (subject + ", and its lesson cannot be read. " + remedy, true)
      }
      let responses = LessonResponses(to: lesson, in: folder)
      try write(lesson, with: responses, to: folder)
      let outcome =
        "Its lesson is \(lesson.id) again, with \(responses.answers.count) of the answers; others may be lost."
      return ("\(subject). \(outcome) What remained is in `book.damaged`.".printable, true)
    }
  }

  private static func checksum(of text: String) -> String { String(FNV.hash(text), radix: 16) }

  private static func isTextIntact(in json: JSON) -> Bool {
    guard let path = json["path"].string, let text = json["text"].string else { return false }
    return json["checksum"].isNull || json["checksum"].string == checksum(of: path + "\0" + text)
  }

  private static func parseIfIntact(_ bytes: [UInt8]) -> JSON? {
    let keys = ["path", "text", "checksum", "responses", "responsesChecksum"]
    guard let json = try? JSON.parse(bytes), isTextIntact(in: json),
      json.fields?.allSatisfy({ keys.contains($0.key) }) == true
    else { return nil }
    let stored = json["responsesChecksum"]
    return stored.isNull || stored.string == checksum(of: json["responses"].text) ? json : nil
  }

  // MARK: Salvage

  /// Returns the fields that can still be read in damaged files. The text counts only with a checksum that it matches.
  private static func salvage(_ files: [[UInt8]]) -> JSON {
    func field(_ key: String) -> JSON.Field {
      let values = files.map { readValue(ofKey: key, in: $0) }
      return JSON.Field(key, values.filter { !$0.isNull }.max { $0.text.utf8.count < $1.text.utf8.count } ?? .null)
    }
    let kept = [field("path"), field("responses")]
    // An answer has a `text` too, so the lesson's is looked for after the path or after the responses' checksum.
    let texts = files.map { readValue(ofKey: "text", in: $0, after: "\",") }.map { JSON.Field("text", $0) }
    let whole = texts.map { JSON.object(kept + [$0, field("checksum")]) }
    return whole.first { !$0["checksum"].isNull && isTextIntact(in: $0) } ?? .object(kept)
  }

  /// Returns the string or object after a key. An object that breaks off is cut after its last complete member.
  private static func readValue(ofKey key: String, in bytes: [UInt8], after prefix: String = "") -> JSON {
    guard let start = bytes.firstRange(of: Array("\(prefix)\"\(key)\":".utf8))?.upperBound else { return .null }
    var closers: [UInt8] = []
    var cuts: [(end: Int, closers: [UInt8])] = []
    var isInString = false
    var index = start
    while index < bytes.count, index == start || isInString || !closers.isEmpty {
      switch (bytes[index], isInString) {
      case (UInt8(ascii: "\\"), true): index += 1
      case (UInt8(ascii: "\""), _): isInString.toggle()
      case (UInt8(ascii: "{"), false): closers.append(UInt8(ascii: "}"))
      case (UInt8(ascii: "["), false): closers.append(UInt8(ascii: "]"))
      case (UInt8(ascii: "}"), false), (UInt8(ascii: "]"), false):
        _ = closers.popLast()
        if closers.count <= 2 { cuts.append((index + 1, closers)) }
      default: break
      }
      index += 1
    }
    cuts.append((min(index, bytes.count), []))
    let values = cuts.suffix(100).reversed().lazy.compactMap {
      try? JSON.parse(bytes[start..<$0.end] + $0.closers.reversed())
    }
    return values.first ?? .null
  }
}

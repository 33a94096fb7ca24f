import ClusterControl
import EngineTypes
import LabStore
import OSSupport

/// A student's answers in a lesson, and the hints that the student has revealed.
///
/// They are stored with the lab's copy of the lesson and not with its progress, because a rewind does not undo what a
/// student has read. Questions and exercises are identified by name, which a translation shares.
struct LessonResponses: Equatable {
  struct Answer: Equatable {
    /// The 0-based indices of the chosen options.
    var choices: [Int]
    var text: String
  }

  var answers: [String: Answer] = [:]
  /// The predictions whose block has run since they were answered.
  var testedPredictions: Set<String> = []
  /// The number of revealed hints of each exercise.
  var hintCounts: [String: Int] = [:]

  init() {}

  /// Reads the responses to a lesson. The result is empty if the lab has another lesson.
  init(to lesson: Lesson, in folder: LabFolder) {
    guard let file = try? JSON.parse(Files.read(folder.lessonPath)),
      file["path"].string.map(Lesson.name(ofFileAt:)) == lesson.name
    else { return }
    let stored = file["responses"]
    for field in stored["answers"].fields ?? [] {
      let choices = (field.value["choices"].array ?? []).compactMap { $0.int.map(Int.init) }
      answers[field.key] = Answer(choices: choices, text: field.value["text"].string ?? "")
    }
    testedPredictions = Set(stored["tested"].strings)
    for field in stored["hints"].fields ?? [] { hintCounts[field.key] = max(0, Int(field.value.int ?? 0)) }
  }

  var json: JSON {
    let answers = answers.sorted { $0.key < $1.key }.map { name, answer in
      JSON.Field(name, ["choices": .integers(answer.choices), "text": .string(answer.text)])
    }
    let hints = hintCounts.sorted { $0.key < $1.key }.map { JSON.Field($0.key, .int(Int64($0.value))) }
    return ["answers": .object(answers), "tested": .stringArray(testedPredictions.sorted()), "hints": .object(hints)]
  }

  /// Changes the stored responses. The lab's folder is locked meanwhile, because each open page has its own process.
  static func update(to lesson: Lesson, in folder: LabFolder, using change: (inout LessonResponses) -> Void)
    throws(LabError)
  {
    let lock = try FileLock(waitingFor: folder.absolutePath + "/")
    defer { withExtendedLifetime(lock) {} }
    // The stored lesson may be in another language than the page's, and stays so.
    guard let stored = Lesson(of: folder), stored.name == lesson.name else {
      throw .refused("The lab has another lesson now. Load the page again.")
    }
    let before = LessonResponses(to: stored, in: folder)
    var responses = before
    change(&responses)
    if responses != before { try stored.write(with: responses, to: folder) }
  }
}

extension JSON {
  static func integers(_ numbers: [Int]) -> JSON { .array(numbers.map { .int(Int64($0)) }) }
}

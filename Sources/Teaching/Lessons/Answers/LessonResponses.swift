import ClusterControl
import EngineTypes
import LabFiles
import LabStore
import OSSupport

/// A student's answers in a lesson, and the hints that the student has revealed.
///
/// They are stored with the lab's copy of the lesson and not with its progress, because a rewind does not undo what a
/// student has read. Exercises are identified by name, which a translation shares.
struct LessonResponses: Equatable {
  /// The answers to the lesson as it is now, by the name of their question.
  private(set) var answers: [String: StudentAnswer] = [:]
  /// The indices of each exercise's revealed hints, in the order in which they were revealed.
  var revealedHints: [String: [Int]] = [:]
  /// The attempt at a challenge, from the start of its set-up on.
  var challenge: ChallengeRecord?
  /// The same answers as they were given.
  private var givenAnswers: [String: StudentAnswer] = [:]
  /// The answers whose question is not in the lesson now. The next edit may bring it back.
  private var unmatchedAnswers: [StudentAnswer] = []

  init() {}

  /// Reads the responses to a lesson. The result is empty if the lab has another lesson.
  init(to lesson: Lesson, in folder: LabFolder) { add(from: StoredLesson(of: folder), to: lesson) }

  /// Adds the responses that are stored with a lesson, if it is the same one. A question keeps its first answer.
  mutating func add(from stored: StoredLesson, to lesson: Lesson) {
    guard stored.path.map(Lesson.name(ofFileAt:)) ?? lesson.name == lesson.name else { return }
    let json = stored.responses
    if !lesson.document.causes.isEmpty { challenge = challenge ?? ChallengeRecord(json: json["challenge"]) }
    for field in json["hints"].fields ?? [] {
      // Earlier releases stored only how many of the first hints were revealed.
      let first = lesson.hints(ofExercise: field.key).indices.prefix(max(0, Int(field.value.int ?? 0)))
      let stored = json["hintIndices"][field.key].array?.compactMap { $0.int.map(Int.init) } ?? Array(first)
      let known = revealedHints[field.key] ?? []
      revealedHints[field.key] = known + stored.filter { !known.contains($0) }
    }
    var found = (json["answers"].fields ?? []).map { field in
      var answer = StudentAnswer(json: field.value, lesson: lesson.name, question: field.key)
      answer.isTested = json["tested"].strings.contains(field.key)
      return answer
    }
    found += (json["unmatched"].array ?? []).map { StudentAnswer(json: $0, lesson: lesson.name) }
    if found.isEmpty { return }
    // Earlier releases stored only a question's name, which refers to the text that they stored beside it.
    if found.contains(where: { $0.asked == nil }) {
      found = found.map(AnswerMatcher(stored.lesson ?? lesson).identifyingQuestion)
    }
    let needsTranslation = found.contains { $0.asked?.isKorean == !lesson.isKorean }
    let matcher = AnswerMatcher(lesson, translation: needsTranslation ? lesson.translation : nil)
    for answer in found { add(answer, using: matcher) }
  }

  mutating func add(_ answer: StudentAnswer, using matcher: AnswerMatcher) {
    guard let matched = matcher.match(answer) else {
      if !unmatchedAnswers.contains(answer) { unmatchedAnswers.append(answer) }
      return
    }
    guard answers[matched.question] == nil else { return }
    answers[matched.question] = matched
    givenAnswers[matched.question] = answer
  }

  /// Returns the answer to a question as it was given.
  func givenAnswer(to name: String) -> StudentAnswer? { givenAnswers[name] }

  mutating func markAsTested(_ name: String) {
    answers[name]?.isTested = true
    givenAnswers[name]?.isTested = true
  }

  var json: JSON {
    let given = givenAnswers.sorted { $0.key < $1.key }
    let revealed = revealedHints.sorted { $0.key < $1.key }
    let hints = revealed.map { JSON.Field($0.key, .int(Int64($0.value.count))) }
    return [
      "answers": .object(given.map { JSON.Field($0.key, $0.value.storedJSON) }),
      "tested": .stringArray(given.filter(\.value.isTested).map(\.key)), "hints": .object(hints),
      "hintIndices": .object(revealed.map { JSON.Field($0.key, .integers($0.value)) }),
      "unmatched": .array(unmatchedAnswers.map(\.storedJSON)), "challenge": challenge?.json ?? .null,
    ]
  }

  /// Changes the stored responses.
  static func update(to lesson: Lesson, in folder: LabFolder, using change: (inout LessonResponses) -> Void)
    throws(LabError)
  {
    let lock = try StoredLesson.lock(folder)
    defer { withExtendedLifetime(lock) {} }
    // The stored lesson may be in another language than the page's, and stays so.
    guard let stored = Lesson(of: folder), stored.name == lesson.name else {
      throw .refused("The lab has another lesson now. Load the page again.")
    }
    let before = LessonResponses(to: lesson, in: folder)
    var responses = before
    change(&responses)
    if responses != before { try StoredLesson.write(stored, with: responses, to: folder) }
  }
}

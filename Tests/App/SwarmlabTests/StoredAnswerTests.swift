import ClusterControl
import EngineTypes
import LabFiles
import LabStore
import OSSupport
import SimBase
import Testing

@testable import Lessons

@Suite final class StoredAnswerTests {
  private let folder: LabFolder

  init() throws {
    let state = "/tmp/swarmlab-answers-\(UInt64.random(in: 0...UInt64.max))"
    folder = LabFolderLocator(state: state, runtime: state).labFolder(named: "lab")
    try Files.makeFolder(folder.path)
  }

  deinit { try? Files.remove(folder.folders.state) }

  /// Makes a lesson of quizzes, each written as `question|option|option`. The option `Yes` is right.
  private func makeLesson(_ quizzes: [String], file: String = "a.lab.md") throws -> Lesson {
    let blocks = quizzes.map { quiz in
      let parts = quiz.split(separator: "|")
      let options = parts.dropFirst().map { "- [\($0.hasPrefix("Yes") ? "x" : " ")] \($0)\n" }
      return "```quiz\n\(parts[0])\n\(options.joined())```\n"
    }
    return Lesson(try LabDocument(blocks.joined()), at: file)
  }

  private func makeAnswer(in lesson: Lesson) -> StudentAnswer {
    AnswerMatcher(lesson).identifyingQuestion(
      of: StudentAnswer(lesson: lesson.name, question: "question-1", choices: [1], text: ""))
  }

  private func describe(_ answers: some Sequence<StudentAnswer>) -> String {
    answers.map { "\($0.question) \($0.choices)" }.joined()
  }

  @Test(
    "an answer follows its question and its option, and goes to no other",
    arguments: [
      (["New question?|No|Yes", "Old qustion?|No|Yes"], "question-2 [1]"), (["Old qustion?|Yes|No"], "question-1 [0]"),
      (["Old qustion?|Maybe|No|Yes"], "question-1 [2]"), (["Old **question**?|No|Yes"], "question-1 [1]"),
      (["Old qustion?|Never|Yes, with 3|No"], ""), (["New qustion?|No|Yes"], ""), (["Old qustions?|No|Yes"], ""),
    ])
  func followsEdit(edited: [String], expected: String) throws {
    let answer = makeAnswer(in: try makeLesson(["Old qustion?|No|Yes", "Old qustions?|No|Yes"]))
    #expect(describe(AnswerMatcher(try makeLesson(edited)).match([answer])) == expected)
  }

  @Test("an answer counts in the other language, also if only one language is edited") func followsTranslation() throws
  {
    let korean = try makeLesson(["왜?|아니요|Yes"], file: "a.ko.lab.md")
    let english = try makeLesson(["New?|Yes|No|Maybe", "Why?|No|Yes"])
    #expect(describe(AnswerMatcher(english, translation: korean).match([makeAnswer(in: korean)])) == "question-2 [1]")
  }

  /// Writes a `book` as released builds did, with an answer to the first question.
  private func writeReleasedFile(of lesson: Lesson) throws -> [UInt8] {
    let answers: JSON = ["question-1": ["choices": .integers([1]), "text": ""]]
    let stored: JSON = [
      "path": .string(lesson.path), "text": .string(lesson.document.source.text),
      "responses": ["answers": answers, "tested": .stringArray([]), "hints": ["one": .int(1)]],
    ]
    try Files.write(Array(stored.text.utf8), to: folder.lessonPath)
    return Array(stored.text.utf8)
  }

  @Test("a released answer follows its question, and returns with it after a removal") func keepsReleasedAnswer() throws
  {
    _ = try writeReleasedFile(of: makeLesson(["Old?|No|Yes"]))
    let without = try makeLesson(["New?|No|Yes"])
    try without.save(in: folder)
    #expect(LessonResponses(to: without, in: folder).answers.isEmpty)
    let both = try makeLesson(["New?|No|Yes", "Old?|Yes|No"])
    #expect(describe(LessonResponses(to: both, in: folder).answers.values) == "question-2 [0]")
  }

  @Test("any damage to the file is reported, and repaired from its copy") func repairsFromCopy() throws {
    let lesson = try makeLesson(["Old?|No|Yes"])
    _ = try writeReleasedFile(of: lesson)
    try lesson.save(in: folder)
    let whole = try Files.read(folder.lessonPath)
    let otherChoice = whole.replacing("\"choices\":[1]".utf8, with: "\"choices\":[0]".utf8)
    for damaged in [[], Array(whole.prefix(whole.count / 2)), otherChoice] {
      try Files.write(damaged, to: folder.lessonPath, flushesToDisk: false)
      #expect(try StoredLesson.repair(in: folder)?.isLossy == false)
      #expect(try Files.read(folder.lessonPath) == whole)
    }
    #expect(try StoredLesson.repair(in: folder) == nil)
  }

  @Test("a cut file without a copy is reported, and keeps the answers that can be read") func salvagesAnswers() throws {
    let lesson = try makeLesson(["Old?|No|Yes"])
    let cut = Array(try writeReleasedFile(of: lesson).dropLast(20))
    try Files.write(cut, to: folder.lessonPath)
    #expect(try StoredLesson.repair(in: folder)?.notice.includes("Name the lesson again") == true)
    try lesson.save(in: folder)
    #expect(describe(LessonResponses(to: lesson, in: folder).answers.values) == "question-1 [1]")
    #expect(try Files.read(folder.damagedLessonPath) == cut)
  }
}

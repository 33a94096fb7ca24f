import EngineTypes
import OSSupport

/// A student's answer to a prediction or a quiz.
package struct StudentAnswer: Equatable, Sendable {
  /// The `Lesson.name` of the question's lesson.
  package let lesson: String
  /// The question's name, which is the same in each language.
  package let question: String
  /// The 0-based indices of the chosen options, in ascending order.
  package let choices: [Int]
  /// The answer to a question without options.
  package let text: String

  private static let maxChoices: Int = 32
  private static let maxTextLength: Int = 300

  init(lesson: String, question: String, choices: [Int], text: String) {
    self.lesson = lesson
    self.question = question
    self.choices = Array(Set(choices).sorted().prefix(Self.maxChoices))
    self.text = String(text.unicodeScalars.prefix(Self.maxTextLength)).printable
  }

  init(json: JSON) {
    lesson = json["lesson"].string ?? ""
    question = json["question"].string ?? ""
    choices = (json["choices"].array ?? []).compactMap(\.int).map { Int($0) }
    text = json["text"].string ?? ""
  }

  var json: JSON {
    [
      "lesson": .string(lesson), "question": .string(question), "choices": .array(choices.map { .int(Int64($0)) }),
      "text": .string(text),
    ]
  }
}

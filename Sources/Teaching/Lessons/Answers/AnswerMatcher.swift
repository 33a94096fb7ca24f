import LabFiles

/// Finds the question and the options of a stored answer in a lesson that may have been edited since.
package struct AnswerMatcher: Sendable {
  private let lessonName: String
  private let isKorean: Bool
  private let questions: [LabQuestion]
  private let asked: [AskedQuestion]
  private let digests: [String]
  /// The matcher for the other language, if there is one.
  private var translations: [AnswerMatcher] = []

  /// An answer that was given in the other language is looked up in the `translation` first.
  package init(_ lesson: Lesson, translation: Lesson? = nil) {
    lessonName = lesson.name
    isKorean = lesson.isKorean
    questions = lesson.document.questions
    asked = questions.map { AskedQuestion($0, in: lesson) }
    digests = asked.map(\.digest)
    if let translation { translations = [AnswerMatcher(translation)] }
  }

  /// Returns an answer with a description of its question, unless it has one or the lesson has no such question.
  func identifyingQuestion(of answer: StudentAnswer) -> StudentAnswer {
    guard answer.asked == nil, answer.lesson == lessonName,
      let index = questions.firstIndex(where: { $0.name == answer.question })
    else { return answer }
    var identified = answer
    identified.asked = asked[index]
    identified.asked?.others = digests.filter { $0 != digests[index] }
    return identified
  }

  /// Returns the first answer to each question, under the question's present name and with the present indices of its
  /// options. An answer is left out if its question or one of its chosen options is gone.
  package func match(_ answers: [StudentAnswer]) -> [StudentAnswer] {
    var names: Set<String> = []
    return answers.compactMap(match).filter { names.insert($0.question).inserted }
  }

  func match(_ answer: StudentAnswer) -> StudentAnswer? {
    guard answer.lesson == lessonName, let (index, choices) = locate(answer),
      choices.isEmpty == questions[index].options.isEmpty, choices.allSatisfy(questions[index].options.indices.contains)
    else { return nil }
    var matched = answer
    matched.question = questions[index].name
    matched.choices = choices.sorted()
    return matched
  }

  private func locate(_ answer: StudentAnswer) -> (index: Int, choices: [Int])? {
    let namesake = questions.firstIndex { $0.name == answer.question }
    guard let original = answer.asked, original.isKorean == isKorean || !translations.isEmpty else {
      return namesake.map { ($0, answer.choices) }
    }
    if original.isKorean != isKorean, let translation = translations.first {
      guard translation.isKorean != isKorean, let (index, choices) = translation.locate(answer),
        let own = counterpart(ofQuestion: index, in: translation)
      else { return nil }
      return (own, choices)
    }
    let scores = zip(asked, digests).map(original.likeness)
    guard let best = scores.max(), best > 0, let first = scores.firstIndex(of: best) else { return nil }
    let index = namesake.flatMap { scores[$0] == best ? $0 : nil } ?? first
    let choices = answer.choices.compactMap { original.index(ofOption: $0, in: asked[index]) }
    return choices.count == answer.choices.count ? (index, choices) : nil
  }

  /// Returns the question that translates another: it has the same place among those of the same shape.
  private func counterpart(ofQuestion index: Int, in other: AnswerMatcher) -> Int? {
    func alike(in matcher: AnswerMatcher) -> [Int] {
      matcher.questions.indices.filter {
        matcher.asked[$0].givenName == other.asked[index].givenName
          && (matcher.asked[$0].givenName != nil || matcher.asked[$0].context == other.asked[index].context)
          && matcher.questions[$0].options.map(\.isCorrect) == other.questions[index].options.map(\.isCorrect)
      }
    }
    let own = alike(in: self)
    let others = alike(in: other)
    return own.count == others.count ? others.firstIndex(of: index).map { own[$0] } : nil
  }
}

import OSSupport
import SimBase

extension LabDocument {
  /// The lines of the `**Predict:**` paragraphs. They have no answer to hold back, so they are played as prose.
  var predictionParagraphLines: [Int] {
    let lines = Set(questionAndHintLines)
    return questions.flatMap { ($0.line...).prefix(while: lines.contains) }
  }

  /// The passages with which `lab play` asks each question and later gives its answer, in playing order.
  var questionPassages: [PlaybackStep] {
    questions.flatMap { question -> [PlaybackStep] in
      guard CodeFence(source.lines[question.line - 1]) != nil else { return [] }
      let isKorean = question.text.unicodeScalars.contains { ("가"..."힣").contains($0) }
      let label = LabQuestion.predictionLabels[isKorean ? 1 : 0]
      let options = question.options.enumerated().map { "\($0 + 1). \($1.text)" }
      let text = question.kind == .prediction ? "\(label) \(question.text)" : question.text
      let asking = Self.makePassage([text] + options, line: question.line)
      if options.isEmpty { return [asking] }
      let correct = zip(options, question.options).filter { $1.isCorrect }.map(\.0)
      let explanation = question.explanation.isEmpty ? [] : ["", question.explanation]
      let answer = [isKorean ? "**정답:**" : "**Answer:**"] + correct + explanation
      return [asking, Self.makePassage(answer, line: lineOfAnswer(to: question))]
    }.sorted { $0.line < $1.line }
  }

  /// Returns the line at which an answer is revealed. For a prediction, that is the end of the next block of commands.
  private func lineOfAnswer(to question: LabQuestion) -> Int {
    let later = commands.filter { !$0.isSetup && $0.line > question.line }
    guard question.kind == .prediction, var end = later.first?.line else { return question.line }
    for command in later where command.line == end { end = command.expectedLines.upperBound }
    return end
  }

  private static func makePassage(_ texts: [String], line: Int) -> PlaybackStep {
    PlaybackStep(kind: .passage(texts.joined(separator: "\n").printable.textLines), line: line)
  }
}

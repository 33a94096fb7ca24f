import ClusterControl
import EngineTypes
import LabFiles
import SimBase

/// What identifies a question after its lesson has been edited. A default name does not, since it counts questions.
struct AskedQuestion: Equatable, Sendable {
  /// The name that the author gave; nil for a default name.
  var givenName: String?
  /// The words of the question and of each option, in lower case.
  var text: String
  var options: [String]
  /// A digest of the command that follows the question, which is the same in each language.
  var context: String
  var isKorean: Bool
  /// The `digest` of each other question that the lesson had. None of them is this question, however alike.
  var others: [String] = []

  /// Options as short as Yes and No do not tell one question from another.
  private static let distinctiveOptionsLength: Int = 20

  init(_ question: LabQuestion, in lesson: Lesson) {
    let isDefault = question.name.hasPrefix("question-") && Int(question.name.dropFirst("question-".count)) != nil
    givenName = isDefault ? nil : question.name
    text = Self.words(of: question.text)
    options = question.options.map { Self.words(of: $0.text) }
    context = Self.digest(of: lesson.commands.first { $0.line > question.line }?.script ?? "")
    isKorean = lesson.isKorean
  }

  var digest: String { Self.digest(of: ([text, context] + options.sorted()).joined(separator: "\n")) }

  /// Returns how surely another question is this one after an edit, from 1 up; 0 if it is not.
  func likeness(to other: AskedQuestion, withDigest otherDigest: String) -> Int {
    if let givenName, givenName == other.givenName { return 9 }
    if others.contains(otherDigest) || givenName != nil && other.givenName != nil { return 0 }
    let hasSameOptions = options.sorted() == other.options.sorted()
    let surroundings = (context == other.context ? 2 : 0) + (hasSameOptions ? 1 : 0)
    if text == other.text { return 5 + surroundings }
    if Self.differByTypo(text, other.text) { return 1 + surroundings }
    return context == other.context && hasSameOptions && options.joined().count > Self.distinctiveOptionsLength ? 1 : 0
  }

  /// Returns the index that one of the options has in another version of the question; nil if it is gone.
  func index(ofOption index: Int, in other: AskedQuestion) -> Int? {
    guard options.indices.contains(index) else { return nil }
    if options == other.options { return index }
    return other.options.firstIndex(of: options[index])
      ?? other.options.firstIndex { !options.contains($0) && Self.differByTypo($0, options[index]) }
  }

  /// Removes letter case, line breaks, emphasis and the final punctuation.
  private static func words(of markdown: String) -> String {
    var text = markdown.lowercased().filter { $0 != "*" && $0 != "`" }.split(whereSeparator: \.isWhitespace)
      .joined(separator: " ")
    while text.count > 1, let last = text.last, ".?!:".contains(last) { text.removeLast() }
    return text
  }

  /// Returns whether two texts differ in one word only, by a slip of the keys. Another number is no slip.
  private static func differByTypo(_ first: String, _ second: String) -> Bool {
    let firstWords = first.split(separator: " ")
    let secondWords = second.split(separator: " ")
    let changes = zip(firstWords, secondWords).filter { $0 != $1 }
    guard firstWords.count == secondWords.count, changes.count == 1, let (old, new) = changes.first else {
      return false
    }
    if (old + new).contains(where: \.isNumber) { return false }
    if old.count > 2, old.sorted() == new.sorted() { return true }
    return max(old.count, new.count) > 4 && closestMatch(to: String(old), among: [String(new)], within: 1) != nil
  }

  private static func digest(of text: String) -> String {
    String(UInt32(truncatingIfNeeded: FNV.hash(text)), radix: 36)
  }
}

extension AskedQuestion {
  init?(json: JSON) {
    guard let text = json["text"].string else { return nil }
    self.text = text
    givenName = json["name"].string
    options = json["options"].strings
    context = json["context"].string ?? ""
    isKorean = json["korean"] == true
    others = json["others"].strings
  }

  var json: JSON {
    [
      "name": givenName.map(JSON.string) ?? .null, "text": .string(text), "options": .stringArray(options),
      "context": .string(context), "korean": .bool(isKorean), "others": .stringArray(others),
    ]
  }
}

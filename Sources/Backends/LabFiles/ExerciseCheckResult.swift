/// The result of evaluating an exercise's check.
public struct ExerciseCheckResult: Sendable, Equatable {
  /// A goal that is not met.
  public struct UnmetGoal: Sendable, Equatable {
    /// The hint shown to the student.
    public var message: String
    /// The goal's command and its actual output.
    public var step: LabCommandResult
  }

  /// The check's name.
  public var name: String
  /// The line on which the check begins.
  public var line: Int
  /// The number of goals and trials in the check.
  public var goals: Int
  /// The goals that are not met, in order.
  public var failures: [UnmetGoal]

  /// The reason why the backend could not evaluate one of the goals.
  public var skipReason: String?

  /// The number of trials that did not run, because an earlier goal or trial was not met.
  var untriedCount = 0

  /// The number of goals and trials that are not known to be met.
  package var unmetCount: Int { failures.count + untriedCount }

  /// Whether all goals are met.
  public var isPassed: Bool { failures.isEmpty && skipReason == nil }

  /// The result as text: one line for a passed check, otherwise one for each of the `messages`.
  public var text: String { (isPassed ? ["done"] : messages).map { "\(name): \($0)" }.joined(separator: "\n") }

  /// A hint for each goal that is not met, and the reason if the check was skipped.
  package var messages: [String] { failures.map(\.message) + (skipReason.map { ["skipped: " + $0] } ?? []) }
}

extension ExerciseCheckResult {
  /// Creates the result of a check whose goals are all met.
  package init(passing check: ExerciseCheck) {
    self.init(name: check.name, line: check.line, goals: check.goalCount, failures: [])
  }
}

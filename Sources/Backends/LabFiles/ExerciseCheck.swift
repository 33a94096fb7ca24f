/// An exercise's check: goals that the lab must meet as it is, and trials that copies of it must pass.
public struct ExerciseCheck: Sendable, Equatable {
  /// The 1-based line of the opening fence.
  public var line: Int
  /// The name that links the check to its solutions.
  public var name: String
  /// The goals that are read from the lab itself, in order. Empty only if there are trials.
  public var goals: [ExerciseCheckGoal]
  /// The trials, which run in order once all `goals` are met.
  public var trials: [ExerciseTrial] = []

  /// The number of goals as students see them, with each trial counting as one.
  package var goalCount: Int { goals.count + trials.count }

  /// The goals of the check and of its trials, in file order; never empty.
  package var allGoals: [ExerciseCheckGoal] { goals + trials.flatMap(\.goals) }
}

/// One goal of a check or of a trial.
public struct ExerciseCheckGoal: Sendable, Equatable {
  /// The commands that a trial runs before `command`. Only their exit statuses count.
  public var actions: [LabCommand] = []
  /// A command, with the output that it must print.
  public var command: LabCommand
  /// The hint that a student sees while the goal is not met: the text after `else:`.
  public var message: String
}

/// A part of a check that acts on a copy of the lab, where it may inject faults, change services and pass time.
public struct ExerciseTrial: Sendable, Equatable {
  /// The text after `try:`, which says what was done and begins the message of a failure.
  public var lead: String
  /// The goals that must be met one after another on the same copy; never empty.
  public var goals: [ExerciseCheckGoal]

  /// All commands, in the order in which they run.
  package var commands: [LabCommand] { goals.flatMap { $0.actions + [$0.command] } }
}

/// The commands of a correct or wrong solution. Their output is not compared.
public struct ExerciseSolution: Sendable, Equatable {
  /// The 1-based line of the opening fence, or of the `or:` that begins an alternative.
  public var line: Int
  /// The name of the check that the solution belongs to.
  public var name: String
  public var commands: [LabCommand]
  /// The other answers in the same block. They are no items of the lab, so adding one keeps students' stored progress.
  public var alternatives: [ExerciseSolution] = []
}

import SimBase

extension LabParser {
  /// Parses a check: commands with their expected output, each followed by an `else:` line with a hint for the student.
  /// A `try:` line begins a trial, in which further commands may come before each goal. A goal can also be one
  /// line with a condition.
  func parseCheck(named name: String, in range: Range<Int>, line: Int) throws(LabFileError) -> ExerciseCheck {
    var check = ExerciseCheck(line: line, name: name, goals: [])
    var start = range.lowerBound
    var hasCondition: Bool = false
    var firstStrayIndex: Int?
    for index in range where index >= start {
      // After a command, such a line is its output.
      if lines[index].hasPrefix("try:"), parseCommands(in: start..<index).isEmpty {
        try requireGoal(in: check.trials.last, before: index + 1)
        check.trials.append(ExerciseTrial(lead: try message(after: "try:", at: index), goals: []))
        start = index + 1
        continue
      }
      let actions: [LabCommand] = mayBeCondition(at: index) ? parseCommands(in: start..<index) : []
      let isOutput: Bool = !actions.isEmpty && (check.trials.isEmpty || hasFailureMessage(in: index..<range.upperBound))
      if mayBeCondition(at: index), !isOutput {
        if var goal = try parseConditionGoal(at: index) {
          goal.actions = actions
          start = index + 1
          if range.contains(start), lines[start].hasPrefix("else:") {
            goal.message = try message(after: "else:", at: start)
            start += 1
          }
          check.add(goal)
          hasCondition = true
        } else if actions.isEmpty {
          firstStrayIndex = firstStrayIndex ?? index
        }
      }
      guard lines[index].hasPrefix("else:") else { continue }
      let found = parseCommands(in: start..<index)
      guard let command = found.last, found.count == 1 || !check.trials.isEmpty else {
        throw LabFileError(line: index + 1, "an else: belongs to one command, but there are \(found.count) before it")
      }
      let goal = ExerciseCheckGoal(
        actions: found.dropLast(), command: command, message: try message(after: "else:", at: index))
      try rejectTrial(among: goal.actions)
      check.add(goal)
      start = index + 1
    }
    // A check of commands alone may have prose before them.
    if let firstStrayIndex, hasCondition { throw conditionError(at: firstStrayIndex) }
    if let rest = parseCommands(in: start..<range.upperBound).first {
      throw LabFileError(
        line: rest.line, "this goal has no failure message: add a line `else: …` after what it must print")
    }
    try requireGoal(in: check.trials.last, before: range.upperBound + 1)
    if check.goalCount == 0 {
      if let firstStrayIndex { throw conditionError(at: firstStrayIndex) }
      throw LabFileError(
        line: line, "the check \(name) has no commands, and no condition such as `web at full strength`")
    }
    return check
  }

  /// Whether a trial has an `else:` among these lines, before the next one begins.
  private func hasFailureMessage(in range: Range<Int>) -> Bool {
    lines[range].prefix { !$0.hasPrefix("try:") }.contains { $0.hasPrefix("else:") }
  }

  private func message(after label: String, at index: Int) throws(LabFileError) -> String {
    let text = lines[index].dropFirst(label.count).trimmed()
    if text.isEmpty { throw LabFileError(line: index + 1, "the sentence after \(label) is empty") }
    return text
  }

  private func requireGoal(in trial: ExerciseTrial?, before line: Int) throws(LabFileError) {
    guard let trial, trial.goals.isEmpty else { return }
    throw LabFileError(line: line, "the try: before this line has no goal: add a command, its output and an else:")
  }

  /// Throws if a `try:` follows an action, whose output is ignored. Two trials would otherwise share a copy unnoticed.
  private func rejectTrial(among actions: [LabCommand]) throws(LabFileError) {
    guard let line = actions.flatMap(\.expectedLines).first(where: { lines[$0 - 1].hasPrefix("try:") }) else { return }
    throw LabFileError(line: line, "the trial before this try: must end with a goal and its else:")
  }

  /// Parses a `solution` or `wrong` block, in which each `or:` line begins another answer.
  func parseAnswers(of fence: CodeFence, in range: Range<Int>) throws(LabFileError) -> ExerciseSolution {
    // Only a line between commands counts, and not one inside a here-document.
    let separators = parseCommands(in: range).flatMap(\.expectedLines).filter { lines[$0 - 1].hasPrefix("or:") }
    var answers: [ExerciseSolution] = []
    for (start, end) in zip([range.lowerBound] + separators, separators.map { $0 - 1 } + [range.upperBound]) {
      let commands = parseCommands(in: start..<end)
      if commands.isEmpty { throw LabFileError(line: start, "a \(fence.kind) without commands does nothing") }
      answers.append(ExerciseSolution(line: start, name: fence.argument, commands: commands))
    }
    var first = answers.removeFirst()
    first.alternatives = answers
    return first
  }
}

extension ExerciseCheck {
  fileprivate mutating func add(_ goal: ExerciseCheckGoal) {
    if trials.isEmpty { goals.append(goal) } else { trials[trials.count - 1].goals.append(goal) }
  }
}

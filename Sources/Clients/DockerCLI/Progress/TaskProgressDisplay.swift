import EngineTypes
import SimBase

/// Shows the progress of a service's tasks for one service mode, and reports whether the service has converged.
///
/// Source: docker/cli `cli/command/service/progress/progress.go` (`replicatedProgressUpdater` and its siblings).
protocol TaskProgressDisplay {
  mutating func showProgressAndCheckConvergence(
    service: JSON, tasks: [DisplayedTaskStatus], activeNodes: Set<String>, isRollingBack: Bool,
    printer: inout ProgressPrinter
  ) throws(CLIError) -> Bool
}

/// Returns the progress display for the service's mode.
func makeTaskProgressDisplay(forService service: JSON) throws(CLIError) -> any TaskProgressDisplay {
  let mode = service["Spec"]["Mode"]
  if !mode["Replicated"]["Replicas"].isNull { return ReplicatedServiceProgressDisplay() }
  if !mode["Global"].isNull { return GlobalServiceProgressDisplay() }
  if !mode["ReplicatedJob"].isNull { return ReplicatedJobProgressDisplay(service) }
  if !mode["GlobalJob"].isNull { return GlobalJobProgressDisplay() }
  throw CLIError("unrecognized service mode")
}

/// The fields of a task that the progress display uses.
struct DisplayedTaskStatus {
  var slot: Int64
  var node: String
  var state: String
  var desired: String
  var error: String
  var iteration: Int64?

  init(_ task: JSON) {
    slot = task["Slot"].int ?? 0
    node = task["NodeID"].string ?? ""
    state = task["Status"]["State"].string ?? ""
    desired = task["DesiredState"].string ?? ""
    error = task["Status"]["Err"].string ?? ""
    iteration = task["JobIteration"].isNull ? nil : task["JobIteration"]["Index"].int ?? 0
  }

  /// Creates a placeholder task for a replicated job's slot that has no task yet. The real Docker CLI includes such
  /// empty slots when it counts tasks.
  init(missingSlot slot: Int64) {
    self.slot = slot
    node = ""
    state = ""
    desired = ""
    error = ""
  }

  private static let order = [
    "new", "allocated", "pending", "assigned", "accepted", "preparing", "ready", "starting", "running", "complete",
    "shutdown", "failed", "rejected",
  ]

  /// Returns a task state's position in the task lifecycle, counting from 1. Returns 0 for a state that the progress
  /// display ignores.
  static func lifecyclePosition(ofState state: String) -> Int { (order.firstIndex(of: state) ?? -1) + 1 }

  var isKnown: Bool { Self.lifecyclePosition(ofState: state) > 0 && Self.lifecyclePosition(ofState: desired) > 0 }
  var isEnded: Bool { Self.lifecyclePosition(ofState: state) > 9 }
  var isMeantToEnd: Bool { Self.lifecyclePosition(ofState: desired) > 9 }
  var isRunning: Bool { !isMeantToEnd && state == "running" }

  /// Returns whether the progress display should show this task instead of `other`, a task in the same slot. It shows
  /// the task whose desired state comes earlier in the task lifecycle. If those are equal, the current states are
  /// compared in the same way.
  func shouldBeShown(insteadOf other: DisplayedTaskStatus) -> Bool {
    let mine = Self.lifecyclePosition(ofState: desired)
    let theirs = Self.lifecyclePosition(ofState: other.desired)
    return mine == theirs
      ? Self.lifecyclePosition(ofState: state) < Self.lifecyclePosition(ofState: other.state) : mine < theirs
  }

  /// The task's error as shown instead of its progress bar: one line, truncated at 75 bytes.
  var shortError: String {
    let line = Array(error.replacing("\n", with: " ").utf8)
    return line.count > 75 ? String(decoding: line[..<74], as: UTF8.self) + "…" : String(decoding: line, as: UTF8.self)
  }

  /// Shows the task's error if it has one, and otherwise a progress bar. The bar is full when the task's state reaches
  /// `finalLifecyclePosition`.
  func showProgress(id: String, finalLifecyclePosition end: Int, printer: inout ProgressPrinter) {
    if !error.isEmpty { return printer.showStatus(id: id, status: shortError) }
    printer.showStatus(
      id: id, status: state.padded(to: 9), current: Self.lifecyclePosition(ofState: state), total: end,
      hidesCounts: true)
  }
}

/// The maximum number of tasks for which individual progress bars are shown.
private let barLimit = 20

private func showOverallProgress(running: Int, total: Int, isRollingBack: Bool, printer: inout ProgressPrinter) {
  let prefix = isRollingBack ? "rolling back update: " : ""
  printer.showStatus(id: "overall progress", status: "\(prefix)\(running) out of \(total) tasks")
}

/// Shows the progress of a replicated service, with one bar per slot.
private struct ReplicatedServiceProgressDisplay: TaskProgressDisplay {
  /// The position of each slot's bar, in the order in which the slots were first seen.
  private var barIndexBySlot: [Int64: Int] = [:]
  private var isInitialized = false
  private var isDone = false

  mutating func showProgressAndCheckConvergence(
    service: JSON, tasks: [DisplayedTaskStatus], activeNodes: Set<String>, isRollingBack: Bool,
    printer: inout ProgressPrinter
  ) throws(CLIError) -> Bool {
    guard let replicas = service["Spec"]["Mode"]["Replicated"]["Replicas"].int.map(Int.init) else {
      throw CLIError("no replica count")
    }
    if !isInitialized {
      showOverallProgress(running: 0, total: replicas, isRollingBack: isRollingBack, printer: &printer)
      if replicas <= barLimit { for i in 0..<replicas { printer.showStatus(id: "\(i + 1)/\(replicas)", status: " ") } }
      isInitialized = true
    }
    var bySlot = SortedMap<Int64, DisplayedTaskStatus>()
    for task in tasks where task.isKnown {
      if let other = bySlot[task.slot], !task.shouldBeShown(insteadOf: other) { continue }
      if !task.node.isEmpty, !activeNodes.contains(task.node) { continue }
      bySlot[task.slot] = task
    }
    if isDone, bySlot.values.contains(where: { $0.state != "running" }) { isDone = false }
    var running = 0
    for task in bySlot.values {
      let row = barIndexBySlot[task.slot] ?? barIndexBySlot.count + 1
      barIndexBySlot[task.slot] = row
      if task.isRunning { running += 1 }
      if isDone || replicas > barLimit || row > replicas { continue }
      if !task.error.isEmpty || !(task.isMeantToEnd || task.isEnded) {
        task.showProgress(id: "\(row)/\(replicas)", finalLifecyclePosition: 9, printer: &printer)
      }
    }
    if !isDone {
      showOverallProgress(running: running, total: replicas, isRollingBack: isRollingBack, printer: &printer)
      isDone = running == replicas
    }
    return running == replicas
  }
}

/// Shows the progress of a global service, with one bar per eligible node.
private struct GlobalServiceProgressDisplay: TaskProgressDisplay {
  private var isInitialized = false
  private var isDone = false

  mutating func showProgressAndCheckConvergence(
    service: JSON, tasks: [DisplayedTaskStatus], activeNodes: Set<String>, isRollingBack: Bool,
    printer: inout ProgressPrinter
  ) throws(CLIError) -> Bool {
    var byNode = SortedMap<String, DisplayedTaskStatus>()
    for task in tasks where task.isKnown {
      if let other = byNode[task.node], !task.shouldBeShown(insteadOf: other) { continue }
      byNode[task.node] = task
    }
    if !isInitialized {
      // The orchestrator creates a global service's tasks at once; until then the number of eligible nodes is unknown.
      if byNode.isEmpty {
        printer.showStatus(id: "overall progress", status: "waiting for new tasks")
        return false
      }
      showOverallProgress(running: 0, total: byNode.count, isRollingBack: isRollingBack, printer: &printer)
      isInitialized = true
    }
    if isDone, byNode.values.contains(where: { $0.state != "running" }) { isDone = false }
    var running = 0
    for task in byNode.values where activeNodes.contains(task.node) {
      if task.isRunning { running += 1 }
      if isDone || byNode.count > barLimit { continue }
      if !task.error.isEmpty || !(task.isMeantToEnd || task.isEnded) {
        task.showProgress(id: truncatedID(task.node), finalLifecyclePosition: 9, printer: &printer)
      }
    }
    if !isDone {
      showOverallProgress(running: running, total: byNode.count, isRollingBack: isRollingBack, printer: &printer)
      isDone = running == byNode.count
    }
    return running == byNode.count
  }
}

/// Shows the progress of a replicated job: its completed and active tasks.
private struct ReplicatedJobProgressDisplay: TaskProgressDisplay {
  private let concurrent: Int
  private let total: Int
  private let iteration: Int64
  private var isInitialized = false

  init(_ service: JSON) {
    let job = service["Spec"]["Mode"]["ReplicatedJob"]
    concurrent = Int(job["MaxConcurrent"].int ?? 1)
    total = Int(job["TotalCompletions"].int ?? 1)
    iteration = service["JobStatus"]["JobIteration"]["Index"].int ?? 0
  }

  mutating func showProgressAndCheckConvergence(
    service: JSON, tasks: [DisplayedTaskStatus], activeNodes: Set<String>, isRollingBack: Bool,
    printer: inout ProgressPrinter
  ) -> Bool {
    if !isInitialized {
      showOverallProgress(active: 0, complete: 0, printer: &printer)
      if total <= barLimit { for i in 0..<total { printer.showStatus(id: "\(i + 1)/\(total)", status: " ") } }
      isInitialized = true
    }
    var bySlot: [Int64: DisplayedTaskStatus] = [:]
    for task in tasks where task.iteration == iteration && task.isKnown {
      if let other = bySlot[task.slot],
        DisplayedTaskStatus.lifecyclePosition(ofState: other.state)
          <= DisplayedTaskStatus.lifecyclePosition(ofState: task.state)
      {
        continue
      }
      bySlot[task.slot] = task
    }
    var active = 0
    var complete = 0
    for slot in 0..<Int64(bySlot.count) {
      let task = bySlot[slot] ?? DisplayedTaskStatus(missingSlot: slot)
      if total <= barLimit {
        task.showProgress(id: "\(task.slot + 1)/\(total)", finalLifecyclePosition: 10, printer: &printer)
      }
      if DisplayedTaskStatus.lifecyclePosition(ofState: task.state) < 10 { active += 1 }
      if task.state == "complete" { complete += 1 }
    }
    showOverallProgress(active: active, complete: complete, printer: &printer)
    return complete == total
  }

  private func showOverallProgress(active: Int, complete: Int, printer: inout ProgressPrinter) {
    printer.showStatus(
      id: "job progress", status: "\(String(complete).leftPadded(to: String(total).count)) out of \(total) complete",
      current: complete,
      total: total, hidesCounts: true)
    let digits = String(concurrent).count
    let expected = min(total - complete, concurrent)
    printer.showStatus(
      id: "active tasks",
      status: "\(String(active).leftPadded(to: digits)) out of \(String(expected).leftPadded(to: digits)) tasks")
  }
}

/// Shows the progress of a global job, which completes once on each eligible node.
private struct GlobalJobProgressDisplay: TaskProgressDisplay {
  private var nodes = Set<String>()
  private var iteration: Int64 = 0
  private var isInitialized = false

  mutating func showProgressAndCheckConvergence(
    service: JSON, tasks: [DisplayedTaskStatus], activeNodes: Set<String>, isRollingBack: Bool,
    printer: inout ProgressPrinter
  ) -> Bool {
    if !isInitialized {
      if tasks.isEmpty, !activeNodes.isEmpty {
        printer.showStatus(id: "job progress", status: "waiting for tasks")
        return false
      }
      iteration = service["JobStatus"]["JobIteration"]["Index"].int ?? 0
      for task in tasks where task.iteration == iteration { nodes.insert(task.node) }
      showOverallProgress(complete: 0, printer: &printer)
      isInitialized = true
    }
    var byNode = SortedMap<String, DisplayedTaskStatus>()
    for task in tasks where task.iteration == iteration && task.isKnown && nodes.contains(task.node) {
      if let other = byNode[task.node],
        DisplayedTaskStatus.lifecyclePosition(ofState: other.state)
          <= DisplayedTaskStatus.lifecyclePosition(ofState: task.state)
      {
        continue
      }
      byNode[task.node] = task
    }
    var complete = 0
    for task in byNode.values {
      if nodes.count <= barLimit { task.showProgress(id: task.node, finalLifecyclePosition: 10, printer: &printer) }
      if task.state == "complete" { complete += 1 }
    }
    showOverallProgress(complete: complete, printer: &printer)
    return complete == nodes.count
  }

  private func showOverallProgress(complete: Int, printer: inout ProgressPrinter) {
    let digits = String(nodes.count).count - String(complete).count
    printer.showStatus(
      id: "job progress",
      status: "\(String(repeating: " ", count: max(0, digits)))\(complete) out of \(nodes.count) complete",
      current: complete, total: nodes.count, hidesCounts: true)
  }
}

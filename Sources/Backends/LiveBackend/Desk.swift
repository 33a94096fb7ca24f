import LabStore
import OSSupport
import Scenario
import Shell
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Where somebody works on a running lab: a prompt for each place, and perhaps a book whose commands run there.
///
/// `lab goto`, `lab check` and each page have a desk of their own. What one has done the others find in the lab's
/// `Bookmark`. Use it on the thread that has made it.
public final class Desk {
  let lab: RunningLab
  var book: Book?
  /// How many programs run at all its prompts.
  var programCount = 0
  private var bookmark = Bookmark()
  private var stamp: FileStamp?
  private var seats: [LabPlace: Seat] = [:]

  /// A desk at a lab that runs.
  public init(_ folder: LabFolder, book: Book?) throws(LabError) {
    // A node may die while it is written to.
    signal(SIGPIPE, SIG_IGN)
    (lab, self.book) = (try RunningLab(folder), book)
    // By this file the server knows that not all containers are the user's own, so it is there before any command.
    if !Files.exists(folder.deskPath) { try bookmark.write(to: folder) }
    catchUp()
  }

  /// The machines that `docker exec NODE` means on the laptop; none where the book makes its own.
  var firstNodeNames: [String] { book?.document.nodes == .bare([]) ? [] : lab.plan.nodes.map(\.name) }
  var items: [LabItem] { book?.document.items ?? [] }
  /// How far this book has come.
  var progress: Bookmark.Progress {
    bookmark.progress.book == book?.mark ? bookmark.progress : .init(book: book?.mark ?? "")
  }
  var done: Set<Int> { progress.done }

  /// Why the lab is not the one that the book is written for; nil where it is.
  var misfit: String? {
    let isOthers = done.isEmpty && !bookmark.progress.done.isEmpty
    return book?.misfit(with: lab.plan)
      ?? (isOthers ? "Another file's commands have run in lab \(lab.plan.name)." : nil)
  }

  /// What may keep a check from passing though the student has done well.
  public var hindrance: String? {
    if lab.isPaused {
      return "The lab's clock is paused, so nothing starts or moves: `swarmlab clock resume` lets it go on."
    }
    return book?.misfit(with: lab.plan)
  }

  func seat(at place: LabPlace) -> Seat {
    let seat = seats[place] ?? Seat(place, bookmark.seats[place], at: self)
    seats[place] = seat
    return seat
  }

  // MARK: What the book says

  /// Runs a command at its prompt and at the lab's own pace; nil where it had to be hung up on.
  public func run(_ command: LabCommand, show: @escaping ([UInt8]) -> Void) -> Int? {
    seat(at: command.place).console.show = show
    return run(command, as: script(of: command), Patience(limit: Patience.usual)).status
  }

  /// Runs a command, and notes it as done if it ends as the book shows.
  func run(_ command: LabCommand, as script: String, _ patience: Patience) -> (lines: [String], status: Int?) {
    let seat = seat(at: command.place)
    let status = seat.run(script, patience)
    var unifier = Unifier()
    let lines = unifier.judge(command, of: "", printing: Screen.text(of: seat.console.printed), status: status).actual
    let binds = command.expected.contains { !Unifier.variables(in: $0).isEmpty }
    keep(command.ends(with: status) ? .command(command) : nil, printed: binds ? Array(lines.prefix(500)) : [])
    return (lines, status)
  }

  /// Writes a file at its place; what is in the way, where that fails.
  @discardableResult
  public func write(_ file: LabFile) -> String? {
    let (unifier, seat) = (unifier(for: file.text), seat(at: file.place))
    do { try file.write(into: seat.files, from: seat.directory, by: unifier, at: lab.now) } catch {
      return "\(file.path): \(error.sentence)"
    }
    keep(.file(file))
    return nil
  }

  /// Asks a check's questions. One that keeps it waiting makes the clock jump, a paused one too.
  public func judge(_ check: LabCheck) -> LabFinding { judge(check, hurryingAfter: .seconds(1)) }

  func judge(_ check: LabCheck, hurryingAfter delay: Duration) -> LabFinding {
    var unifier = unifier(for: check.goals.map(\.command.script).joined(separator: "\n"))
    // At copies of the prompts: the student may be busy at his own.
    var copies: [LabPlace: Seat] = [:]
    defer { for seat in copies.values { seat.close() } }
    return check.finding { question in
      let seat = copies[question.place] ?? Seat(question.place, seat(at: question.place).remembered, at: self)
      copies[question.place] = seat
      seat.console.onlyLooks = true
      let status = seat.run(
        unifier.substituted(question.script), Patience(limit: Patience.usual, hurriesAfter: delay))
      return unifier.judge(
        question, of: book?.path ?? "", printing: Screen.text(of: seat.console.printed), status: status)
    }
  }

  // MARK: The bookmark

  /// Takes in what other desks have done.
  func catchUp() {
    let present = FileStamp(lab.folder.deskPath)
    if present == stamp { return }
    let read = Bookmark(of: lab.folder)
    for (place, memory) in read.seats where memory != bookmark.seats[place] { seats[place]?.remembered = memory }
    (bookmark, stamp) = (read, present)
  }

  /// Writes down what the prompts remember, and that an item is done.
  func keep(_ item: LabItem? = nil, printed: [String] = []) {
    catchUp()
    var next = bookmark
    var progress = progress
    if let index = item.flatMap(items.firstIndex) { progress.done.insert(index) }
    if case .command(let command) = item, !printed.isEmpty, let index = book?.commands.firstIndex(of: command) {
      progress.printed[index] = printed
    }
    if progress != self.progress { next.progress = progress }
    for (place, seat) in seats { next.seats[place] = seat.remembered }
    if next == bookmark || lab.trouble != nil { return }
    // With a full disk the work goes on from memory; the lab itself says so at the next change.
    try? next.write(to: lab.folder)
    (bookmark, stamp) = (next, FileStamp(lab.folder.deskPath))
  }
}

extension LabCommand {
  private var lastLine: String { expected.last { !$0.trimmed().isEmpty }?.trimmed() ?? "" }

  /// Its script without the remark that is meant for `lab test`.
  var plainScript: String { LabCommand.withoutRemark(script) }

  /// Whether the book shows it without an end.
  var isEndless: Bool { lastLine == "[no answer]" }

  /// Whether it has succeeded, or failed as the book shows.
  func ends(with status: Int?) -> Bool { status == 0 || isEndless || status.map { "[exit \($0)]" } == lastLine }
}

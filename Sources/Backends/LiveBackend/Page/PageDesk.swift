import EngineTypes
import LabStore
import OSSupport
import Scenario
import SimBase

/// The desk of one open page, which speaks lines of JSON with it.
///
/// | The page says, in `do` | With | Meaning |
/// |---|---|---|
/// | `look` | `place`, `columns`, `rows` | a terminal is shown |
/// | `type`, `enter` | `place`, `text` | a line for whoever reads; a command for the prompt |
/// | `interrupt`, `end`, `complete` | `place`, `text` | ^C, ^D, Tab |
/// | `click` | `line` | a block, a file or a check of the book |
/// | `open` | `name`, `bytes` in base 64 | another book |
/// | `more` | | it has drawn the last `terminals`; no others come before, so a flood cannot swamp it |
///
/// The desk says, in `is`: `terminals`, `choices`, `book`, `progress`, `turn` (to a place), `clicked` and `trouble`.
public final class PageDesk {
  private let desk: Desk
  private let write: ([UInt8]) -> Void
  private var terminals: [LabPlace: PageTerminal] = [:]
  private var wantsMore = true
  /// The lines that were clicked and are not finished, in order.
  private var clicks: [Int] = []
  private var bookStamps: [FileStamp?] = []
  private var shownProgress: Bookmark.Progress?
  private var shownPause = false

  /// A desk at a running lab, with the way to its page.
  public init(_ folder: LabFolder, write: @escaping ([UInt8]) -> Void) throws(LabError) {
    (desk, self.write) = (try Desk(folder, book: nil), write)
  }

  private var baton: Baton { desk.lab.baton }

  /// Does what the page says until it is gone.
  public func serve(hearing read: () -> String?) {
    followFolder()
    baton.start(sendOutput)
    baton.start { [self] in
      while !baton.wait(atMost: .seconds(1)) { followFolder() }
    }
    while let line = baton.aside(read) { obey((try? JSON.parse(Array(line.utf8))) ?? .null) }
  }

  private func obey(_ wish: JSON) {
    let (name, text) = (wish["place"].string ?? "laptop", wish["text"].string ?? "")
    let place = name == "laptop" ? LabPlace.laptop : .node(name)
    switch wish["do"].string {
    case "look":
      func count(_ key: String) -> Int { Int(min(max(wish[key].int ?? 0, 24), 500)) }
      // On a narrower terminal docker leaves its bars out, and this one scrolls sideways.
      terminal(at: place).seat.console.size = (max(112, count("columns")), count("rows"))
    case "type": terminal(at: place).type(text)
    case "enter": terminal(at: place).enter(text)
    case "interrupt": terminal(at: place).interrupt(text)
    case "end": terminal(at: place).endInput()
    case "complete":
      baton.start { [self] in
        let (word, choices) = desk.complete(text, at: place)
        say([
          "is": "choices", "place": .string(name), "text": .string(text), "word": .string(word),
          "choices": .texts(choices),
        ])
      }
    case "click": click(Int(wish["line"].int ?? 0))
    case "open": open(Base64.bytes(wish["bytes"].string ?? "") ?? [], named: wish["name"].string ?? "")
    case "more": wantsMore = true
    default: complain("The lab does not understand this page. Load the page again.")
    }
  }

  private func say(_ news: JSON) { write(Array((news.text + "\n").utf8)) }
  private func complain(_ text: String) { say(["is": "trouble", "text": .string(text)]) }

  // MARK: Terminals

  private func terminal(at place: LabPlace) -> PageTerminal {
    let terminal = terminals[place] ?? PageTerminal(place, at: desk)
    terminals[place] = terminal
    return terminal
  }

  private func sendOutput() {
    while baton.wait(until: {
      wantsMore && (shownPause != desk.lab.isPaused || terminals.values.contains(where: \.hasNews))
    }) {
      (wantsMore, shownPause) = (false, desk.lab.isPaused)
      let news = terminals.values.filter(\.hasNews).map { $0.takeNews() }
      say(["is": "terminals", "paused": .bool(shownPause), "terminals": .array(news)])
    }
  }

  // MARK: The book

  /// Shows what `lab goto`, another page or the author's editor has changed.
  private func followFolder() {
    if terminals.values.contains(where: \.seat.isBusy) { desk.lab.readClock() }
    let stamps = [FileStamp(desk.lab.folder.bookPath), desk.book.flatMap { FileStamp($0.path) }]
    if stamps != bookStamps, clicks.isEmpty {
      bookStamps = stamps
      if let book = Book(of: desk.lab.folder), book != desk.book {
        (desk.book, shownProgress) = (book, nil)
        say(["is": "book", "parts": book.parts])
      }
    }
    desk.catchUp()
    guard let book = desk.book, shownProgress != desk.progress else { return }
    shownProgress = desk.progress
    for terminal in terminals.values { terminal.renewPrompt() }
    let bound = desk.bound
    say([
      "is": "progress", "misfit": desk.misfit.map(JSON.string) ?? .null, "lab": .string(desk.lab.plan.name),
      "done": .array(desk.items.indices.filter(desk.done.contains).map { .int(Int64(desk.items[$0].firstLine)) }),
      "scripts": .array(
        book.commands.map { [.int(Int64($0.line)), .string(bound.substituted($0.plainScript).printable)] }),
    ])
  }

  private func open(_ bytes: [UInt8], named name: String) {
    let document: LabDocument
    do { document = try LabDocument(SavedText(bytes)) } catch {
      return complain("\(name):\(error.line): \(error.message)")
    }
    if document.commands.isEmpty { return complain("\(name) is no lab: it has no block that begins with ```console.") }
    // A name, never a path: the lab would read the file that lies there.
    do { try Book(document, at: name.filter { $0 != "/" }).remember(in: desk.lab.folder) } catch {
      complain("\(error)")
    }
    followFolder()
  }

  /// Does what was clicked, after all that was clicked before. ^C drops the rest.
  private func click(_ line: Int) {
    clicks.append(line)
    if clicks.count > 1 { return }
    baton.start { [self] in
      var goesOn = true
      while let line = clicks.first {
        var sentences: [String] = []
        for item in desk.book?.items(at: line) ?? [] where goesOn { goesOn = perform(item, &sentences) }
        followFolder()
        say(["is": "clicked", "line": .int(Int64(line)), "sentences": .texts(sentences)])
        clicks.removeFirst()
      }
    }
  }

  /// Does an item, and adds what is amiss; false if it was interrupted.
  private func perform(_ item: LabItem, _ sentences: inout [String]) -> Bool {
    switch item {
    case .command(let command):
      let script = desk.script(of: command)
      say(["is": "turn", "place": .string(command.place.name), "script": .string(script)])
      baton.wait(atMost: LabRunner.Options().commandCost)
      return terminal(at: command.place).run(command, as: script)
    case .file(let file): sentences += [desk.write(file)].compactMap { $0 }
    case .check(let check):
      let missing = desk.judge(check).failures.map(\.sentence)
      if missing.isEmpty { desk.keep(item) } else { sentences += missing + [desk.hindrance].compactMap { $0 } }
    case .solution, .wrong: break
    }
    return true
  }
}

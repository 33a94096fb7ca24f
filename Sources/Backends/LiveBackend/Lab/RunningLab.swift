import EngineTypes
import LabClient
import LabStore
import OSSupport
import Scenario
import SimBase

/// A lab that runs in another process, as a desk sees it: its machines, and its clock.
final class RunningLab {
  let folder: LabFolder
  let plan: LabPlan
  let baton = Baton()
  /// The clock as it was last read.
  private(set) var now = Instant.zero
  private(set) var date = Timestamp(unixNanoseconds: 0)
  private(set) var isPaused = false
  private var speed = 1.0
  /// Why the lab did not answer when it was last asked.
  private(set) var trouble: LabError?
  /// How many programs wait for an answer, and not just for a moment.
  var askers = 0
  /// The lab's own verbs that are under way at the desk's prompts.
  var verbs: [String] = []
  /// The moments that somebody waits for.
  private var alarms: [Instant] = []
  private var nodes: [JSON] = []
  private let control: ControlClient

  init(_ folder: LabFolder) throws(LabError) {
    self.folder = try folder.folders.existing(folder.name)
    control = try ControlClient(folder)
    plan = try folder.plan()
    look()
  }

  // MARK: Machines

  /// Finds out which machines there are now, and reads the clock.
  func look() { nodes = ask("/status")["nodes"].array ?? [] }

  var nodeNames: [String] { nodes.compactMap { $0["name"].string } }
  var deadNodes: [String] { nodes.filter { $0["up"].bool == false }.compactMap { $0["name"].string } }

  /// The machine that has an address.
  func place(at address: IPv4Address) -> LabPlace? {
    look()
    return nodes.first { $0["address"].string == "\(address)" }?["name"].string.map(LabPlace.node)
  }

  /// The socket of a place's Docker. A name that the lab does not have never becomes a path.
  func host(of place: LabPlace) throws(EngineUnreachable) -> String {
    if let lack = place.lack(among: nodeNames) { throw EngineUnreachable(reason: lack) }
    do { return place == .laptop ? try folder.laptopHost() : folder.sockets.host(place.name) } catch {
      throw EngineUnreachable(reason: "\(error)")
    }
  }

  // MARK: Time

  /// The date of the clock's zero.
  var zeroSeconds: Int64 { (date.unixNanoseconds - now.nanoseconds) / 1_000_000_000 }

  func readClock() { _ = ask("/clock") }

  /// Waits until the lab's clock has come to a moment, or something is so.
  func wait(until alarm: Instant, or isDone: () -> Bool) {
    alarms.append(alarm)
    defer { if let own = alarms.firstIndex(of: alarm) { alarms.remove(at: own) } }
    while now < alarm, !isDone() {
      // Anybody may change the pace meanwhile, so the clock is read five times a second.
      let left = isPaused ? 2e8 : min(2e8, max(1e6, Double((alarm - now).nanoseconds) / speed))
      if !baton.wait(atMost: .nanoseconds(Int64(left)), until: { now >= alarm || isDone() }) { readClock() }
    }
  }

  /// Lets the clock jump to the next alarm, but only by `stride` while an answer may come before it; how far it went.
  /// Real containers cannot be hurried, and the clock makes one jump at a time.
  func hurry(by stride: Duration) -> Duration {
    let toAlarm = alarms.min().map { $0 - now } ?? stride
    let span = min(toAlarm, askers > 0 ? stride : .seconds(10))
    guard span > .zero, plan.real == nil, !verbs.contains("clock"),
      let clock = try? control.post("/clock/advance", ["for": .string("\(span.milliseconds + 1)ms")])
    else { return .zero }
    note(clock)
    return span
  }

  private func ask(_ path: String) -> JSON {
    do {
      let answer = try control.get(path)
      note(answer)
      trouble = nil
      return answer
    } catch {
      trouble = error
      return .null
    }
  }

  private func note(_ clock: JSON) {
    now = clock["now"].string.flatMap { Int64($0.filter { $0 != "." }) }.map { Instant(nanoseconds: $0) } ?? now
    date = clock["date"].string.flatMap { Timestamp(rfc3339: $0) } ?? date
    isPaused = clock["paused"].bool ?? false
    speed = clock["speed"].double ?? 1
  }
}

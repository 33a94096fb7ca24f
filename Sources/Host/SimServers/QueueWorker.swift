import SimBase
import SimSockets

/// A program without a port: takes job after job from a queue, and carries each to where it belongs.
///
/// First it makes its checks, in their order and until each succeeds. Then it asks for a job; an empty answer means that there
/// was none. Each job goes through all the work; where a call fails, the same one is made again after a pause, so no job is lost
/// while its place is away.
public struct QueueWorker: Hashable, Sendable {
  /// Something that must answer before it begins.
  public struct Check: Hashable, Sendable {
    /// What is asked.
    public var call: ServiceCall
    /// The line on standard output when it has answered.
    public var success: Template
    /// The line on standard error when it has not.
    public var failure: Template

    /// A check.
    public init(_ call: ServiceCall, success: Template, failure: Template) {
      self.call = call
      self.success = success
      self.failure = failure
    }
  }

  /// What must answer first.
  public var checks: [Check]
  /// How it gets a job: `BLPOP votes 30`. Templates know the job by the call's name.
  public var job: ServiceCall
  /// What it does with one.
  public var work: [ServiceCall]
  /// The line on standard output about each job.
  public var line: Template?
  /// How long it waits after a failure, and where there is no job.
  public var pause = Duration.seconds(1)

  /// A worker.
  public init(checks: [Check] = [], job: ServiceCall, work: [ServiceCall], line: Template? = nil) {
    self.checks = checks
    self.job = job
    self.work = work
    self.line = line
  }
}

/// Runs a `QueueWorker`: it makes one call at a time, or pauses before the next.
struct WorkerProgram: Sendable {
  private enum Stage: Sendable {
    case check(Int)
    case job
    case work(Int)
  }

  let worker: QueueWorker
  private var stage = Stage.check(0)
  private var caller = ServiceCaller()
  private var call: Int?
  private var pausesUntil: Instant?
  private var results: [NamedBytes] = []
  private var number = 0

  init(_ worker: QueueWorker) { self.worker = worker }

  var nextDeadline: Instant? { earliest(pausesUntil, caller.nextDeadline) }

  mutating func step(_ event: NetEvent, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {
    if event == .started { proceed(in: place, at: now, into: &out) }
    for outcome in caller.step(event, at: now, into: &out) where outcome.call == call {
      call = nil
      take(outcome.result, in: place, at: now, into: &out)
      proceed(in: place, at: now, into: &out)
    }
    if event == .due, let until = pausesUntil, until <= now {
      pausesUntil = nil
      proceed(in: place, at: now, into: &out)
    }
  }

  private func filling(_ place: NetPlace, _ now: Instant) -> Filling {
    Filling(place: place, now: now, number: number, results: results)
  }

  /// Makes the call of this stage, unless one is on its way or it pauses.
  private mutating func proceed(in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {
    if call != nil || pausesUntil != nil { return }
    if case .check(let index) = stage, index == worker.checks.count { stage = .job }
    let next: ServiceCall
    switch stage {
    case .check(let index): next = worker.checks[index].call
    case .job: next = worker.job
    case .work(let index): next = worker.work[index]
    }
    call = caller.begin(next, filling(place, now), into: &out)
    // What makes no sense now may do so later, when a name or a variable is there.
    if call == nil { pausesUntil = now + worker.pause }
  }

  private mutating func take(
    _ result: [UInt8]?, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>
  ) {
    if result == nil { pausesUntil = now + worker.pause }
    switch stage {
    case .check(let index):
      let check = worker.checks[index]
      let line = filling(place, now).bytes(result == nil ? check.failure : check.success)
      out.post(.write(result == nil ? .error : .output, line + [10]))
      if result != nil { stage = .check(index + 1) }
    case .job:
      guard let result, !result.isEmpty else {
        pausesUntil = now + worker.pause
        return
      }
      number += 1
      results = [NamedBytes(name: worker.job.name, bytes: result)]
      if let line = worker.line { out.post(.write(.output, filling(place, now).bytes(line) + [10])) }
      if !worker.work.isEmpty { stage = .work(0) }
    case .work(let index):
      guard let result else { return }
      results.append(NamedBytes(name: worker.work[index].name, bytes: result))
      stage = index + 1 < worker.work.count ? .work(index + 1) : .job
    }
  }
}

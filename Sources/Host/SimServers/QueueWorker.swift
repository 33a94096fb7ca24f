import SimBase
import SimSockets

/// Describes a worker: a program that listens on no port, takes jobs from a queue and processes them with service
/// calls.
///
/// The worker first repeats each startup check, in order, until it succeeds. Then it polls for jobs; an empty result
/// means that there is no job. Each job runs through all `jobCalls`. A failed call is retried after a pause, so no job
/// is lost while a dependency is down.
public struct QueueWorker: Hashable, Sendable {
  /// A dependency that must respond before the worker starts.
  public struct StartupCheck: Hashable, Sendable {
    /// The call that tests the dependency.
    public var call: ServiceCall
    /// The line written to standard output when the call succeeds.
    public var success: Template
    /// The line written to standard error when the call fails.
    public var failure: Template

    public init(_ call: ServiceCall, success: Template, failure: Template) {
      self.call = call
      self.success = success
      self.failure = failure
    }
  }

  /// The dependencies to check at startup, in order.
  public var checks: [StartupCheck]
  /// The call that fetches a job, such as `BLPOP votes 30`. Templates refer to the job by this call's name.
  public var job: ServiceCall
  /// The calls that process each job.
  public var jobCalls: [ServiceCall]
  /// The line written to standard output for each job.
  public var line: Template?
  /// The delay after a failed call, or when there is no job.
  public var pause = Duration.seconds(1)

  public init(checks: [StartupCheck] = [], job: ServiceCall, work: [ServiceCall], line: Template? = nil) {
    self.checks = checks
    self.job = job
    self.jobCalls = work
    self.line = line
  }
}

/// Runs a `QueueWorker`: it makes one call at a time, or pauses before the next.
struct QueueWorkerProgram: Sendable {
  private enum WorkerPhase: Sendable {
    case check(Int)
    case job
    case work(Int)
  }

  let worker: QueueWorker
  private var stage = WorkerPhase.check(0)
  private var caller = ServiceCaller()
  private var call: Int?
  private var pausesUntil: Instant?
  private var results: [NamedBytes] = []
  private var number = 0

  init(_ worker: QueueWorker) { self.worker = worker }

  var nextDeadline: Instant? { earliest(pausesUntil, caller.nextDeadline) }

  mutating func step(
    _ event: NetEvent, in context: ProgramEnvironment, at now: Instant, into out: inout Outbox<NetAction>
  ) {
    if event == .started { startNextCall(in: context, at: now, into: &out) }
    for outcome in caller.step(event, at: now, into: &out) where outcome.call == call {
      call = nil
      handleCallResult(outcome.result, in: context, at: now, into: &out)
      startNextCall(in: context, at: now, into: &out)
    }
    if event == .due, let until = pausesUntil, until <= now {
      pausesUntil = nil
      startNextCall(in: context, at: now, into: &out)
    }
  }

  private func makeTemplateContext(in context: ProgramEnvironment, at now: Instant) -> TemplateContext {
    TemplateContext(place: context, now: now, number: number, results: results)
  }

  /// Starts the service call for the worker's current phase, unless a call is already in flight or the worker is
  /// pausing.
  private mutating func startNextCall(
    in context: ProgramEnvironment, at now: Instant, into out: inout Outbox<NetAction>
  ) {
    if call != nil || pausesUntil != nil { return }
    if case .check(let index) = stage, index == worker.checks.count { stage = .job }
    let next: ServiceCall
    switch stage {
    case .check(let index): next = worker.checks[index].call
    case .job: next = worker.job
    case .work(let index): next = worker.jobCalls[index]
    }
    call = caller.startCall(next, templateContext: makeTemplateContext(in: context, at: now), into: &out)
    // An invalid call may become valid later, when a name or a variable has a value.
    if call == nil { pausesUntil = now + worker.pause }
  }

  private mutating func handleCallResult(
    _ result: [UInt8]?, in context: ProgramEnvironment, at now: Instant, into out: inout Outbox<NetAction>
  ) {
    if result == nil { pausesUntil = now + worker.pause }
    switch stage {
    case .check(let index):
      let check = worker.checks[index]
      let line = makeTemplateContext(in: context, at: now).render(result == nil ? check.failure : check.success)
      out.post(.write(result == nil ? .error : .output, line + [10]))
      if result != nil { stage = .check(index + 1) }
    case .job:
      guard let result, !result.isEmpty else {
        pausesUntil = now + worker.pause
        return
      }
      number += 1
      results = [NamedBytes(name: worker.job.name, bytes: result)]
      if let line = worker.line {
        out.post(.write(.output, makeTemplateContext(in: context, at: now).render(line) + [10]))
      }
      if !worker.jobCalls.isEmpty { stage = .work(0) }
    case .work(let index):
      guard let result else { return }
      results.append(NamedBytes(name: worker.jobCalls[index].name, bytes: result))
      stage = index + 1 < worker.jobCalls.count ? .work(index + 1) : .job
    }
  }
}

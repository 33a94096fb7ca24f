import SimBase
import SimSockets

/// Decides whether the needs of a stand-in are met, by asking their hosts on `StandInBehavior.dependencyPort`.
///
/// A check asks all hosts in parallel. It passes once every need has enough answers, and fails once one need cannot get
/// them or the timeout passes. Requests that arrive shortly after a check's start share its result, so that a service
/// that is reached on several paths of the dependency graph asks its own needs once.
///
/// The checker shares a program with other clients, such as a proxy. It tells its events from theirs by its range of
/// socket numbers, and by asking for A records where they look up hosts.
struct DependencyChecker: Sendable {
  static let timeout = Duration.seconds(2)
  /// How long after its start a check also answers for further requests.
  static let sharingWindow = Duration.milliseconds(20)
  private static let socketNumberBase = 1 << 30

  /// The result of a check for one client connection that waited for it.
  struct Verdict {
    var client: SocketNumber
    var isMet: Bool
  }

  private struct NeedProgress: Sendable {
    var missingAnswers: Int
    /// The names of a quorum that are still being resolved.
    var awaitedNames: [String] = []
    /// The members of a quorum that have been found. Several names may have the same address.
    var members: [IPv4Address] = []
    var calls: [Int] = []

    var isMet: Bool { missingAnswers <= 0 }
    var hasFailed: Bool { awaitedNames.isEmpty && calls.count < missingAnswers }
  }

  private struct Check: Sendable {
    let needs: [StandInBehavior.Need]
    let startedAt: Instant
    var progress: [NeedProgress]
    var clients: [SocketNumber] = []
    var isMet: Bool?
  }

  private var caller = ServiceCallClient(lastCallID: DependencyChecker.socketNumberBase, lookupKind: .a)
  /// The checks that are running or may still be shared, oldest first.
  private var checks: [Check] = []

  /// When the oldest running check times out. No call times out before its check does.
  var nextDeadline: Instant? { checks.first { $0.isMet == nil }.map { $0.startedAt + Self.timeout } }

  /// Returns whether an event answers a lookup or concerns a connection of a checker.
  static func owns(_ event: NetworkProgramEvent) -> Bool {
    switch event {
    case .resolved(let lookup, _): lookup.kind == .a
    case .connected(.outgoing(let number)), .failed(.outgoing(let number), _), .received(.outgoing(let number), _),
      .finished(.outgoing(let number)), .reset(.outgoing(let number)):
      number > socketNumberBase
    default: false
    }
  }

  /// Returns whether the needs are met, if that is known at once. Otherwise returns nil, and `step` later returns a
  /// verdict for `client`.
  mutating func check(
    _ needs: [StandInBehavior.Need], for client: SocketNumber, context: TemplateRenderingContext,
    into out: inout Outbox<NetworkProgramAction>
  ) -> Bool? {
    if needs.isEmpty { return true }
    let oldestShared = context.now - Self.sharingWindow
    checks.removeAll { $0.isMet != nil && $0.startedAt < oldestShared }
    let index = checks.lastIndex { $0.startedAt >= oldestShared && $0.needs == needs } ?? checks.count
    if index == checks.count {
      let progress = needs.map { startAsking($0, context: context, into: &out) }
      checks.append(Check(needs: needs, startedAt: context.now, progress: progress))
      _ = finishIfDecided(checkAt: index, at: context.now, into: &out)
    }
    if checks[index].isMet == nil { checks[index].clients.append(client) }
    return checks[index].isMet
  }

  /// Advances the running checks with a timer event or one that `owns` accepts, and returns the verdicts reached.
  mutating func step(
    _ event: NetworkProgramEvent, context: TemplateRenderingContext, into out: inout Outbox<NetworkProgramAction>
  ) -> [Verdict] {
    let results = caller.step(event, at: context.now, into: &out)
    var verdicts: [Verdict] = []
    for index in checks.indices where checks[index].isMet == nil {
      for needIndex in checks[index].progress.indices {
        var progress = checks[index].progress[needIndex]
        for result in results where progress.calls.contains(result.call) {
          progress.calls.removeAll { $0 == result.call }
          if result.result != nil { progress.missingAnswers -= 1 }
        }
        if case .resolved(let lookup, let answer) = event, progress.awaitedNames.contains(lookup.name) {
          progress.awaitedNames.removeAll { $0 == lookup.name }
          if case .addresses(let found) = answer { askMembers(found, for: &progress, context: context, into: &out) }
        }
        checks[index].progress[needIndex] = progress
      }
      verdicts += finishIfDecided(checkAt: index, at: context.now, into: &out)
    }
    return verdicts
  }

  private mutating func startAsking(
    _ need: StandInBehavior.Need, context: TemplateRenderingContext, into out: inout Outbox<NetworkProgramAction>
  ) -> NeedProgress {
    var progress = NeedProgress(missingAnswers: need.quorum ?? 1)
    for host in need.hosts {
      if need.quorum == nil {
        if let call = startCall(to: host, path: "/", context: context, into: &out) { progress.calls.append(call) }
      } else if let address = IPv4Address(host) {
        askMembers([address], for: &progress, context: context, into: &out)
      } else {
        progress.awaitedNames.append(host)
        out.post(.resolve(DNSLookup(host, .a)))
      }
    }
    return progress
  }

  private mutating func askMembers(
    _ addresses: [IPv4Address], for progress: inout NeedProgress, context: TemplateRenderingContext,
    into out: inout Outbox<NetworkProgramAction>
  ) {
    for address in addresses where !progress.members.contains(address) {
      progress.members.append(address)
      if context.programEnvironment.addresses.contains(address) {
        progress.missingAnswers -= 1
      } else if let call = startCall(
        to: address.description, path: StandInBehavior.memberPath, context: context, into: &out)
      {
        progress.calls.append(call)
      }
    }
  }

  private mutating func startCall(
    to host: String, path: String, context: TemplateRenderingContext, into out: inout Outbox<NetworkProgramAction>
  ) -> Int? {
    let url = "http://\(host):\(StandInBehavior.dependencyPort)\(path)"
    var call = OutgoingServiceRequest.httpCall(named: "need", url: PlaceholderTemplate(url))
    call.timeout = Self.timeout
    return caller.startCallReturningID(call, templateContext: context, into: &out)
  }

  /// Ends a check whose result is certain, cancels its remaining calls and returns the verdicts for its clients.
  private mutating func finishIfDecided(
    checkAt index: Int, at now: Instant, into out: inout Outbox<NetworkProgramAction>
  ) -> [Verdict] {
    let check = checks[index]
    let isMet = check.progress.allSatisfy(\.isMet)
    guard isMet || check.progress.contains(where: \.hasFailed) || now >= check.startedAt + Self.timeout else {
      return []
    }
    for call in check.progress.flatMap(\.calls) { caller.cancelCall(call, into: &out) }
    checks[index].isMet = isMet
    return check.clients.map { Verdict(client: $0, isMet: isMet) }
  }
}

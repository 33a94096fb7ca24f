import Raft
import SimBase

/// The network conditions of a storm: which links are cut, and how unreliable the others are.
struct LinkConditions {
  private struct Cut {
    var number: Int
    var from: UInt64
    var to: UInt64
  }

  private var cuts: [Cut] = []
  private var number = 0
  var lossPercent: UInt64 = 0
  var repeatPercent: UInt64 = 0
  /// The maximum random delay of each message, which lets messages be reordered.
  var jitter = Duration.zero
  var workPause: Duration
  /// The maximum interval between two faults.
  let pause: Duration
  var isOver = false

  init(seed: UInt64) {
    var rng = SeededRNG(seed: seed, label: "weather")
    workPause = rng.pick([.milliseconds(300), .seconds(1), .seconds(5)]) ?? .seconds(1)
    pause = rng.pick([.seconds(2), .seconds(5), .seconds(15)]) ?? .seconds(5)
  }

  /// Cuts the links between two sets of members, and returns an ID for healing the cut. The sets are bit masks because
  /// a `Set` has no deterministic order.
  mutating func cut(from: UInt64, to: UInt64) -> Int {
    number += 1
    cuts.append(Cut(number: number, from: from, to: to))
    return number
  }

  mutating func end(_ number: Int) { cuts.removeAll { $0.number == number } }

  func isCut(from: RaftID, to: RaftID) -> Bool {
    cuts.contains { ($0.from >> from.raw) & ($0.to >> to.raw) & 1 == 1 }
  }

  /// Returns a message's delivery delays: none if it is lost, and two if it is duplicated.
  func delays(from: RaftID, to: RaftID, _ rng: inout SeededRNG) -> [Duration] {
    var delays: [Duration] = []
    if lossPercent > 0 && rng.randomBool(numerator: lossPercent, denominator: 100) { return delays }
    // A cut found at the far end is a failed delivery, which the sender notices; loss is silent.
    repeat {
      delays.append(.microseconds(50) + rng.duration(in: .zero..<jitter))
    } while repeatPercent > 0 && delays.count < 3 && rng.randomBool(numerator: repeatPercent, denominator: 100)
    return delays
  }

  mutating func clear() {
    isOver = true
    cuts = []
    (lossPercent, repeatPercent, jitter) = (0, 0, .zero)
    workPause = .seconds(1)
  }
}

extension Storm {
  /// Injects one fault, and schedules the next.
  mutating func injectRandomFault() {
    if conditions.isOver { return }
    queue.plan(.chaos, at: now + rng.duration(in: .milliseconds(100)..<conditions.pause))
    let place = rng.int(in: 0..<seats.count)
    let length = rng.duration(in: .milliseconds(200)..<Duration.seconds(30))
    let everybody = UInt64.max
    let one = UInt64(1) << seats[place].id.raw
    trace.mix(rng.drawn)
    switch rng.nextBelow(24) {
    case 0...4:
      crash(place)
      // A quick restart comes back into the term that it died in.
      let pause =
        rng.randomBool(numerator: 1, denominator: 2) ? rng.duration(in: .milliseconds(1)..<Duration.seconds(2)) : length
      queue.plan(.restart(place), at: now + pause)
    case 5:
      for place in seats.indices {
        crash(place)
        queue.plan(.restart(place), at: now + rng.duration(in: .zero..<Duration.seconds(10)))
      }
    case 6, 7:
      let side = rng.next()
      for (from, to) in [(side, ~side), (~side, side)] {
        queue.plan(.calm(conditions.cut(from: from, to: to)), at: now + length)
      }
    case 8: queue.plan(.calm(conditions.cut(from: one, to: everybody)), at: now + length)
    case 9: queue.plan(.calm(conditions.cut(from: everybody, to: one)), at: now + length)
    case 10: conditions.lossPercent = rng.pick([0, 0, 2, 20, 50]) ?? 0
    case 11: conditions.repeatPercent = rng.pick([0, 5, 30]) ?? 0
    case 12: conditions.jitter = rng.pick([.zero, .milliseconds(10), .seconds(1), .seconds(5)]) ?? .zero
    case 13: seats[place].diskDelay = rng.pick([.microseconds(20), .milliseconds(5), .milliseconds(800)]) ?? .zero
    case 14: seats[place].frozenUntil = now + length
    case 15, 16: if seats[place].node != nil { step(place, .campaign) }
    case 17: transfer()
    case 18, 19, 20: addMember()
    default: removeMember()
    }
  }

  private mutating func transfer() {
    guard let leader = anyLeader(), let target = rng.pick(seats[leader].node?.voters ?? []) else { return }
    counts.transfers += 1
    // Half of the wishes reach a member that has to pass them on.
    let asked = rng.randomBool(numerator: 1, denominator: 2) ? leader : rng.int(in: 0..<seats.count)
    if seats[asked].node != nil { step(asked, .transferLeadership(to: target)) }
  }

  private mutating func addMember() {
    guard let leader = anyLeader(), let voters = seats[leader].node?.voters, voters.count < 7, seats.count < 16
    else { return }
    let id = RaftID(UInt64(seats.count) + 1)
    step(leader, .proposeChange(RaftMembershipChange(.add, id), Shared(Op(id.raw)), size: 20))
  }

  /// Removes a member as the role manager would, unless that would lose the quorum.
  ///
  /// Of two members the leader never removes itself: it would stop before the other knows, who would then wait for it.
  private mutating func removeMember() {
    guard let leader = anyLeader(), let node = seats[leader].node, let target = rng.pick(node.voters) else { return }
    let reachable = node.voters.filter { id in
      place(of: id).map { seats[$0].node != nil } == true && !conditions.isCut(from: node.id, to: id)
    }
    if !node.canRemove(target, reachable: reachable) || (target == node.id && node.voters.count < 3) { return }
    if case .appended = step(leader, .proposeChange(RaftMembershipChange(.remove, target), nil, size: 10)) {
      counts.membershipChanges += 1
    }
  }
}

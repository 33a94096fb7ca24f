import EngineTypes
import SimBase
import Testing

@testable import LabServer
@testable import OSSupport

@Suite struct PaceTests {
  let clock = HandClock()

  @Test("at speed 10, a second of wall time makes ten virtual seconds due")
  func speed() {
    let pace = VirtualClockPacer(speed: 10, at: .zero, clock.wall)
    clock.pass(.seconds(1))
    #expect(pace.virtualTimeForCurrentWallClock(clock: clock.wall) == .zero + .seconds(10))
  }

  @Test("the wall time of an instant is when that instant becomes due", arguments: [0.5, 1, 7, 100_000])
  func wallTime(speed: Double) throws {
    let pace = VirtualClockPacer(speed: speed, at: .zero, clock.wall)
    let instant = Instant.zero + .seconds(90)
    let wait = try #require(pace.monotonicDeadline(for: instant)) - clock.wall.monotonic()
    clock.pass(.nanoseconds(wait - 1_000))
    #expect(pace.virtualTimeForCurrentWallClock(clock: clock.wall) < instant)
    clock.pass(.nanoseconds(1_000))
    #expect(pace.virtualTimeForCurrentWallClock(clock: clock.wall) >= instant)
  }

  @Test("a world that lags a little catches up, and one that lags far behind drops the backlog")
  func lag() {
    var pace = VirtualClockPacer(speed: 1, at: .zero, clock.wall)
    clock.pass(.milliseconds(200))
    pace.recordSimulatedTime(reached: .zero, clock: clock.wall)
    #expect(pace.slipped == 0)
    #expect(pace.virtualTimeForCurrentWallClock(clock: clock.wall) == .zero + .milliseconds(200))
    clock.pass(.milliseconds(800))
    pace.recordSimulatedTime(reached: .zero, clock: clock.wall)
    #expect(pace.slipped == 1_000_000_000)
    #expect(pace.virtualTimeForCurrentWallClock(clock: clock.wall) == .zero)
  }

  @Test("nothing is due while the clock is paused, and the paused time is not caught up afterwards")
  func pause() {
    var pace = VirtualClockPacer(speed: 1, at: .zero, clock.wall)
    clock.pass(.seconds(2))
    pace.pause(at: .zero + .seconds(2), clock: clock.wall)
    clock.pass(.seconds(50))
    #expect(pace.virtualTimeForCurrentWallClock(clock: clock.wall) == .zero + .seconds(2))
    #expect(pace.monotonicDeadline(for: .zero + .seconds(3)) == nil)
    pace.resume(at: .zero + .seconds(2), clock: clock.wall)
    clock.pass(.seconds(1))
    #expect(pace.virtualTimeForCurrentWallClock(clock: clock.wall) == .zero + .seconds(3))
  }

  @Test("at speed 1 an object's timestamp never changes, so two inspects agree")
  func steadyEpoch() {
    var pace = VirtualClockPacer(speed: 1, at: .zero, clock.wall)
    let first = pace.currentEpoch(at: .zero, clock: clock.wall)
    clock.pass(.seconds(3_600))
    #expect(pace.currentEpoch(at: .zero + .seconds(3_599), clock: clock.wall) == first)
  }

  @Test("after a jump of three days, existing objects are three days old by the host's clock")
  func ages() {
    var pace = VirtualClockPacer(speed: 1, at: .zero, clock.wall)
    let jumped = Instant.zero + .hours(72)
    pace.anchorVirtualTimeToWallClock(at: jumped, clock: clock.wall)
    let made = pace.currentEpoch(at: jumped, clock: clock.wall).date(at: .zero)
    #expect(clock.date - made == .hours(72))
  }

  @Test("a lab does not age while the host sleeps")
  func laptopSleep() {
    var pace = VirtualClockPacer(speed: 1, at: .zero, clock.wall)
    clock.pass(.seconds(10))
    let ten = Instant.zero + .seconds(10)
    clock.sleep(.hours(8))
    #expect(pace.virtualTimeForCurrentWallClock(clock: clock.wall) == ten)
    #expect(clock.date - pace.currentEpoch(at: ten, clock: clock.wall).date(at: .zero) == .seconds(10))
  }

  @Test("at speeds other than 1, ages always follow virtual time")
  func agesAtSpeed() {
    var pace = VirtualClockPacer(speed: 60, at: .zero, clock.wall)
    for minute in 1...3 {
      clock.pass(.seconds(1))
      let now = Instant.zero + .minutes(Int64(minute))
      #expect(clock.date - pace.currentEpoch(at: now, clock: clock.wall).date(at: .zero) == .minutes(Int64(minute)))
    }
  }
}

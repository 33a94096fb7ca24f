import SimBase

extension Engine {
  /// The sequence number that the next event will get. Sequence numbers stay the same when old events are dropped. At
  /// least the last 256 events are kept.
  public var eventEnd: Int { memory.events.endNumber }

  /// Returns the retained events starting at sequence number `number`.
  public func events(fromSequenceNumber number: Int) -> [EngineEvent] {
    memory.events.elements(fromSequenceNumber: number)
  }

  /// Returns the sequence number of the first retained event at or after `instant`.
  public func firstEventNumber(since instant: Instant) -> Int {
    for number in memory.events.dropped..<memory.events.endNumber {
      if let event = memory.events[number: number], event.instant >= instant { return number }
    }
    return memory.events.endNumber
  }

  /// Appends an event to the log that `docker events` reads. The node's swarm components also record their events here.
  public mutating func recordEvent(_ event: EngineEvent, into out: inout Outbox<EngineClientNotification>) {
    replaySkippedHealthChecks(upTo: event.instant)
    memory.events.append(event)
    memory.events.dropOldest(keepingAtLeast: 256)
    if memory.eventFollowers > 0 { out.post(.eventsAdded) }
  }

  /// Emits a container event for an operation that changes no state, such as `top` or `export`.
  ///
  /// Source: measured, a real 28.5.2 engine.
  public mutating func emitEvent(
    _ action: String, of id: ContainerID, attributes: [(String, String)] = [], at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    guard let number = disk.numbers[id] else { return }
    let container = disk.containers[existing: number]
    recordEvent(EngineEvent(action, container: container, attributes: attributes, at: now), into: &out)
  }

  /// Registers an event subscriber, so that `.eventsAdded` is posted for new events.
  public mutating func addEventSubscriber() {
    memory.eventFollowers += 1
    for number in memory.running.keys { rescheduleHealthCheck(of: number) }
  }
  /// Unregisters an event subscriber.
  public mutating func removeEventSubscriber() { memory.eventFollowers = max(0, memory.eventFollowers - 1) }
}

import EngineTypes
import HTTP
import LabStore
import NIOCore
import SimBase
import Timeline

/// Streams a lab's changes to dashboard viewers as server-sent events (docs/internals/feed.md).
///
/// The first viewer starts timeline recording and the last one stops it, so an unwatched lab has no overhead.
final class DashboardEventStream {
  private unowned let server: any DashboardServerDelegate
  private var viewers: [HTTPConnection] = []
  /// The viewers that also get timers and messages, which are recorded only while there is such a viewer.
  private var protocolViewers: [HTTPConnection] = []
  private var timer: Scheduled<Void>?
  /// Whether viewers get only the machines' names, because a challenge is open.
  private var isWithholding: Bool = false
  private var lastSentClock = JSON.null
  private var lastClockSendTime: NIODeadline = .now()

  /// The interval between keep-alive events. Reverse proxies close connections that are silent for a minute.
  static let keepAliveInterval: TimeAmount = .seconds(25)
  private static let updateInterval = TimeAmount.milliseconds(100)
  /// The maximum number of frames in one update. `clock advance` produces frames faster than a browser handles them.
  private static let framesPerUpdate = 100
  private static let protocolRecordsPerUpdate: Int = 4_000

  init(_ server: any DashboardServerDelegate) { self.server = server }

  var viewerCount: Int { viewers.count }

  /// Adds a viewer, sends it a snapshot of the lab's current state, and streams changes from then on.
  func addViewer(_ viewer: HTTPConnection, includingProtocol: Bool = false) {
    server.processPendingWork()
    sendUpdates()
    let lab: JSON = ["name": .string(server.plan.name), "seed": .string(String(server.plan.seed))]
    viewers.append(viewer)
    var head = EngineResponse.secureResponseHead(contentType: "text/event-stream")
    head.headers.append(HTTPHeader("X-Accel-Buffering", "no"))  // nginx would hold events back.
    viewer.beginStreaming(head)
    viewer.sendChunk(
      Array("retry: 1000\n\n".utf8) + encodeServerSentEvent(named: "lab", data: lab)
        + encodeServerSentEvent(named: "scene", data: scene)
        + encodeServerSentEvent(named: "clock", data: clock)
    )
    if includingProtocol {
      protocolViewers.append(viewer)
      // A new recorder reports the current timers even if the clock is paused.
      server.world.setRecordsProtocol(false)
      server.world.setRecordsProtocol(true)
    }
    if timer == nil { sendUpdatesAndScheduleNext() }
  }

  /// Sends all viewers a snapshot of the lab's current state, replacing the history that they have received.
  func resendSnapshot() {
    if viewers.isEmpty { return }
    let news =
      encodeServerSentEvent(named: "scene", data: scene)
      + encodeServerSentEvent(named: "clock", data: clock)
    server.world.setRecordsProtocol(!protocolViewers.isEmpty)
    for viewer in viewers { viewer.sendChunk(news) }
  }

  /// Removes a disconnected viewer.
  func removeViewer(_ viewer: HTTPConnection) {
    viewers.removeAll { $0 === viewer }
    protocolViewers.removeAll { $0 === viewer }
    if protocolViewers.isEmpty { server.world.setRecordsProtocol(false) }
    guard viewers.isEmpty else { return }
    timer.take()?.cancel()
    server.world.stopRecordingTimeline()
  }

  private func sendUpdatesAndScheduleNext() {
    // An idle lab's clock moves only at its events, which is too seldom for an animation.
    if !protocolViewers.isEmpty { server.processPendingWork() }
    let began = NIODeadline.now()
    sendUpdates()
    if viewers.isEmpty { return }
    // The feed uses at most a tenth of the server's time, so a large lab sends fewer frames.
    let pause = max(DashboardEventStream.updateInterval, (NIODeadline.now() - began) * 9)
    timer = server.loop.assumeIsolated().scheduleTask(in: pause) { [unowned self] in sendUpdatesAndScheduleNext() }
  }

  private var scene: JSON {
    let frame = server.world.fullTimelineFrame()
    return isWithholding ? frame.withheldJSON : frame.json
  }

  private func sendUpdates() {
    if isWithholding != server.isWithholding {
      isWithholding.toggle()
      server.world.stopRecordingTimeline()
      resendSnapshot()
    }
    for segment in server.world.takeProtocolSegments(limit: Self.protocolRecordsPerUpdate) where !isWithholding {
      let event: [UInt8] = encodeServerSentEvent(named: "protocol", data: segment.json)
      for viewer in protocolViewers { viewer.sendChunk(event) }
    }
    let frames = server.world.takeAllFrames().mergingFrames(toAtMost: DashboardEventStream.framesPerUpdate)
    var news = isWithholding ? [] : frames.flatMap { encodeServerSentEvent(named: "frame", data: $0.json) }
    if clock != lastSentClock || .now() - lastClockSendTime > Self.keepAliveInterval {
      lastSentClock = clock
      lastClockSendTime = .now()
      news += encodeServerSentEvent(named: "clock", data: lastSentClock)
    }
    for viewer in viewers { viewer.sendChunk(news) }
  }

  private var clock: JSON {
    ["at": .of(server.world.now()), "speed": .double(server.speed), "paused": .bool(server.isPaused)]
  }

  private func encodeServerSentEvent(named name: String, data: JSON) -> [UInt8] {
    Array("event: \(name)\ndata: \(data.text)\n\n".utf8)
  }
}

import EngineTypes
import SimBase
import Workloads

/// Frames a container's output for clients: raw if it has a terminal, otherwise multiplexed with a stream header.
struct ContainerOutputFrameEncoder: Sendable {
  /// Whether output is sent without frames, as for a terminal.
  let isRaw: Bool

  /// Returns the stream's `Content-Type`. Multiplexed streams have their own media type since API 1.42.
  func contentType(for version: APIVersion) -> HTTPHeader {
    let hasFrames = !isRaw && version >= APIVersion("1.42")
    return HTTPHeader(
      "Content-Type", hasFrames ? ContainerOutputFrameEncoder.multiplexed : ContainerOutputFrameEncoder.raw)
  }

  /// The media type of a stream without frames.
  static let raw = "application/vnd.docker.raw-stream"
  private static let multiplexed = "application/vnd.docker.multiplexed-stream"

  /// Wraps output in one frame. The number of timestamps in `content` is needed to compute the frame's length.
  func encodeFrame(_ content: DatePlaceholderBuffer, stream: OutputStream, timestampCount dates: Int = 0)
    -> DatePlaceholderBuffer
  {
    isRaw ? content : MultiplexedStreamEncoder.encodeFrame(content, stream: stream.rawValue, timestampCount: dates)
  }

  /// Wraps output in one frame.
  func encodeFrame(_ bytes: [UInt8], stream: OutputStream) -> DatePlaceholderBuffer {
    encodeFrame(DatePlaceholderBuffer(bytes), stream: stream)
  }

  /// Returns the HTTP status and headers for a hijacked connection. The status is 101 if the client asked for an
  /// upgrade, and 200 otherwise.
  func hijackedStatusAndHeaders(isUpgradeRequested upgrades: Bool, for version: APIVersion) -> (
    status: Int, headers: [HTTPHeader]
  ) {
    if !upgrades { return (200, [HTTPHeader("Content-Type", ContainerOutputFrameEncoder.raw)]) }
    return (101, [contentType(for: version), HTTPHeader("Connection", "Upgrade"), HTTPHeader("Upgrade", "tcp")])
  }
}

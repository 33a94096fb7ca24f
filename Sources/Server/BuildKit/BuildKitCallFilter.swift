/// Inspects a client's traffic to a real BuildKit, and blocks the call that would prune that engine's cache.
public final class BuildKitCallFilter {
  /// The filter's decision to forward or reject the bytes that a client has sent.
  public enum FilterDecision: Equatable, Sendable {
    /// Forward the client's bytes to BuildKit. `building` lists the names of any images that the client is asking to
    /// build.
    case pass(building: [String])
    /// Answer with these bytes, and close the connection.
    case refuse([UInt8])
  }

  private var names: [String] = []
  private var lastFrame: [UInt8] = []
  private var refusal: [UInt8]?

  // Traffic that cannot be parsed is not forwarded.
  private lazy var link: GRPCConnection = GRPCConnection(
    write: { [unowned self] in lastFrame = $0 }, hangUp: { [unowned self] in refusal = refusal ?? [] },
    serve: { [unowned self] in inspectCall($0) })

  /// Creates a filter for a new connection. It is not thread-safe.
  public init() {}

  /// Inspects the client's next bytes and decides whether to forward them.
  public func inspectClientBytes(_ bytes: [UInt8]) -> FilterDecision {
    names = []
    link.receive(bytes)
    return refusal.map(FilterDecision.refuse) ?? .pass(building: names)
  }

  private func inspectCall(_ call: GRPCCall) {
    if call.method.hasSuffix("Control/Solve") {
      call.onMessage(PBSolveRequest.self) { [unowned self] in names += (try? BuildRequest.imageNames(in: $0)) ?? [] }
    } else if call.method.hasSuffix("Control/Prune") {
      let headers = lastFrame
      call.finishWithStatus(
        GRPCError("this build cache is the real engine's, and a lab does not prune it: do that outside the lab"))
      refusal = headers + lastFrame
    }
  }
}

import SimBase

/// Converts the dates in a request to seconds of virtual time, so that the journal holds no wall-clock dates.
///
/// In a query, `since` and `until` are Unix seconds such as `1795231401.25`. In `filters` they may also be RFC 3339
/// dates or durations such as `24h`. A duration is relative to the engine's clock, so it is left unchanged.
///
/// Source: moby/moby `api/types/time/timestamp.go` (`GetTimestamp`, `ParseTimestamps`).
public enum RequestDateRewriter {
  /// Returns the request with its absolute dates converted to seconds of virtual time.
  public static func convertingDatesToVirtualTime(in request: EngineRequest, epoch: VirtualTimeEpoch) -> EngineRequest {
    guard let mark = request.target.firstIndex(of: "?") else { return request }
    let query = request.target[request.target.index(after: mark)...]
    if !query.includes("since") && !query.includes("until") { return request }
    var request = request
    // An interval that ends before it begins is refused with the numbers that the client sent.
    let sent = query.split(separator: "&", omittingEmptySubsequences: false)
    let ends = ["since=", "until="].map { name in
      sent.first { $0.hasPrefix(name) }.flatMap { parseUnixSeconds(String($0.dropFirst(name.count))) }
    }
    if let since = ends[0], let until = ends[1], until.unixNanoseconds < since.unixNanoseconds { return request }
    // A `since` before the world began is its beginning, unless the `until` is earlier still.
    let earliest = min(.zero, ends[1].map(epoch.instant) ?? .zero)
    let parts = sent.map { rewrite(queryParameter: $0, epoch: epoch, notBefore: earliest) }
    request.target = request.target[...mark] + parts.joined(separator: "&")
    return request
  }

  private static func rewrite(queryParameter part: Substring, epoch: VirtualTimeEpoch, notBefore earliest: Instant)
    -> String
  {
    guard let equals = part.firstIndex(of: "=") else { return String(part) }
    let name = part[..<equals]
    let value = part[part.index(after: equals)...]
    switch name {
    case "since", "until":
      let moved = parseUnixSeconds(String(value)).map { max(epoch.instant(at: $0), earliest) }
      return "\(name)=\(moved.map(formatSeconds) ?? String(value))"
    case "filters":
      return "\(name)=\(convertingFilterDates(String(value), epoch: epoch) ?? String(value))"
    default: return String(part)
    }
  }

  /// Converts the `until` dates in a `filters` query value to virtual time; nil if the value has no such date.
  private static func convertingFilterDates(_ value: String, epoch: VirtualTimeEpoch) -> String? {
    guard let document = try? JSON.parse(PercentEncoding.decode(value.utf8, plusIsSpace: true)),
      case .object(var fields) = document
    else { return nil }
    var changed = false
    for index in fields.indices where fields[index].key == "until" {
      switch fields[index].value {
      case .array(let values):
        fields[index].value = .array(
          values.map { value in
            guard let text = value.string, let moved = virtualSecondsText(of: text, epoch: epoch) else { return value }
            changed = true
            return .string(moved)
          })
      case .object(let values):
        fields[index].value = .object(
          values.map { field in
            guard let moved = virtualSecondsText(of: field.key, epoch: epoch) else { return field }
            changed = true
            return JSON.Field(moved, field.value)
          })
      default: break
      }
    }
    return changed ? PercentEncoding.encode(JSON.object(fields).text) : nil
  }

  /// Converts a filter's absolute date to seconds of virtual time; nil for a duration or an invalid date.
  private static func virtualSecondsText(of value: String, epoch: VirtualTimeEpoch) -> String? {
    (Timestamp(rfc3339: value) ?? parseUnixSeconds(value)).map { formatSeconds(epoch.instant(at: $0)) }
  }

  /// Parses Unix seconds such as `1795231401.25`; nil for zero, which means "no limit", and for invalid input.
  private static func parseUnixSeconds(_ text: String) -> Timestamp? {
    let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
    guard let whole = parts.first.flatMap({ Int64($0) }), whole != 0, whole.magnitude < 9_000_000_000 else {
      return nil
    }
    let decimals = parts.count > 1 ? String(parts[1].prefix(9)) : ""
    guard let fraction = Int64(decimals + String(repeating: "0", count: 9 - decimals.count)), fraction >= 0 else {
      return nil
    }
    return Timestamp(unixNanoseconds: whole * 1_000_000_000 + fraction)
  }

  /// Formats an instant as seconds with nine decimals.
  private static func formatSeconds(_ instant: Instant) -> String {
    instant < .zero ? "-\(Instant(nanoseconds: -instant.nanoseconds))" : instant.description
  }
}

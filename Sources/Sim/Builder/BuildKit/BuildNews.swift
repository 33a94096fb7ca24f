import EngineTypes

/// Why a build in BuildKit's manner has failed.
public struct SolveFault: Error, Hashable, Sendable {
  /// The sentence about it.
  public var sentence: String
  /// The lines of the Dockerfile that are to blame.
  public var lines: [Int]

  /// A fault.
  public init(_ sentence: String, lines: [Int] = []) { (self.sentence, self.lines) = (sentence, lines) }
}

/// What is told of a ``BuildOrder`` while it is carried out: a line of JSON each. One step is under way at a time.
public enum BuildNews: Hashable, Sendable {
  /// A step begins: `[2/3] RUN make`.
  case step(String)
  /// It has printed something.
  case output(String)
  /// A part of it has come so far, in bytes; a total of zero is unknown.
  case progress(String, current: Int = 0, total: Int = 0, isDone: Bool = true)
  /// It is done.
  case done(isCached: Bool = false)
  /// The end: the image's ID.
  case built(String)
  /// The end, also of the step under way.
  case failed(SolveFault)
  /// The end: an image has `ONBUILD` instructions, so the order is to come again with all of its context.
  case needsWholeContext

  /// As it is sent.
  public var json: JSON {
    switch self {
    case .step(let name): ["step", .string(name)]
    case .output(let text): ["output", .string(text)]
    case .progress(let name, let current, let total, let isDone):
      ["progress", .string(name), .int(Int64(current)), .int(Int64(total)), .bool(isDone)]
    case .done(let isCached): ["done", .bool(isCached)]
    case .built(let id): ["built", .string(id)]
    case .failed(let fault): ["failed", .string(fault.sentence), .array(fault.lines.map { .int(Int64($0)) })]
    case .needsWholeContext: ["needsWholeContext"]
    }
  }

  /// As it is received; nil for anything else.
  public init?(_ json: JSON) {
    func number(_ json: JSON) -> Int { Int(json.int ?? 0) }
    let text = json[1].string ?? ""
    switch json[0].string {
    case "step": self = .step(text)
    case "output": self = .output(text)
    case "progress": self = .progress(text, current: number(json[2]), total: number(json[3]), isDone: json[4] == true)
    case "done": self = .done(isCached: json[1] == true)
    case "built": self = .built(text)
    case "failed": self = .failed(SolveFault(text, lines: (json[2].array ?? []).map(number)))
    case "needsWholeContext": self = .needsWholeContext
    default: return nil
    }
  }
}

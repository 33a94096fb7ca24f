import EngineTypes
import SimBase

/// Calls to an engine as `docker` makes them, for command lines of other rooms: versions, JSON, errors in its words.
package struct EngineCalls {
  /// What a call asks beside its path.
  package typealias Questions = KeyValuePairs<String, String>

  private let engine: DaemonClient

  /// Says hello to the engine at an address; nil is the host's default one. Whether it is there, the first call tells.
  package init(address: String?, host: any CLIHost) {
    engine = DaemonClient(address: address, host: host) { () throws(EngineUnreachable) in try host.client(for: address)
    }
  }

  /// The date by the engine's clock.
  package var now: Timestamp { engine.now }

  /// Waits.
  package func sleep(_ span: Duration) { engine.sleep(span) }

  /// Asks for a document.
  package func get(_ path: String, _ questions: Questions = [:]) throws(Failure) -> JSON {
    try engine.get(path, query(questions))
  }

  /// Sends a document and reads the answer's, `.null` where it has none.
  @discardableResult
  package func post(_ path: String, _ questions: Questions = [:], body: JSON? = nil) throws(Failure) -> JSON {
    try engine.post(path, query(questions), body: body)
  }

  /// Removes an object.
  package func delete(_ path: String, _ questions: Questions = [:]) throws(Failure) {
    try engine.delete(path, query(questions))
  }

  /// The answer to `HEAD`; nil where there is no such thing.
  package func head(_ path: String, _ questions: Questions) throws(Failure) -> EngineResponse? {
    do throws(Failure) {
      return try engine.send("HEAD", path, query(questions))
    } catch {
      if error.isNotFound { return nil }
      throw error
    }
  }

  /// Puts bytes at a path.
  package func put(_ path: String, _ questions: Questions, bytes: [UInt8]) throws(Failure) {
    try engine.send("PUT", path, query(questions), bytes: bytes)
  }

  /// Opens an answer that streams.
  package func open(_ path: String, _ questions: Questions) throws(Failure) -> any EngineStream {
    try engine.open("GET", path, query(questions))
  }

  /// The whole body of an answer that streams.
  package func download(_ path: String, _ questions: Questions) throws(Failure) -> [UInt8] {
    drained(try open(path, questions))
  }

  /// Pulls an image without a word; throws what went wrong on the way.
  package func pull(_ image: String, tag: String) throws(Failure) {
    let progress = drained(try engine.open("POST", "/images/create", ["fromImage": image, "tag": tag]))
    for line in progress.split(separator: UInt8(ascii: "\n")) {
      if let trouble = (try? JSON.parse(Array(line)))?["error"].string { throw Failure(trouble) }
    }
  }

  /// A connection on which both sides speak.
  package func hijack(_ path: String, body: JSON) throws(Failure) -> any EngineStream {
    let headers = [HTTPHeader("Connection", "Upgrade"), HTTPHeader("Upgrade", "tcp")]
    return try engine.open("POST", path, body: body, headers: headers)
  }

  private func drained(_ stream: any EngineStream) -> [UInt8] {
    defer { stream.close() }
    var bytes: [UInt8] = []
    while let more = stream.read() { bytes += more }
    return bytes
  }

  private func query(_ questions: Questions) -> Query {
    var query = Query()
    for (key, value) in questions { query[key] = value }
    return query
  }
}

import SimBase
import SimSockets

extension RedisServer {
  /// Parses bytes from a client and runs the commands that are now complete.
  mutating func hear(
    _ bytes: [UInt8], _ socket: SocketNumber, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>
  ) {
    guard clients.contains(socket) else { return }
    var piece = bytes
    while clients.contains(socket) {
      do {
        let commands = try clients[existing: socket].reader.take(piece)
        if commands.isEmpty { return }
        clients[existing: socket].line += commands
      } catch {
        out.post(.send(socket, RedisReply.error(error.sentence).bytes))
        out.post(.close(socket))
        clients[socket] = nil
        return
      }
      piece = []
      proceed(socket, in: place, at: now, into: &out)
    }
  }

  /// Runs a client's queued commands until one blocks, and sends all their replies in one write.
  mutating func proceed(_ socket: SocketNumber, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {
    guard clients.contains(socket), !clients[existing: socket].line.isEmpty else { return }
    let line = clients[existing: socket].line
    clients[existing: socket].line = []
    var answers: [UInt8] = []
    for (index, command) in line.enumerated() {
      guard case .array(let parts) = command, !parts.isEmpty else { continue }
      if waiters.contains(where: { $0.socket == socket }) {
        clients[existing: socket].line = Array(line[index...])
        break
      }
      let words = parts.compactMap(\.text)
      let name = String(decoding: words[0], as: UTF8.self).lowercased()
      commands += 1
      if name == "quit" {
        out.post(.send(socket, answers + RedisReply.ok.bytes))
        out.post(.close(socket))
        clients[socket] = nil
        return
      }
      for reply in answer(name, words, socket, in: place, at: now, into: &out) { reply.write(to: &answers) }
    }
    if !answers.isEmpty { out.post(.send(socket, answers)) }
    feedWaiters(in: place, at: now, into: &out)
  }

  private mutating func answer(
    _ name: String, _ words: [[UInt8]], _ socket: SocketNumber, in place: NetPlace, at now: Instant,
    into out: inout Outbox<NetOrder>
  ) -> [RedisReply] {
    do throws(RedisFault) {
      if place.redisSetting("requirepass") != nil, !clients[existing: socket].isKnown, name != "auth" {
        throw RedisFault("NOAUTH Authentication required.")
      }
      guard let command = RedisCommand.all[name] else { throw RedisServer.unknown(words) }
      if !command.takes(words.count) { throw RedisFault("ERR wrong number of arguments for '\(name)' command") }
      if clients[existing: socket].bundle != nil, !["multi", "exec", "discard", "watch"].contains(name) {
        clients[existing: socket].bundle?.append(words)
        return [.status("QUEUED")]
      }
      if let replies = try talk(name, words, socket, in: place, at: now, into: &out) { return replies }
      return [try run(name, words, socket, at: now)]
    } catch {
      if clients[existing: socket].bundle != nil { clients[existing: socket].isBundleBroken = true }
      return [.error(error.sentence)]
    }
  }

  /// Returns the error for an unknown subcommand of a command such as `CONFIG`.
  func unknownSubcommand(_ name: String, _ words: [[UInt8]]) -> RedisFault {
    let word = words.count > 1 ? String(decoding: words[1], as: UTF8.self) : ""
    return RedisFault("ERR unknown subcommand '\(word)'. Try \(name.uppercased()) HELP.")
  }

  mutating func run(_ name: String, _ words: [[UInt8]], _ socket: SocketNumber, at now: Instant) throws(RedisFault)
    -> RedisReply
  {
    if RedisCommand.all[name]?.brings == true {
      try store.makeRoom(for: words.reduce(0) { $0 + $1.count }, at: now)
    }
    let request = RedisRequest(name: name, words: words, database: clients[existing: socket].database, now: now)
    guard let reply = try store.run(request) else { throw RedisServer.unknown(words) }
    return reply
  }

  /// Source: redis `src/server.c` (`processCommand`).
  private static func unknown(_ words: [[UInt8]]) -> RedisFault {
    let texts = words.map { String(decoding: $0.prefix(128), as: UTF8.self) }
    let rest = texts.dropFirst().map { "'\($0)' " }.joined()
    return RedisFault("ERR unknown command '\(texts[0])', with args beginning with: \(rest)")
  }

  // MARK: Blocking pops

  /// Runs `BLPOP` or `BRPOP`. Returns the reply, or nil if the client now blocks.
  mutating func popOrWait(
    _ request: RedisRequest, _ socket: SocketNumber, mayWait: Bool
  ) throws(RedisFault) -> RedisReply? {
    guard let last = request.words.last, let seconds = try? RedisRequest.float(last), seconds.isFinite, seconds < 1e9
    else {
      throw RedisFault("ERR timeout is not a float or out of range")
    }
    if seconds < 0 { throw RedisFault("ERR timeout is negative") }
    let keys = request.words.indices.dropFirst().dropLast().map { request.key($0) }
    let isLeft = request.name == "blpop"
    for key in keys {
      if let value = try store.pop(key, left: isLeft, at: request.now) { return .list([key.bytes, value]) }
    }
    if !mayWait { return .nullArray }
    let deadline = seconds == 0 ? nil : request.now + .nanoseconds(Int64(seconds * 1e9))
    waiters.append(Waiter(socket: socket, keys: keys, isLeft: isLeft, deadline: deadline))
    return nil
  }

  /// Delivers new list entries to blocked clients, in the order in which they blocked.
  private mutating func feedWaiters(in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {
    var index = 0
    while index < waiters.count {
      let waiter = waiters[index]
      let full = waiter.keys.first { key in store.entries[key].map { $0.value.kind == "list" } ?? false }
      guard let key = full, let value = (try? store.pop(key, left: waiter.isLeft, at: now)) ?? nil else {
        index += 1
        continue
      }
      waiters.remove(at: index)
      out.post(.send(waiter.socket, RedisReply.list([key.bytes, value]).bytes))
      // The client's queued commands may push entries for others; `runQueuedCommands` then searches again.
      proceed(waiter.socket, in: place, at: now, into: &out)
    }
  }
}

import SimBase
import SimSockets

extension RedisServer {
  /// Runs a connection or server command. Returns nil for any other command.
  mutating func runServerCommand(
    _ name: String, _ words: [[UInt8]], _ socket: SocketNumber, in context: ProgramEnvironment, at now: Instant,
    into out: inout Outbox<NetAction>
  ) throws(RedisError) -> [RedisReply]? {
    let client = clients[existing: socket]
    if !client.channels.isEmpty || !client.patterns.isEmpty {
      let allowed = ["subscribe", "unsubscribe", "psubscribe", "punsubscribe", "ping", "reset"]
      if !allowed.contains(name) {
        throw RedisError(
          "ERR Can't execute '\(name)': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"
        )
      }
    }
    let request = RedisRequest(name: name, words: words, database: client.database, now: now)
    switch name {
    case "ping": return [words.count > 1 ? .bulk(words[1]) : .status("PONG")]
    case "echo": return [.bulk(words[1])]
    case "select":
      guard let number = RedisProtocolParser.parseInteger(words[1]) else { throw .notInteger }
      guard (0..<16).contains(number) else { throw RedisError("ERR DB index is out of range") }
      clients[existing: socket].database = UInt8(number)
    case "auth": try authenticate(words, socket, in: context)
    case "reset":
      clients[socket] = Client(remote: client.remote)
      return [.status("RESET")]
    case "blpop", "brpop": return try popOrWait(request, socket, mayWait: true).map { [$0] } ?? []
    case "subscribe", "psubscribe": return subscribe(words, socket, isPattern: name == "psubscribe")
    case "unsubscribe", "punsubscribe": return unsubscribe(words, socket, isPattern: name == "punsubscribe")
    case "publish": return [.integer(publish(words[1], words[2], into: &out))]
    case "multi":
      if client.transaction != nil { throw RedisError("ERR MULTI calls can not be nested") }
      clients[existing: socket].transaction = []
    case "discard":
      if client.transaction == nil { throw RedisError("ERR DISCARD without MULTI") }
      clients[existing: socket].transaction = nil
    case "exec": return [try runTransaction(socket, in: context, at: now, into: &out)]
    case "watch", "unwatch": break
    case "save": saveSnapshot(at: now, into: &out)
    case "bgsave":
      saveSnapshot(at: now, into: &out)
      return [.status("Background saving started")]
    case "lastsave": return [.integer(Int(Epoch.fixed.date(lastSave).unixNanoseconds / 1_000_000_000))]
    case "shutdown":
      let saves = words.count < 2 ? nil : request.uppercasedArgument(1) != "NOSAVE"
      shutDown(saying: false, saves: saves, at: now, into: &out)
      return []
    case "hello":
      if words.count > 1, words[1] != [UInt8(ascii: "2")] { throw RedisError("NOPROTO unsupported protocol version") }
      let facts = [
        "server", "redis", "version", RedisServer.version, "proto", "2", "mode", "standalone", "role", "master",
      ]
      return [.bulkArray(facts.map { Array($0.utf8) })]
    case "time":
      let microseconds = Epoch.fixed.date(now).unixNanoseconds / 1_000
      return [.bulkArray([microseconds / 1_000_000, microseconds % 1_000_000].map { Array(String($0).utf8) })]
    case "info":
      return [.bulk(Array(formatInfoOutput(words.count > 1 ? request.uppercasedArgument(1) : "", at: now).utf8))]
    case "config", "command", "client", "object", "debug", "memory":
      return [try runAdminCommand(request, socket, in: context)]
    default: return nil
    }
    return [.ok]
  }

  static let version = "8.2.1"

  private mutating func authenticate(_ words: [[UInt8]], _ socket: SocketNumber, in context: ProgramEnvironment)
    throws(RedisError)
  {
    guard let password = context.redisSetting("requirepass") else {
      throw RedisError(
        "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?"
      )
    }
    guard words.last == Array(password.utf8) else {
      throw RedisError("WRONGPASS invalid username-password pair or user is disabled.")
    }
    clients[existing: socket].isAuthenticated = true
  }

  /// Runs `EXEC`: executes the commands queued since `MULTI`.
  private mutating func runTransaction(
    _ socket: SocketNumber, in context: ProgramEnvironment, at now: Instant, into out: inout Outbox<NetAction>
  ) throws(RedisError) -> RedisReply {
    guard let bundle = clients[existing: socket].transaction else { throw RedisError("ERR EXEC without MULTI") }
    clients[existing: socket].transaction = nil
    if clients[existing: socket].isTransactionAborted {
      clients[existing: socket].isTransactionAborted = false
      throw RedisError("EXECABORT Transaction discarded because of previous errors.")
    }
    return .array(
      bundle.map { words in
        let name = String(decoding: words[0], as: UTF8.self).lowercased()
        do throws(RedisError) {
          if name == "blpop" || name == "brpop" {
            let request = RedisRequest(name: name, words: words, database: clients[existing: socket].database, now: now)
            return try popOrWait(request, socket, mayWait: false) ?? .nullArray
          }
          if let replies = try runServerCommand(name, words, socket, in: context, at: now, into: &out) {
            return replies.first ?? .ok
          }
          return try runDataCommand(name, words, socket, at: now)
        } catch {
          return .error(error.message)
        }
      })
  }

  // MARK: Channels

  private mutating func subscribe(_ words: [[UInt8]], _ socket: SocketNumber, isPattern: Bool) -> [RedisReply] {
    words.dropFirst().map { channel in
      if isPattern {
        clients[existing: socket].patterns[RedisKey(channel)] = true
      } else {
        clients[existing: socket].channels[RedisKey(channel)] = true
      }
      return subscriptionReply(isPattern ? "psubscribe" : "subscribe", channel, socket)
    }
  }

  private mutating func unsubscribe(_ words: [[UInt8]], _ socket: SocketNumber, isPattern: Bool) -> [RedisReply] {
    let client = clients[existing: socket]
    let all = (isPattern ? client.patterns : client.channels).keys.map(\.bytes)
    let name = isPattern ? "punsubscribe" : "unsubscribe"
    let left = words.count > 1 ? Array(words.dropFirst()) : all
    if left.isEmpty { return [.array([.bulk(Array(name.utf8)), .null, .integer(0)])] }
    return left.map { channel in
      if isPattern {
        clients[existing: socket].patterns[RedisKey(channel)] = nil
      } else {
        clients[existing: socket].channels[RedisKey(channel)] = nil
      }
      return subscriptionReply(name, channel, socket)
    }
  }

  private func subscriptionReply(_ name: String, _ channel: [UInt8], _ socket: SocketNumber) -> RedisReply {
    let client = clients[existing: socket]
    return .array([.bulk(Array(name.utf8)), .bulk(channel), .integer(client.channels.count + client.patterns.count)])
  }

  private func publish(_ channel: [UInt8], _ message: [UInt8], into out: inout Outbox<NetAction>) -> Int {
    var receivers = 0
    for (socket, client) in clients {
      if client.channels.contains(RedisKey(channel)) {
        out.post(.send(socket, RedisReply.bulkArray([Array("message".utf8), channel, message]).bytes))
        receivers += 1
      }
      for pattern in client.patterns.keys where RedisRequest.matchesGlob(channel, pattern.bytes) {
        out.post(.send(socket, RedisReply.bulkArray([Array("pmessage".utf8), pattern.bytes, channel, message]).bytes))
        receivers += 1
      }
    }
    return receivers
  }
}

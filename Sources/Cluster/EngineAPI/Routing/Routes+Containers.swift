import EngineTypes
import SimBase

// Source: moby/moby `daemon/server/router/container/container_routes.go`, `exec.go`, `copy.go`.

extension EngineRouter {
  /// The Engine API routes for containers and exec processes.
  static let containerRoutes: [EngineAPIRoute] = containerReads + containerLifecycle + containerFiles + execRoutes

  private static let containerReads = [
    EngineAPIRoute("GET", "/containers/json") { input throws(RequestDecodingError) in
      .container(
        .list(try input.rethrowingAsRouteError { () throws(APIError) in try ContainerListOptions(input.query) }))
    },
    EngineAPIRoute("GET", "/containers/{*}/json") { input throws(RequestDecodingError) in
      .container(.inspect(input.name, withSize: input.query.boolValue("size")))
    },
    EngineAPIRoute("GET", "/containers/{*}/logs") { input throws(RequestDecodingError) in
      let options = try input.rethrowingAsRouteError { () throws(APIError) in try LogOptions(input.query) }
      if !options.stdout && !options.stderr {
        throw .refused(APIError(.invalidParameter, "Bad parameters: you must choose at least one stream"))
      }
      if input.version.isAtLeast(minor: 54), !input.query["format"].isEmpty {
        throw .refused(APIError(.notImplemented, "swarmlab does not model the experimental parameter `format`"))
      }
      return .container(.logs(input.name, options))
    },
    EngineAPIRoute("GET", "/containers/{*}/top") { input throws(RequestDecodingError) in
      .container(.top(input.name, arguments: input.query["ps_args"]))
    },
    EngineAPIRoute("GET", "/containers/{*}/changes") { input throws(RequestDecodingError) in
      .container(.changes(input.name))
    },
    EngineAPIRoute("GET", "/containers/{*}/stats") { input throws(RequestDecodingError) in
      .container(
        .stats(
          input.name, isStream: input.query.boolValue("stream", default: true),
          isOneShot: input.query.boolValue("one-shot")))
    },
    EngineAPIRoute("GET", "/containers/{*}/export") { input throws(RequestDecodingError) in
      .container(.export(input.name))
    },
    EngineAPIRoute("GET", "/containers/{*}/attach/ws") { input throws(RequestDecodingError) in
      let options = AttachOptions(input.query, input.request)
      return .container(
        .attachWebSocket(input.name, options, handshake: WebSocket.handshakeHeaders(for: input.request)))
    },
    EngineAPIRoute("GET", "/containers/{*}/checkpoints") { input throws(RequestDecodingError) in
      throw .refused(.onlyExperimental)
    },
    EngineAPIRoute("POST", "/containers/{*}/checkpoints") { input throws(RequestDecodingError) in
      throw .refused(.onlyExperimental)
    },
    EngineAPIRoute("DELETE", "/containers/{*}/checkpoints/{}") { input throws(RequestDecodingError) in
      throw .refused(.onlyExperimental)
    },
  ]

  private static let containerLifecycle = [
    EngineAPIRoute("POST", "/containers/create") { input throws(RequestDecodingError) in
      let config = try input.parseJSONBody(isRequired: true)
      try input.rethrowingAsRouteError { () throws(APIError) in
        do throws(JSONDecodingError) { try ContainerCreateRequest.requireContainerConfigFields(in: config) } catch {
          throw APIError(error)
        }
      }
      return .container(
        .create(name: input.query["name"], platform: input.query["platform"], config: config))
    },
    EngineAPIRoute("POST", "/containers/prune") { input throws(RequestDecodingError) in
      .container(.prune(try input.parseFilters()))
    },
    EngineAPIRoute("POST", "/containers/{*}/start") { input throws(RequestDecodingError) in
      .container(.start(input.name))
    },
    EngineAPIRoute("POST", "/containers/{*}/stop") { input throws(RequestDecodingError) in
      .container(.stop(input.name, signal: input.signal, seconds: try input.parseStopTimeoutSeconds()))
    },
    EngineAPIRoute("POST", "/containers/{*}/restart") { input throws(RequestDecodingError) in
      .container(.restart(input.name, signal: input.signal, seconds: try input.parseStopTimeoutSeconds()))
    },
    EngineAPIRoute("POST", "/containers/{*}/kill") { input throws(RequestDecodingError) in
      .container(.kill(input.name, signal: input.query["signal"]))
    },
    EngineAPIRoute("POST", "/containers/{*}/pause") { input throws(RequestDecodingError) in
      .container(.pause(input.name))
    },
    EngineAPIRoute("POST", "/containers/{*}/unpause") { input throws(RequestDecodingError) in
      .container(.unpause(input.name))
    },
    EngineAPIRoute("POST", "/containers/{*}/rename") { input throws(RequestDecodingError) in
      .container(.rename(input.name, to: input.query["name"]))
    },
    EngineAPIRoute("POST", "/containers/{*}/wait") { input throws(RequestDecodingError) in
      .container(
        .wait(input.name, try input.rethrowingAsRouteError { () throws(APIError) in try WaitCondition(input.query) }))
    },
    EngineAPIRoute("POST", "/containers/{*}/attach") { input throws(RequestDecodingError) in
      .container(.attach(input.name, AttachOptions(input.query, input.request)))
    },
    EngineAPIRoute("POST", "/containers/{*}/resize") { input throws(RequestDecodingError) in
      .container(
        .resize(input.name, height: try input.parseTerminalDimension("h"), width: try input.parseTerminalDimension("w"))
      )
    },
    EngineAPIRoute("POST", "/containers/{*}/update") { input throws(RequestDecodingError) in
      .container(.update(input.name, config: try input.parseJSONBody()))
    },
    EngineAPIRoute("DELETE", "/containers/{*}") { input throws(RequestDecodingError) in
      let query = input.query
      return .container(
        .remove(
          input.name, force: query.boolValue("force"), volumes: query.boolValue("v"), link: query.boolValue("link")))
    },
  ]

  private static let containerFiles = [
    EngineAPIRoute("HEAD", "/containers/{*}/archive") { input throws(RequestDecodingError) in
      .container(.statPath(input.name, path: try input.requiredPathParameter()))
    },
    EngineAPIRoute("GET", "/containers/{*}/archive") { input throws(RequestDecodingError) in
      .container(.getArchive(input.name, path: try input.requiredPathParameter()))
    },
    EngineAPIRoute("PUT", "/containers/{*}/archive") { input throws(RequestDecodingError) in
      .container(
        .putArchive(
          input.name, path: try input.requiredPathParameter(), archive: input.request.body,
          ownedByContainerUser: input.query.boolValue("copyUIDGID")))
    },
  ]

  private static let execRoutes = [
    EngineAPIRoute("POST", "/containers/{*}/exec") { input throws(RequestDecodingError) in
      .container(.exec(input.name, try input.decodeBody { json throws(JSONDecodingError) in try ExecConfig(json) }))
    },
    EngineAPIRoute("POST", "/exec/{*}/start") { input throws(RequestDecodingError) in
      let (detach, tty) = try input.decodeBody { json throws(JSONDecodingError) in
        let fields = try JSONObjectDecoder(json, goType: "container.ExecStartOptions")
        return (try fields.decodeBool("Detach"), try fields.decodeBool("Tty"))
      }
      let upgrades = input.request.header("Upgrade") != nil
      return .exec(.start(input.name, detach: detach, tty: tty, upgrades: upgrades))
    },
    EngineAPIRoute("POST", "/exec/{*}/resize") { input throws(RequestDecodingError) in
      .exec(
        .resize(input.name, height: try input.parseTerminalDimension("h"), width: try input.parseTerminalDimension("w"))
      )
    },
    EngineAPIRoute("GET", "/exec/{*}/json") { input throws(RequestDecodingError) in .exec(.inspect(input.name)) },
  ]
}

extension RequestParameterDecoder {
  /// The requested stop signal; nil for the container's own.
  fileprivate var signal: String? { query["signal"].isEmpty ? nil : query["signal"] }

  /// Parses the stop timeout in seconds; nil for the container's own timeout.
  fileprivate func parseStopTimeoutSeconds() throws(RequestDecodingError) -> Int? {
    let text = query["t"]
    if text.isEmpty { return nil }
    switch GoNumberParser.parseInt(text) {
    case .success(let number): return Int(number)
    case .failure(let failure):
      throw .refused(APIError(.system, failure.goErrorMessage(functionName: "Atoi", input: text)))
    }
  }

  /// Returns the required `path` parameter.
  fileprivate func requiredPathParameter() throws(RequestDecodingError) -> String {
    let path = query["path"]
    // Docker's own message lacks the space.
    if path.isEmpty { throw .refused(APIError(.invalidParameter, "bad parameter: pathcannot be empty")) }
    return path
  }
}

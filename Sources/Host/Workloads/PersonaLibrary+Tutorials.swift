import SimBase

// Images that well-known tutorials build or pull.

extension PersonaLibrary {
  static let tutorials: [Persona] = [
    makeServerPersona(
      "stackdemo", [.alpine, .init("python 3.4 alpine", size: 65_000_000), .init("stackdemo", size: 11_900_000)],
      port: 8000, entry: nil, command: ["python", "app.py"],
      ready: [.writeError(" * Running on http://0.0.0.0:8000/ (Press CTRL+C to quit)")],
      stop: .none, binary: "python", tools: .busybox),
    makeServerPersona(
      "get-started", [.debian, .init("python 2.7 slim", size: 42_000_000), .init("friendlyhello", size: 10_400_000)],
      port: 80,
      entry: nil, command: ["python", "app.py"],
      ready: [.writeError(" * Running on http://0.0.0.0:80/ (Press CTRL+C to quit)")], stop: .none, binary: "python",
      tools: .debian),
    makeServerPersona(
      "jong1994/accountservice", [.init("accountservice", size: 18_300_000)], port: 6767,
      entry: ["./accountservice-linux-amd64"],
      command: nil,
      ready: [.print("Starting accountservice"), .writeError("Starting HTTP service at 6767")],
      stop: .exits(2, after: .zero), binary: "accountservice-linux-amd64", tools: .debian),
    makeSpringBootPersona("phantasmicmeans/eureka_server", 8761),
    makeSpringBootPersona("phantasmicmeans/api-gateway", 4000),
    makeSpringBootPersona("phantasmicmeans/alarm-service", 8763),
    makeSpringBootPersona("phantasmicmeans/board-service", 8764),
    makeSpringBootPersona("phantasmicmeans/board-service-sidecar", 5678),
    makeSpringBootPersona("eriklupander/quotes-service", 8080),
    makeServerPersona(
      "someprefix/vipservice", [.init("vipservice", size: 14_100_000)], port: 6868,
      entry: ["./vipservice-linux-amd64", "-profile=test"], command: nil,
      ready: [.print("Starting vipservice..."), .writeError("Starting HTTP service at 6868")],
      stop: .exits(2, after: .zero), binary: "vipservice-linux-amd64", tools: .debian),
    makeServerPersona(
      "dockersamples/examplevotingapp_vote", [.debian, .init("voting app vote", size: 54_300_000)], port: 80,
      entry: nil,
      command: ["gunicorn", "app:app", "-b", "0.0.0.0:80", "--workers", "4"],
      ready: [.writeError("[INFO] Listening at: http://0.0.0.0:80 (1)")], binary: "gunicorn", tools: .debian),
    makeServerPersona(
      "dockersamples/examplevotingapp_result", [.debian, .init("voting app result", size: 171_000_000)], port: 80,
      entry: ["/usr/bin/tini", "--"], command: ["node", "server.js"], ready: [.print("App running on port 80")],
      binary: "node", tools: .debian),
    votingWorker,
  ]

  private static let votingWorker: Persona = {
    var persona = makeServerPersona(
      "dockersamples/examplevotingapp_worker", [.debian, .init("voting app worker", size: 119_000_000)], port: 80,
      entry: nil, command: ["dotnet", "Worker.dll"], ready: [.pause(.milliseconds(300))], stop: .none, binary: "dotnet",
      tools: .debian)
    persona.config.exposedPorts = []
    return persona
  }()

  private static func makeSpringBootPersona(_ name: String, _ port: UInt16) -> Persona {
    makeServerPersona(
      name, [.alpine, .init("openjdk 8 alpine", size: 94_000_000), .init("\(name) jar", size: 41_000_000)], port: port,
      entry: ["java", "-Djava.security.egd=file:/dev/./urandom", "-jar", "/app.jar"], command: nil,
      ready: [.pause(.seconds(4)), .print("Tomcat started on port(s): \(port) (http)")],
      stop: .exits(143, after: .milliseconds(200)), binary: "java", tools: .busybox)
  }
}

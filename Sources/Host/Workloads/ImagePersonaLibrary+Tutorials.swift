import SimBase

// Images that well-known tutorials build or pull.

extension ImagePersonaLibrary {
  static let tutorials: [Persona] = [
    makeServerPersona(
      named: "stackdemo",
      layers: [.alpine, .init("python 3.4 alpine", size: 65_000_000), .init("stackdemo", size: 11_900_000)],
      port: 8000, entrypoint: nil, command: ["python", "app.py"],
      startupSteps: [.writeError(" * Running on http://0.0.0.0:8000/ (Press CTRL+C to quit)")],
      stopReaction: .none, binary: "python", tools: .busybox),
    makeServerPersona(
      named: "get-started",
      layers: [.debian, .init("python 2.7 slim", size: 42_000_000), .init("friendlyhello", size: 10_400_000)],
      port: 80,
      entrypoint: nil, command: ["python", "app.py"],
      startupSteps: [.writeError(" * Running on http://0.0.0.0:80/ (Press CTRL+C to quit)")], stopReaction: .none,
      binary: "python",
      tools: .debian),
    makeServerPersona(
      named: "jong1994/accountservice", layers: [.init("accountservice", size: 18_300_000)], port: 6767,
      entrypoint: ["./accountservice-linux-amd64"],
      command: nil,
      startupSteps: [.print("Starting accountservice"), .writeError("Starting HTTP service at 6767")],
      stopReaction: .exits(2, after: .zero), binary: "accountservice-linux-amd64", tools: .debian),
    makeSpringBootPersona(named: "phantasmicmeans/eureka_server", port: 8761),
    makeSpringBootPersona(named: "phantasmicmeans/api-gateway", port: 4000),
    makeSpringBootPersona(named: "phantasmicmeans/alarm-service", port: 8763),
    makeSpringBootPersona(named: "phantasmicmeans/board-service", port: 8764),
    makeSpringBootPersona(named: "phantasmicmeans/board-service-sidecar", port: 5678),
    makeSpringBootPersona(named: "eriklupander/quotes-service", port: 8080),
    makeServerPersona(
      named: "someprefix/vipservice", layers: [.init("vipservice", size: 14_100_000)], port: 6868,
      entrypoint: ["./vipservice-linux-amd64", "-profile=test"], command: nil,
      startupSteps: [.print("Starting vipservice..."), .writeError("Starting HTTP service at 6868")],
      stopReaction: .exits(2, after: .zero), binary: "vipservice-linux-amd64", tools: .debian),
    makeServerPersona(
      named: "dockersamples/examplevotingapp_vote", layers: [.debian, .init("voting app vote", size: 54_300_000)],
      port: 80,
      entrypoint: nil,
      command: ["gunicorn", "app:app", "-b", "0.0.0.0:80", "--workers", "4"],
      startupSteps: [.writeError("[INFO] Listening at: http://0.0.0.0:80 (1)")], binary: "gunicorn", tools: .debian),
    makeServerPersona(
      named: "dockersamples/examplevotingapp_result", layers: [.debian, .init("voting app result", size: 171_000_000)],
      port: 80,
      entrypoint: ["/usr/bin/tini", "--"], command: ["node", "server.js"],
      startupSteps: [.print("App running on port 80")],
      binary: "node", tools: .debian),
    votingWorker,
  ]

  private static let votingWorker: Persona = {
    var persona = makeServerPersona(
      named: "dockersamples/examplevotingapp_worker", layers: [.debian, .init("voting app worker", size: 119_000_000)],
      port: 80,
      entrypoint: nil, command: ["dotnet", "Worker.dll"], startupSteps: [.pause(.milliseconds(300))],
      stopReaction: .none, binary: "dotnet",
      tools: .debian)
    persona.config.exposedPorts = []
    return persona
  }()

  private static func makeSpringBootPersona(named name: String, port: UInt16) -> Persona {
    makeServerPersona(
      named: name,
      layers: [.alpine, .init("openjdk 8 alpine", size: 94_000_000), .init("\(name) jar", size: 41_000_000)],
      port: port,
      entrypoint: ["java", "-Djava.security.egd=file:/dev/./urandom", "-jar", "/app.jar"], command: nil,
      startupSteps: [.pause(.seconds(4)), .print("Tomcat started on port(s): \(port) (http)")],
      stopReaction: .exits(143, after: .milliseconds(200)), binary: "java", tools: .busybox)
  }
}

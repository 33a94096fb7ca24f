import SimBase
import SimServers

// The images of the namespace `lab/`: small ones that misbehave on purpose.

extension PersonaLibrary {
  static let lab: [Persona] = [
    makeLabScriptPersona(
      "lab/crash", tag: "latest", script: "sleep 2; echo giving up; exit 3",
      SimulatedProgram(prologue: [.pause(.seconds(2)), .print("giving up")], ending: .exit(3), onStop: .none)),
    makeLabScriptPersona("lab/crash", tag: "fast", script: "exit 1", SimulatedProgram(ending: .exit(1), onStop: .none)),
    makeLabServerPersona(
      "lab/chatty", command: ["polite", "sh", "-c", "i=0; while true; do i=$((i+1)); echo line $i; sleep 1; done"],
      SimulatedProgram(rounds: [.print("line {n}"), .pause(.seconds(1))])),
    makeLabServerPersona(
      "lab/whoami", command: ["polite", "httpd", "-f", "-p", "80", "-h", "/var/www"], SimulatedProgram(), port: 80),
    makeLabServerPersona("lab/sick", command: ["polite", "sleep", "1000000"], SimulatedProgram(), health: "false"),
    makeLabServerPersona("lab/well", command: ["polite", "sleep", "1000000"], SimulatedProgram(), health: "true"),
    makeLabScriptPersona(
      "lab/job", tag: "latest", script: "sleep 1; echo done",
      SimulatedProgram(prologue: [.pause(.seconds(1)), .print("done")], ending: .exit(0), onStop: .none)),
  ]

  /// Creates the persona of an image whose script is simulated directly instead of in a shell, because a storm starts
  /// thousands of such containers.
  private static func makeLabScriptPersona(_ name: String, tag: String, script: String, _ program: SimulatedProgram)
    -> Persona
  {
    var persona = makeLabImagePersona(name, tag: tag, command: ["sh", "-c", script])
    persona.binaries = [Persona.Binary("sh", arguments: ["-c", script], program: program)]
    return persona
  }

  private static func makeLabImagePersona(_ name: String, tag: String, command: [String]) -> Persona {
    var persona = Persona(name, layers: [.busybox])
    persona.tags = [tag]
    persona.toolbox = .busybox
    persona.config.env = ["PATH=/bin"]
    persona.config.command = command
    return persona
  }

  private static func makeLabServerPersona(
    _ name: String, command: [String], _ program: SimulatedProgram, health: String? = nil, port: UInt16? = nil
  ) -> Persona {
    var persona = makeLabImagePersona(name, tag: "latest", command: command)
    persona.config.exposedPorts = port.map { [ContainerPort($0)] } ?? []
    persona.services = KnownServers.servers(of: name).map { PersonaService($0.port, $0.server) }
    persona.binaries = [Persona.Binary("polite", program: program)]
    if let health {
      persona.config.healthCheck = HealthCheck(
        test: ["CMD-SHELL", health], interval: .seconds(1), timeout: .seconds(1), retries: 2)
    }
    return persona
  }
}

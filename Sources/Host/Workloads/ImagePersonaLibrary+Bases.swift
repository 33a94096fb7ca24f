import SimBase

// Base images, in which users run their own commands. Sizes: Docker Hub, 2025.

extension ImagePersonaLibrary {
  static let bases: [Persona] = [
    makeBaseImagePersona(named: "alpine", layers: [.alpine], toolbox: .busybox, shell: ["/bin/sh"]),
    makeBaseImagePersona(named: "busybox", layers: [.busybox], toolbox: .busybox, shell: ["sh"]),
    makeBaseImagePersona(
      named: "debian", layers: [.debian, .init("debian extras", size: 38_400_000)], toolbox: .debian, shell: ["bash"]),
    makeBaseImagePersona(
      named: "ubuntu", layers: [.init("ubuntu 24.04", size: 78_100_000)], toolbox: .debian, shell: ["/bin/bash"]),
    makeBaseImagePersona(
      named: "centos", layers: [.init("centos 7", size: 204_000_000)], toolbox: .debian, shell: ["/bin/bash"]),
    makeBaseImagePersona(
      named: "bash", layers: [.alpine, .init("bash 5.3", size: 6_200_000)], toolbox: .busybox, shell: ["bash"],
      extraTools: ["bash"]),
    makeBaseImagePersona(
      named: "nicolaka/netshoot", layers: [.alpine, .init("netshoot", size: 480_000_000)], toolbox: .busybox,
      shell: ["zsh"],
      extraTools: ["zsh", "bash", "curl", "dig", "jq"]),
    makeBaseImagePersona(
      named: "curlimages/curl", layers: [.alpine, .init("curl 8", size: 13_700_000)], toolbox: .busybox,
      shell: ["curl"],
      entrypoint: ["/entrypoint.sh"],
      extraTools: ["curl"]),
    makeBaseImagePersona(
      named: "python", layers: [.debian, .init("python 3.13", size: 46_100_000)], toolbox: .debian, shell: ["python3"],
      extraTools: ["python3", "python"]),
    makeBaseImagePersona(
      named: "node", layers: [.debian, .init("node 22", size: 147_000_000)], toolbox: .debian, shell: ["node"],
      entrypoint: ["docker-entrypoint.sh"],
      extraTools: ["node", "npm"]),
    helloWorld,
  ]

  private static func makeBaseImagePersona(
    named name: String, layers: [Persona.Layer], toolbox: Persona.StandardToolSet, shell: [String],
    entrypoint: [String]? = nil,
    extraTools: [String] = []
  ) -> Persona {
    var persona = Persona(name, layers: layers)
    persona.toolbox = toolbox
    persona.extraTools = extraTools
    persona.config.env = [Persona.usualPath]
    persona.config.entrypoint = entrypoint
    persona.config.command = shell
    persona.wrappers = entrypoint ?? []
    persona.usesGenericServer = extraTools.contains(where: Persona.interpreters.contains)
    return persona
  }

  private static var helloWorld: Persona {
    let lines = [
      "", "Hello from Docker!", "This message shows that your installation appears to be working correctly.", "",
      "To generate this message, Docker took the following steps:",
      " 1. The Docker client contacted the Docker daemon.",
      " 2. The Docker daemon pulled the \"hello-world\" image from the Docker Hub.", "    (amd64)",
      " 3. The Docker daemon created a new container from that image which runs the",
      "    executable that produces the output you are currently reading.",
      " 4. The Docker daemon streamed that output to the Docker client, which sent it", "    to your terminal.", "",
      "To try something more ambitious, you can run an Ubuntu container with:", " $ docker run -it ubuntu bash", "",
      "Share images, automate workflows, and more with a free Docker ID:", " https://hub.docker.com/", "",
      "For more examples and ideas, visit:", " https://docs.docker.com/get-started/", "",
    ]
    var persona = Persona("hello-world", layers: [Persona.Layer("hello", size: 10_072)])
    persona.toolbox = .none
    persona.config.env = [Persona.usualPath]
    persona.config.command = ["/hello"]
    persona.binaries = [
      Persona.Binary("hello", program: SimulatedProgram(prologue: lines.map { .print($0) }, ending: .exit(0)))
    ]
    return persona
  }
}

import Engine
import EngineTypes
import SimBase
import SimServers
import Testing
import Workloads
import YAML

@testable import Personas

@Suite("Images that a user describes")
struct PersonaFileTests {
  private func entry(_ text: String) throws -> ImagePersonaFile.ImageDefinition {
    try #require(try ImagePersonaFile(name: "web.yml", text: text).parseImageDefinitions().first)
  }

  private func failure(_ text: String) -> String? {
    do { _ = try ImagePersonaFile(name: "web.yml", text: text).parseImageDefinitions() } catch {
      return error.description
    }
    return nil
  }

  @Test("a server does not listen during a wait that ends its start") func lastWaitCounts() throws {
    let program = try entry("image: a\ndoes: {start: [say hi, wait 40s]}\nserves: {80: {page: ok}}").persona.binaries[0]
    #expect(program.program.value.prologue == [.print("hi"), .pause(.seconds(40)), .pause(.zero)])
  }

  @Test("a persona can start from any catalogued image") func fromCataloguedImage() throws {
    #expect(try entry("image: a\nfrom: prom/prometheus").persona.config.volumes == ["/prometheus"])
    #expect(failure("image: a\nfrom: me/prometheus")?.includes("no built-in image has this name") == true)
  }

  @Test(
    "a persona that starts from a proxy is that proxy, whatever its own tag",
    arguments: [
      ("caddy", ReverseProxyKind.caddy), ("haproxy:2.8", .haproxy), ("nginx:1.27-alpine", .nginx),
      ("traefik:v2.11", .traefik(major: 2)), ("traefik", .traefik(major: 3)),
    ])
  func fromProxy(base: String, kind: ReverseProxyKind) throws {
    let persona = try entry(#"{"image": "shop/edge:1.0", "from": "\#(base)"}"#).persona
    #expect(ImagePersonaLibrary(userPersonas: [persona]).persona(named: "shop/edge", tag: "1.0").proxyKind == kind)
  }

  @Test("a persona file defines an image's metadata, container defaults and behaviour")
  func whole() throws {
    let entry = try entry(
      """
      image: shop/api:1.4
      tags: [latest]
      age: 3d
      imported: true
      layers: [{debian: 80MB}, {app: 1.5kB}]
      env: {PORT: 8080}
      entrypoint: [/start.sh]
      command: [api, --fast]
      wrappers: [/start.sh]
      user: app
      workdir: /srv
      expose: [8080, 53/udp]
      volumes: [/data]
      labels: {tier: back, a: b}
      stop-signal: SIGINT
      health: {test: [probe], interval: 2s, retries: 4}
      tools: busybox
      files: {/etc/api.conf: "fast = 1"}
      does:
        start: [wait 300ms, say ready, complain of nothing]
        loop: ["say tick {n}", wait 1s]
        on-stop: {exit: 3, after: 20ms}
      programs: {probe: {exit: 0, on-stop: ignore}}
      serves: {8080: {page: "hello from {hostname}"}, 9: opaque}
      """)
    let persona = entry.persona
    #expect(persona.name == "shop/api" && persona.tags == ["1.4", "latest"] && persona.age == .hours(72))
    #expect(persona.isImported)
    #expect(persona.layers.map(\.size) == [80_000_000, 1_500])
    #expect(persona.config.env == [Persona.usualPath, "PORT=8080"])
    #expect(persona.config.entrypoint == ["/start.sh"] && persona.config.command == ["api", "--fast"])
    #expect(persona.config.exposedPorts.map(\.description) == ["53/udp", "8080/tcp"])
    #expect(persona.config.labels.map(\.key) == ["a", "tier"] && persona.config.stopSignal == "SIGINT")
    #expect(persona.config.healthCheck == HealthCheck(test: ["CMD", "probe"], interval: .seconds(2), retries: 4))
    let ready: [SimulatedProgramStep] = [.pause(.milliseconds(300)), .print("ready"), .writeError("of nothing")]
    let api = SimulatedProgram(
      prologue: ready, rounds: [.print("tick {n}"), .pause(.seconds(1))], onStop: .exits(3, after: .milliseconds(20)))
    #expect(try persona.resolveCommand(["/start.sh", "api", "--fast"]) == .program(Shared(api)))
    #expect(
      try persona.resolveCommand(["probe"]) == .program(Shared(SimulatedProgram(ending: .exit(0), onStop: .none))))
    #expect(
      persona.services == [
        ContainerServiceDefinition(8080, page("hello from {hostname}")), ContainerServiceDefinition(9, .opaque),
      ])
    #expect(entry.preloadedReferences.isEmpty)
  }

  private func page(_ text: PlaceholderTemplate) -> SimulatedServerDefinition {
    .singlePageServer(text, contentType: "text/plain; charset=utf-8")
  }

  @Test("a persona that extends another inherits its settings and adds its own")
  func base() throws {
    let persona = try entry("image: mine\nfrom: nginx:alpine\nsize: 1MB\nenv: [A=1]\n").persona
    let nginx = try ImagePersonaLibrary().persona(for: ImageReference("nginx:alpine"))
    #expect(persona.layers.map(\.size) == nginx.layers.map(\.size) + [1_000_000])
    #expect(persona.config.command == nginx.config.command && persona.config.env == nginx.config.env + ["A=1"])
    #expect(persona.name == "mine" && persona.tags.isEmpty)
  }

  @Test("a shell command line runs in the shell unless the persona defines a behaviour for exactly that line")
  func shell() throws {
    let plain = try entry("image: a\ntools: busybox\ncommand: echo hello\n").persona
    #expect(try plain.resolveCommand(["/bin/sh", "-c", "echo hello"]) == .command(["/bin/sh", "-c", "echo hello"]))
    let told = try entry("image: a\ntools: busybox\ncommand: echo hello\ndoes: {exit: 4}\n").persona
    #expect(
      try told.resolveCommand(["/bin/sh", "-c", "echo hello"]) == .program(Shared(SimulatedProgram(ending: .exit(4)))))
    #expect(try told.resolveCommand(["/bin/sh", "-c", "echo"]) == .command(["/bin/sh", "-c", "echo"]))
  }

  @Test("preloaded images are on every machine from the start, under each of their tags")
  func atHand() throws {
    #expect(
      try entry("image: a/b:1\ntags: [\"2\"]\nat-hand: true\n").preloadedReferences.map(\.familiar) == [
        "a/b:1", "a/b:2",
      ])
    #expect(try entry("image: a\nat-hand: true\n").preloadedReferences.map(\.familiar) == ["a:latest"])
    let catalog = try ImagePersonaCatalog(
      [ImagePersonaFile(name: "x.yml", text: "image: a\nat-hand: true\n")], isStrict: true)
    #expect(catalog.engine.preinstalledImages.map(\.familiar) == ["a:latest"])
    #expect(throws: ImagePersonaLibrary.LookupError.self) {
      try catalog.engine.library.value.persona(for: ImageReference("b"))
    }
  }

  @Test(
    "a persona error gives the file, the line and a suggested fix",
    arguments: [
      ("", "web.yml:1: there is no image in it; begin with `image: NAME`."),
      ("command: [a]", "web.yml:1: `image` is missing: the name of the image that this describes."),
      (
        "image: A/B",
        "web.yml:1: `image`: 'A/B': invalid reference format: repository name (B) must be lowercase."
      ),
      ("image: a\nexpose: [no]", "web.yml:2: `expose[0]`: 'no' is not a port; write 8080 or 53/udp."),
      ("image: a\nage: soon", "web.yml:2: `age`: 'soon' is not a duration; write 200ms, 5s, 2h45m or 21d."),
      ("image: a\nsize: big", "web.yml:2: `size`: 'big' is not a size; write 48MB, 1.5GiB or 4096."),
      ("image: a\ntools: all", "web.yml:2: `tools`: 'all' is none of none, busybox, debian."),
      ("image: a\nstop-signal: SIGX", "web.yml:2: `stop-signal`: 'SIGX' is not a signal; write SIGTERM or 15."),
      (
        "image: a\ncommand: [x]\ndoes: {loop: [say a], exit: 1}",
        "web.yml:3: `does`: it cannot both `loop` for ever and `exit`."
      ),
      (
        "image: a\ncommand: [x]\ndoes:\n  start: [shout a]",
        "web.yml:4: `does.start[0]`: 'shout' is not a step; write `say TEXT`, `complain TEXT` or `wait 5s`."
      ),
      ("image: a\ndoes: {exit: 1}", "web.yml:2: `does`: it has no `entrypoint` and no `command`, so nothing runs."),
      (
        "image: a\nhealth: {retries: 3}",
        "web.yml:2: `health`: `test` is missing: the health check's command."
      ),
      ("image: a\nfiles: {etc: x}", "web.yml:2: `files.etc`: a file's path begins with '/'."),
      ("image: a\nimage: b", "web.yml:2: not YAML: the key `image` stands there twice."),
    ])
  func failures(text: String, message: String) { #expect(failure(text) == message) }

  @Test("an unknown key is reported with the list of valid keys")
  func unknownKey() {
    #expect(
      failure("image: a\ncomand: [x]")?.hasPrefix("web.yml:2: `comand`: there is no such key; there are image, tags,")
        == true)
    #expect(
      failure("image: a\nfrom: nobody")?.hasPrefix("web.yml:2: `from`: no built-in image has this name; there are")
        == true)
    #expect(failure("image: [")?.contains(": not YAML: did not find expected node content") == true)
  }

  @Test("two persona files cannot define the same image")
  func twice() {
    let files = ["a.yml", "b.yml"].map { ImagePersonaFile(name: $0, text: "image: web:1\n") }
    #expect(throws: YAMLFileError("b.yml", line: nil, "web:1 is described in a.yml already.")) {
      try ImagePersonaFile.parseImageDefinitions(of: files)
    }
  }

  @Test(
    "an empty YAML key, element or document is treated as absent",
    arguments: [
      "labels:\nenv:", "env:\n  -", "tags:\nvolumes: ~\ncommand:\nentrypoint:\nhealth:\nexpose:", "---\n# no more",
    ])
  func nothing(rest: String) throws { #expect(try entry("\u{FEFF}image: a/b\r\n" + rest) == entry("image: a/b")) }

  @Test("an environment variable without a name is omitted") func nameless() throws {
    #expect(try entry("image: a/b\nenv: [=1, A=2]") == entry("image: a/b\nenv: [A=2]"))
  }
}

import Foundation
import Testing

/// Tests how swarmlab reads and modifies the user's own files.
@Suite(.serialized) struct UserFileTests {
  let command: Command
  init() throws { command = try Command() }

  @discardableResult
  private func save(_ text: String, as name: String, _ encoding: String.Encoding = .utf8) throws -> String {
    let url = URL(fileURLWithPath: "\(command.home)/\(name)")
    try FileManager.default.createDirectory(at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
    try #require(text.data(using: encoding)).write(to: url)
    return url.path
  }

  @discardableResult
  private func docker(_ words: String...) throws -> Command.Result {
    try command.run(["docker", "--config", command.home + "/docker"] + words)
  }

  @Test(
    "bless keeps a lab's encoding, line ends, mode and link", arguments: [String.Encoding.utf8, .utf16])
  func bless(encoding: String.Encoding) throws {
    func lab(_ output: String) -> String { "# Café\nnodes: 1\r\n```console\r\n$ echo Köln\r\n\(output)\r\n```" }
    let (file, link) = (try save(lab("Bonn"), as: "a.lab.md", encoding), command.home + "/link.lab.md")
    try FileManager.default.setAttributes([.posixPermissions: 0o664], ofItemAtPath: file)
    try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: file)
    #expect(try command.run("lab", "bless", link).code == 0)
    #expect(FileManager.default.contents(atPath: file) == lab("Köln").data(using: encoding))
    #expect(try FileManager.default.attributesOfItem(atPath: file)[.posixPermissions] as? Int == 0o664)
    #expect(try FileManager.default.destinationOfSymbolicLink(atPath: link) == file)
  }

  @Test("a lab file in another encoding is refused by name, and bless leaves it alone") func latinLabFile() throws {
    let text = "nodes: 1\n# Café\n```console\n$ echo one\ntwo\n```\n"
    let file = try save(text, as: "a.lab.md", .isoLatin1)
    for verb in ["run", "test", "bless", "import"] {
      let refused = try command.run("lab", verb, file)
      #expect(refused.code != 0 && refused.error.contains("a.lab.md") && refused.error.contains("UTF-8"), "\(verb)")
    }
    #expect(FileManager.default.contents(atPath: file) == text.data(using: .isoLatin1))
  }

  @Test("up reads UTF-16, and names the line that is in Latin-1") func up() throws {
    let (nodes, images) = ("services:\r\n  n1: {image: 'docker:dind'} # Köln\r\n", "image: a/b\r\nenv: {C: Köln}\r\n")
    for (flag, text) in [("-f", nodes), ("--personas", images)] {
      let refused = try command.run("up", flag, save(text, as: "latin.yml", .isoLatin1))
      #expect(refused.code == 1 && refused.error.contains("latin.yml:2: this line is not UTF-8"))
    }
    let up = try command.run(
      "up", "-f", save(nodes, as: "n.yml", .utf16), "--personas", save(images, as: "i.yml", .utf16))
    #expect(up.code == 0, "\(up.error)")
    try docker("pull", "a/b")
    #expect(try docker("inspect", "a/b", "-f", "{{join .Config.Env \" \"}}").out.hasSuffix(" C=Köln\n"))
  }

  @Test("variables, labels and stacks are read as Windows saves them, and never garbled") func variables() throws {
    try #require(try command.run("up", "--workers", "0").code == 0)
    let file = try save("\u{FEFF}A=1\r\nPATH\r\n", as: "bom.env")
    try docker("create", "--name", "box", "--env-file", file, "--label-file", file, "alpine", "echo", "a", "b")
    let format =
      "{{index .Config.Env 0}} {{.Config.Labels}} {{join .Args \"+\"}} {{.State.Health}} {{.HostConfig.Mounts}}"
    #expect(try docker("inspect", "box", "-f", format).out == "A=1 map[A:1] a+b <nil> []\n")
    let latin = try docker("create", "--env-file", save("\nC=ö\n", as: "latin.env", .isoLatin1), "alpine")
    #expect(latin.error.contains("latin.env): invalid utf8 bytes at line 2: [67 61 246]"))
    let stack = "# Köln\r\nservices:\r\n  web:\r\n    image: nginx\r\n"
    #expect(try docker("stack", "config", "-c", save(stack, as: "s.yml", .utf16)).out.hasSuffix("    image: nginx\n"))
    #expect(
      try docker("stack", "config", "-c", save(stack, as: "s.yml", .isoLatin1)).error
        == "yaml: invalid trailing UTF-8 octet\n")
  }

  @Test("a build has hidden files and links, and may take its Dockerfile from outside") func build() throws {
    try #require(try command.run("up", "--workers", "0").code == 0)
    for name in [".env", "secret"] { try save("x", as: "app/" + name) }
    try FileManager.default.createSymbolicLink(atPath: command.home + "/app/link", withDestinationPath: "nowhere")
    let file = try save("FROM alpine\r\nENV C=Köln\r\nCOPY . \\\r\n /app\r\n", as: "Outside", .isoLatin1)
    try save("secret\r\n.dockerignore\r\n", as: "app/.dockerignore", .utf16)
    #expect(try docker("build", "-f", file, command.home + "/app").error.contains("app/.dockerignore is in UTF-16"))
    try save("\u{FEFF}secret\r\n.dockerignore\r\n", as: "app/.dockerignore")
    try docker("build", "-t", "app", "-f", file, command.home + "/app")
    #expect(try docker("run", "app", "sh", "-c", "echo $C $(ls -A /app)").out == "K\u{FFFD}ln .env link\n")
  }

  @Test("removing a context leaves nothing that breaks the user's real docker CLI") func contexts() throws {
    try #require(try command.run("up", "--workers", "0").code == 0)
    #expect(try docker("context", "create", "foo").code == 0)
    let settings = try save(#"{"psFormat":"x"}"#, as: "dotfiles/docker.json")
    try FileManager.default.createSymbolicLink(
      atPath: command.home + "/docker/config.json", withDestinationPath: settings)
    for verb in ["use", "rm"] { #expect(try docker("context", verb, "foo").out == "foo\n") }
    #expect(try FileManager.default.contentsOfDirectory(atPath: command.home + "/docker/contexts/meta") == [])
    #expect(try String(contentsOfFile: settings, encoding: .utf8) == "{\n\t\"psFormat\": \"x\"\n}")
  }

  @Test("a config.json that docker cannot read is not overwritten") func unreadableSettings() throws {
    try #require(try command.run("up", "--workers", "0").code == 0)
    let text = #"{"psFormat":"x"}"#
    let file = try save(text, as: "docker/config.json", .utf16)
    try docker("context", "create", "foo")
    #expect(try docker("context", "use", "foo").code != 0)
    #expect(FileManager.default.contents(atPath: file) == text.data(using: .utf16))
  }

  @Test("check tells what is missing in a running lab until it is done") func check() throws {
    let file = try save(
      "nodes: 1\n```console\n$ true\n```\n```check data\n$ docker volume ls -q\ndata\nelse: Make it.\n```\n",
      as: "a.lab.md")
    try #require(try command.run("up", "--workers", "0").code == 0)
    let before = try command.run("lab", "check", file)
    #expect(before.code == 1 && before.out == "data: Make it.\n0 of 1 done\n")
    try docker("volume", "create", "data")
    let after = try command.run("lab", "check", file)
    #expect(after.code == 0 && after.out == "data: done\n1 of 1 done\n")
    #expect(try command.run("lab", "check", file, "other").code == 64)
  }
}

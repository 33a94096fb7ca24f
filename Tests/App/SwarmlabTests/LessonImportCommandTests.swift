import Testing

@Suite struct LessonImportCommandTests {
  private let command: Command

  init() throws { command = try Command() }

  @Test("lab run points to lab import, which replaces a picture only with --force and never its source")
  func importing() throws {
    let result = try command.script(
      #"""
      mkdir demo demo-pictures
      echo '{"details": {"steps": [{"text": "1.md"}]}}' >demo/index.json
      printf '![a](a.gif)\n```\necho hi\n```{{exec}}\n' >demo/1.md
      echo GIF89a >demo/a.gif
      echo mine >demo-pictures/a.gif
      for source in demo demo/index.json demo/1.md; do swarmlab lab run $source || true; done 2>&1 | grep -c 'lab import demo'
      swarmlab lab import demo || cat demo-pictures/a.gif
      swarmlab lab import --force demo/1.md demo/1.md || echo refused
      swarmlab lab import --force demo/index.json >&2
      cat demo-pictures/a.gif
      rm demo-pictures/a.gif
      swarmlab lab test --strict --seeds 1 demo.lab.md >out && grep -c 'warning: the picture' out
      """#)
    #expect(result.lines == ["3", "mine", "refused", "GIF89a", "1"])
  }
}

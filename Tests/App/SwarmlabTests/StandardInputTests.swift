import Testing

/// Tests commands whose input is open, endless or a wrong file.
@Suite struct StandardInputTests {
  private let command: Command

  init() throws { command = try Command() }

  @Test func execEndsWithItsCommandAndStreamsBothWays() throws {
    let found = try command.script(
      """
      swarmlab up --workers 0 >&2; mkfifo pipe; exec 7<>pipe
      swarmlab exec manager1 hostname <&7
      swarmlab exec manager1 sh -c 'read a; echo got $a; read b; echo got $b' <&7 >out & job=$!
      echo one >&7; eventually 'grep -q one out'; echo two >&7; wait $job; cat out
      """
    ).lines
    #expect(found == ["manager1", "got one", "got two"])
  }

  @Test(arguments: ["experiment", "experiment -c", "lab run", "up --personas", "up --lab"])
  func anEndlessDeviceIsRefusedByItsFirstBytes(verb: String) throws {
    let result = try command.run(verb.split(separator: " ").map(String.init) + ["/dev/zero"])
    #expect(result.error.contains("cannot read /dev/zero: it is not a text file."))
    #expect(result.code == (verb.hasPrefix("experiment") ? 64 : 1))
  }
}

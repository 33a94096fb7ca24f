import Testing

@Suite struct UpgradeExcuseTests {
  private let changelog: String = """
    ## Unreleased

    ### Changed

    - It is faster.

    ### Upgrading

    - The flag is gone. Write `--new`
      in its place.

    ## 1.0.0

    ### Upgrading

    - Stop your labs.
    """

  @Test("only a whole sentence under Upgrading, and since the release, is an upgrade step")
  func steps() throws {
    func isStep(_ step: String) throws -> Bool {
      try UpgradeExcuses("step: \(step)\nfails: a.md").stepsMissing(from: changelog, above: "## 1.0.0").isEmpty
    }
    #expect(try isStep("The flag is gone."))
    #expect(try isStep("Write `--new` in its place."))
    #expect(try !isStep("The flag"))
    #expect(try !isStep("is gone."))
    #expect(try !isStep("It is faster."))
    #expect(try !isStep("Stop your labs."))
  }

  @Test("an excuse covers one command of one file, and only while that fails")
  func coverage() throws {
    let list = try UpgradeExcuses("step: The flag is gone.\nfails: a.md $ up --old")
    #expect(list.problems(of: "a.md", failures: ["a.md $ up --old": ""]) == [])
    #expect(list.problems(of: "b.md", failures: [:]) == [])
    #expect(list.problems(of: "a.md", failures: [:]) == ["This does not fail. Remove `fails: a.md $ up --old`."])
    let further: [String] = list.problems(of: "a.md", failures: ["a.md $ up --old": "", "a.md $ down": "no lab"])
    #expect(further.count == 1 && further[0].hasSuffix("\nfails: a.md $ down\nno lab"))
  }

  @Test(
    "a failure without a step, a step without a failure and an unknown line are refused",
    arguments: ["fails: a.md", "step: The flag is gone.", "step: The flag is gone.\nfails: a.md\nb.md"])
  func format(text: String) {
    #expect(throws: UpgradeExcuses.FormatError.self) { try UpgradeExcuses(text) }
  }
}

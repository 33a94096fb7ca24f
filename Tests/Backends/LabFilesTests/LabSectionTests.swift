import LabFiles
import SimBase
import Testing

@Suite struct LabSectionTests {
  private let text = """
    ## Lose one
    ```console
    $ true
    ```
    ```note
    ## No section
    ```
    ## Lose one of 5
    ```check Mend
    $ true
    else: No.
    ```
    """

  @Test(
    "a step can be selected by number, heading, part of a heading, exercise or the end",
    arguments: [("1", 1, 0), ("LOSE ONE", 1, 0), ("2", 8, 1), ("of", 8, 1), ("mend", 9, 1), ("End", 13, 2)])
  func found(step: String, line: Int, item: Int) throws {
    let section = try LabDocument(text).findSection(matching: step)
    #expect([section.line, section.firstItem] == [line, item])
  }

  @Test(
    "an unknown or ambiguous step is rejected with the list of steps", arguments: ["lose", "0", "5", "", "No section"])
  func refused(step: String) throws {
    let document = try LabDocument(text)
    let error = #expect(throws: UnknownStepError.self) { try document.findSection(matching: step) }
    #expect(error?.message.hasSuffix("\n  1  Lose one\n  2  Lose one of 5\n  Mend  (exercise)\n  end") == true)
  }

  @Test("a speaker note is not treated as prose") func note() throws { #expect(try LabDocument(text).prose == [1, 8]) }
}

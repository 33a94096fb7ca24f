import LabFiles
import SimBase
import Testing

@testable import Lessons

@Suite struct ReleasedLessonTests {
  @Test("lesson 110 accepts the progress that was stored with its earlier Traefik") func rewordedLesson() throws {
    let lesson = try #require(Lesson(builtIn: "110-behind-a-reverse-proxy.lab.md"))
    let text = lesson.document.source.text.replacing("traefik:v3.6", with: "traefik:v3.1")
    let released = Lesson(try LabDocument(text), at: lesson.path)
    #expect(released.commands != lesson.commands)
    #expect(released.commandHash == lesson.commandHash)
  }
}

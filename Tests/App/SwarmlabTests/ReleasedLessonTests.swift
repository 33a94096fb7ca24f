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

  @Test("a lab that has stored lesson 109 goes on with today's commands") func storedLesson() throws {
    let lesson = try #require(Lesson(builtIn: "109-will-my-stack-survive.lab.md"))
    let text = lesson.document.source.text.replacing(" --format table", with: "")
      .replacing("/^Assumed/", with: "/^Images/").replacing(
        "--seeds 1 | head -2", with: "--seeds 1 --format summary | head -2")
    #expect(Lesson(try LabDocument(text), at: lesson.path).rewordedVersion == lesson)
    #expect(Lesson(try LabDocument(lesson.document.source.text + "My note.\n"), at: lesson.path).rewordedVersion == nil)
  }
}

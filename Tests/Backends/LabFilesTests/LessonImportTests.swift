import ClusterControl
import InProcessBackend
import OSSupport
import SimBase
import Testing

@testable import LabFiles

@Suite struct LessonImportTests {
  private struct Imported {
    var lesson: ImportedLesson
    var document: LabDocument

    var visible: [LabCommand] { document.commands.filter { !$0.isSetup } }

    func hasNotice(_ text: String) -> Bool { lesson.notices.contains { $0.includes(text) } }
  }

  /// Imports a lesson, and expects the result to pass `lab run` and `lab test`.
  private func importLesson(_ name: String = "", in folder: TemporaryLessonFolder) throws -> Imported {
    defer { withExtendedLifetime(folder) {} }
    var lesson = try ImportedLesson.read(folder.path + "/" + name, pictureFolder: "pictures")
    let text = try lesson.recordLabFile(named: "a") { try InProcessBackend($0, seed: $1) }
    let document = try LabDocument(try #require(text))
    let report = LabRunner(document, file: "a", on: try InProcessBackend(document, seed: 7)).runToEnd()
    #expect(report.isPassed, "\(report.text)")
    let result = try LabTestResult.testLab(document, file: "a", seeds: [7]) { try InProcessBackend(document, seed: $0) }
    #expect(result.isPassed, "\(result.text)")
    return Imported(lesson: lesson, document: document)
  }

  @Test("a post's underlined headings become its title and steps, and its reference links hold") func underlines()
    throws
  {
    let post =
      "Start\n=====\nRead [this][a].\n\nFirst\n-----\n```sh\necho a\n```\n```yaml\na: 1\n---\n```\n[a]: https://a.example"
    let document = try importLesson("a.md", in: TemporaryLessonFolder(["a.md": post])).document
    #expect(document.title == "Start")
    #expect(document.sections.map(\.title) == ["First"])
    #expect(document.source.text.includes("Read [this](https://a.example)."))
    #expect(document.source.text.includes("a: 1\n---\n"))
  }

  @Test("a Play with Docker post keeps its terminals, pictures and quiz", arguments: ["\n", "\r\n"])
  func post(lineEnd: String) throws {
    let post = """
      \u{FEFF}---
      layout: post
      title: "Swarm: a start"
      terms: 2
      ---
      ![Nodes](/images/a.gif) Paste the join command, and open [the site](/){:data-term=".term2"}{:data-port="80"}.
      1. Begin:
         ```.term1
         docker swarm init \\
           --advertise-addr $(hostname -i)
         git clone https://example.com/app
         docker node rm <id>
         docker node ls --format '{% raw %}{{.Hostname}}{% endraw %}'
         ```
      ```.term2
      docker run -it alpine sh
      touch /inside
      exit
      hostname
      ```
      {:.quiz}
      How many?
      - ( ) One
      - (x) Two
      """.replacing("\n", with: lineEnd)
    let result = try importLesson(
      "_posts/a.md", in: TemporaryLessonFolder(["_posts/a.md": post, "images/a.gif": "GIF89a"]))
    #expect(result.document.title == "Swarm: a start")
    #expect(result.visible.suffix(2).map(\.expected) == [["node1", "node2"], ["node2"]])
    #expect(result.document.questions.first?.options.map(\.isCorrect) == [false, true])
    #expect(result.document.pictureTargets == ["pictures/images/a.gif"])
    for notice in [
      "a.md:11: `git clone", "placeholder", "interactive", "`touch /inside` is not run", "http://node2:80/",
    ] {
      #expect(result.hasNotice(notice), "\(notice)")
    }
    #expect(ImportedLesson.recognizes(LabFileText(post)))
  }

  @Test("a scenario keeps its hosts, scripts, assets, checks, tips and solutions") func scenario() throws {
    let folder = try TemporaryLessonFolder([
      "index.json": """
      {"title": "Two hosts", "details": {"intro": {"background": "back.sh", "foreground": "front.sh"},
       "steps": [{"title": "Join", "text": "1.md", "verify": "1.sh"}, {"text": "2.md", "verify": "2.sh"}],
       "finish": {"text": "end.md"}, "assets": {"host01": [{"file": "*.txt", "target": "~/"}]}}}
      """,
      "assets/a.txt": "> $HOME\nEOF\n```\n", "assets/b.txt": "it's",
      "back.sh": "#!/bin/bash\nset -e\ncd /tmp\ngit pull\ntrue; podman ps; systemctl stop docker\ndocker swarm init\n",
      "front.sh": "NAME=web",
      "1.md": """
      Count with `cat a.txt b.txt | wc -c`{{exec}}, and try `echo $NAME`{{copy}}.

      `token=$(ssh -o StrictHostKeyChecking=no [[HOST_IP]] "docker swarm join-token -q worker")`{{execute HOST2}}
      ```
      docker swarm join [[HOST_IP]]:2377 --token $token
      ```{{execute HOST2}}
      >>Who joined?<<
      (*) host02
      ( ) host01
      """,
      "1.sh": "docker node ls | grep host02",
      "2.md": """
      <details><summary>Tip</summary>Use touch.</details>
      <details><summary>Solution</summary>

      `touch /made`{{exec}}
      </details>
      """,
      "2.sh": "if [ -f /made ]; then echo done; fi", "end.md": "`ls /made`{{exec}}",
    ])
    let result = try importLesson(in: folder)
    #expect(result.document.sections.map(\.title) == ["Join", "Step 2", "Finish"])
    #expect(
      result.visible.map(\.expected) == [["20"], ["web"], [], ["This node joined a swarm as a worker."], ["..."]])
    #expect(
      result.document.checks.map { result.document.solution(of: $0)?.commands.first?.script } == [nil, "touch /made"])
    #expect(result.document.hints.map(\.text) == ["**Tip** Use touch."])
    #expect(result.document.questions.map(\.text) == ["Who joined?"])
    #expect(result.hasNotice("back.sh:4: `git pull` is not run"))
  }

  @Test("shell blocks are commands in a page that marks none, and a failure is listed") func shellBlocks() throws {
    let page =
      "# Plain\n~~~bash\n$ echo new\nold\n$ cat gone\ncat: gone: No such file or directory\n~~~\n```check\nnot ours\n```\n"
    let result = try importLesson("a.md", in: TemporaryLessonFolder(["a.md": page]))
    #expect(result.visible.map(\.expected.last) == ["new", "[exit 1]"])
    #expect(result.hasNotice("a.md:5: `cat gone` fails in a lab"))
  }

  @Test("a command that would wait for Ctrl+C is changed so that it ends") func blockingCommands() throws {
    let page = "```docker run --name web nginx\ndocker logs -f web\nsleep 1d\n```{{exec}}"
    let result = try importLesson("a.md", in: TemporaryLessonFolder(["a.md": page]))
    #expect(result.visible.map(\.script) == ["docker run --detach --name web nginx", "docker logs web"])
    #expect(result.lesson.notices.count { $0.includes("does not end by itself") } == 3)
  }

  @Test("nothing outside a scenario's folder is read") func confinement() throws {
    let folder = try TemporaryLessonFolder([
      "index.json": """
      {"details": {"steps": [{"text": "1.md", "verify": "../out"}, {"text": "link"}],
       "assets": {"host01": [{"file": "../../out"}, {"file": "**"}]}}}
      """,
      "1.md": "![a](../out) `true`{{exec}}", "assets/a": "a", "../out": "GIF89a private",
    ])
    try folder.link("link", to: "../out")
    try folder.link("assets/up", to: "../..")
    try folder.link("assets/loop", to: ".")
    let result = try importLesson(in: folder)
    #expect(!result.document.source.text.includes("private") && result.lesson.pictures.isEmpty)
    #expect(result.lesson.notices.count { $0.includes("outside the lesson's folder") } == 5)
  }

  @Test("a lesson with too many commands is refused before any of them runs") func commandLimit() throws {
    let folder = try TemporaryLessonFolder(["a.md": "```sh\n" + String(repeating: "true\n", count: 1_001) + "```"])
    let error = #expect(throws: LabError.self) { try ImportedLesson.read(folder.path + "/a.md", pictureFolder: "p") }
    #expect(error?.description.includes("more than 1000 commands") == true)
  }

  @Test("an index that is not a scenario is refused", arguments: ["", "{", "[]", #"{"details": {"steps": 1}}"#])
  func invalidIndex(text: String) throws {
    let folder = try TemporaryLessonFolder(["index.json": text])
    #expect(throws: LabError.self) { try ImportedLesson.read(folder.path, pictureFolder: "pictures") }
  }
}

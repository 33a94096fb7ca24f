import OSSupport
import SimBase
import Testing

@testable import LabFiles

@Suite("Importing the files beside a tutorial") struct TutorialFolderTests {
  private let site = [
    "web/Dockerfile": "FROM nginx:alpine\nCOPY . /usr/share/nginx/html/\n", "web/index.html": "<p>mine</p>\n",
  ]

  private func shell(_ commands: String...) -> String { "```sh\n\(commands.joined(separator: "\n"))\n```\n" }

  @Test(
    "a build gets its context, however the text reaches the folder",
    arguments: [
      "docker build -q -t site ./web", "cd web && docker build -q -t site .", "./build.sh",
      "git clone https://example.com/ana/lesson.git\ncd lesson\ndocker build -q -t site web",
      "git clone https://example.com/ana/lesson demo && cd demo/web\ndocker build -q . -t site",
      "cd lesson/web\ndocker build -q -t site .",
    ])
  func buildContext(build: String) throws {
    let files = site.merging(["build.sh": "#!/bin/sh\ndocker build -q -t site web\n", "notes.txt": "unused"]) { $1 }
    let markdown = shell(build, "docker service create -q --name web -p 80:80 site", "curl -s localhost")
    let result = try ImportedTutorial(markdown, files: files)
    #expect(result.passes && result.text.includes("curl -s localhost\n<p>mine</p>"), "\(result.text)")
    #expect(!result.text.includes("unused"))
  }

  @Test("a tutorial that never pushes its image gets one node") func localImage() throws {
    let result = try ImportedTutorial(shell("docker build -q -t site web", "docker service ls"), files: site)
    #expect(result.text.includes("nodes: [node1]"))
  }

  @Test("a download is taken from the folder only if it is from the same repository", arguments: ["lesson", "other"])
  func download(repository: String) throws {
    let url = "https://raw.githubusercontent.com/ana/\(repository)/main/web/index.html"
    let result = try ImportedTutorial(shell("wget \(url)", "cat index.html"), files: site)
    #expect(result.passes == (repository == "lesson"), "\(result.text)")
  }

  @Test(arguments: ["wget -O page URL", "curl -L URL -o page", "curl -fsSLo page URL", "curl URL > page"])
  func aDownloadMayNameItsFile(command: String) throws {
    let url = "https://raw.githubusercontent.com/ana/lesson/main/web/index.html"
    let result = try ImportedTutorial(shell(command.replacing("URL", with: url), "cat page"), files: site)
    #expect(result.passes, "\(result.text)")
  }

  @Test("a stack file brings the files that it names") func stackFile() throws {
    let stack = """
      services:
        web:
          image: nginx:alpine
          ports: ["80:80"]
          configs: [{source: page, target: /usr/share/nginx/html/index.html}]
      configs:
        page: {file: ../web/index.html}

      """
    let result = try ImportedTutorial(
      shell("docker stack deploy -c deploy/stack.yml app", "curl -s localhost"),
      files: site.merging(["deploy/stack.yml": stack]) { $1 })
    #expect(result.passes && result.text.includes("curl -s localhost\n<p>mine</p>"), "\(result.text)")
  }

  @Test("the folder does not stand in for another repository") func otherRepository() throws {
    let markdown = shell("git clone https://example.com/ana/other", "cd other", "docker build -q -t site web")
    let result = try ImportedTutorial(markdown, files: site)
    #expect(!result.passes && !result.text.includes("mine"), "\(result.text)")
  }

  @Test("a folder that the text makes is not taken from the tutorial's folder") func madeFolder() throws {
    let result = try ImportedTutorial(shell("mkdir web", "cd web", "echo new > index.html", "ls ./"), files: site)
    #expect(result.passes && !result.text.includes("mine"), "\(result.text)")
  }

  @Test("hidden, ignored and outside files and private keys stay out of the lesson") func secrets() throws {
    let secrets = [
      ".git/config", ".env", "web/.env", "web/local.txt", "web/draft.txt", "../outside.txt",
    ].map { ($0, "hunter2\n") }
    let others = [
      ".gitignore": "local.txt\n", "web/.dockerignore": "draft.txt\n",
      "web/id.pem": "-----BEGIN PRIVATE KEY-----\nhunter2\n",
    ]
    let result = try ImportedTutorial(
      shell("docker build -q -t site web", "cat .env .git/config web/local.txt ../outside.txt", "ls .git/"),
      files: site.merging(secrets) { $1 }.merging(others) { $1 },
      links: ["web/out.txt": "../../outside.txt", "web/git": "../.git", "web/loop": "."])
    #expect(!result.passes && result.text.includes("mine") && !result.text.includes("hunter2"), "\(result.text)")
    #expect(result.text.includes("web/id.pem is left out: it holds a private key"))
  }

  @Test("ignore files with a comment in Latin-1 still keep their files out") func latinIgnoreFiles() throws {
    let lesson = try TemporaryLessonFolder(["local.txt": "hunter2\n"])
    for name in [".gitignore", ".dockerignore"] {
      try Files.write([0x23, 0xE9, 0x0A] + Array("local.txt\n".utf8), to: lesson.path + "/" + name)
    }
    let folder = TutorialFolder(ConfinedFolder(path: lesson.path))
    #expect(folder.files(below: "") == [])
    #expect(folder.dockerIgnoreFile(in: "").excludes("local.txt"))
  }

  @Test("a Dockerfile in the text does not bring all that lies beside the page") func savedPage() throws {
    let markdown = "```dockerfile\nFROM alpine\nCOPY . /app\n```\n" + shell("docker build -q -t app .", "ls ./")
    let result = try ImportedTutorial(markdown, files: ["diary.txt": "hunter2\n"])
    #expect(result.passes && !result.text.includes("hunter2"), "\(result.text)")
  }
}

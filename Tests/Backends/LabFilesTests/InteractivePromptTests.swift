import InProcessBackend
import Testing

@testable import LabFiles

@Suite struct InteractivePromptTests {
  private let history = ShellHistory(["docker ps", "ls /etc", "ls /etc", " ", "cat 'my file'"])

  @Test(
    "a history reference is replaced by the command that it names",
    arguments: [
      ("sudo !!", "sudo cat 'my file'"), ("rm !$", "rm 'my file'"), ("!1 -a", "docker ps -a"),
      ("!-2|wc", "ls /etc|wc"), ("true;!doc", "true;docker ps"),
    ])
  func expansion(line: String, expected: String) throws {
    #expect(try history.expandingReferences(in: line) == expected)
  }

  @Test(
    "other exclamation marks stay as they are",
    arguments: [
      "echo '!!' \"!!\" \\!\\!", "! true", "kill $!", "--constraint node.role!=manager", "[ a != b ]", "ls [!a]*",
      "echo pass!word hi!", "echo ${!name} $((!1))", "ls # !!",
    ])
  func literalText(line: String) throws {
    #expect(try history.expandingReferences(in: line) == line)
  }

  @Test(
    "a reference that cannot be expanded is an error",
    arguments: ["!4", "!0", "!-4", "!nothing", "!!:2", "!-9223372036854775808", "!99999999999999999999"])
  func badReference(line: String) {
    #expect(throws: ShellHistory.ExpansionError.self) { try history.expandingReferences(in: line) }
  }

  @Test("commands keep their numbers when old ones are dropped") func numbering() throws {
    var history = ShellHistory()
    for number in 1...600 { history.append("echo \(number)") }
    #expect(history.commands.count == 500)
    #expect(history.listing(last: 1) == "  600  echo 600\n")
    #expect(try history.expandingReferences(in: "!101") == "echo 101")
  }

  @Test("a pasted prompt is told from the start of a command") func pastedPrompts() {
    for line in ["[root@node1 ~]# ls $ a", "docker@node1:~/app$ ls $ a", " node1#  ls $ a"] {
      #expect(PastedCommandLine(line)?.host == "node1")
      #expect(PastedCommandLine(line)?.command == "ls $ a")
    }
    #expect(PastedCommandLine("$ ls")?.command == "ls")
    for line in ["# rm -r /", "> file", "$program a", "echo $ a", "[ a ] # b", "ls # all"] {
      #expect(PastedCommandLine(line) == nil)
    }
  }

  @Test("ssh and scp reach nodes from every prompt, unless a fault is in the way") func ssh() throws {
    let document = try LabDocument(
      """
      # SSH

      nodes: {managers: 1, workers: 1}

      ```console
      $ mkdir -p site/css; echo a >site/css/a; scp -r site deploy@worker1: && scp deploy@worker1:site/css/a manager1:/tmp/b
      $ echo piped | ssh -o BatchMode=yes deploy@manager1 'hostname; pwd; cat - /tmp/b; exit 7'; echo $?
      manager1
      /home/deploy
      piped
      a
      7
      [root@worker1 ~]# echo 'docker node ls -q | wc -l' | ssh manager1; scp manager1:none .; ssh example.org; echo $?
      2
      scp: /root/none: No such file or directory
      ssh: Could not resolve hostname example.org: a lab's prompt reaches only the lab's nodes
      255
      $ swarmlab chaos partition 'manager1 | worker1' >/dev/null; ssh worker1 hostname
      worker1
      [root@worker1 ~]# ssh manager1 true; echo $?
      ssh: connect to host manager1 port 22: Connection timed out
      255
      ```
      """)
    let report = LabRunner(document, file: "ssh", on: try InProcessBackend(document, seed: 7)).runToEnd()
    #expect(report.isPassed, "\(report.text)")
  }

  @Test("a command that names an engine is answered by that engine, or fails") func engineAddresses() throws {
    let document = try LabDocument(
      """
      # Engines

      nodes: {managers: 1, workers: 1}

      ```console
      $ docker -H tcp://worker1:2375 info -f '{{.Name}}'; DOCKER_HOST=ssh://me@worker1 docker info -f '{{.Name}}'
      worker1
      worker1
      $ for host in tcp://other unix:///other.sock; do docker -H $host ps 2>/dev/null || echo failed; done
      failed
      failed
      [root@worker1 ~]# for host in worker1 localhost unix:///var/run/docker.sock; do docker -H $host info -f '{{.Name}}'; done
      worker1
      worker1
      worker1
      [root@manager1 ~]# docker -H tcp://worker1:2375 ps || echo failed
      swarmlab: a node's prompt reaches only its own engine; use the prompt of worker1 or of the laptop
      Cannot connect to the Docker daemon at tcp://worker1:2375. Is the docker daemon running?
      failed
      ```
      """)
    let report = LabRunner(document, file: "engines", on: try InProcessBackend(document, seed: 7)).runToEnd()
    #expect(report.steps.count == 4)
    #expect(report.isPassed, "\(report.text)")
  }
}

import ClusterControl
import InProcessBackend
import OSSupport
import SimBase
import Testing

@testable import LabFiles

@Suite("Importing an ordinary Markdown tutorial") struct TutorialImportTests {
  @Test("prompts name the machines, and the author's addresses and token become the lab's", arguments: ["\n", "\r\n"])
  func prompts(lineEnd: String) throws {
    let markdown = """
      ```
      ana@boss:~$ sudo docker swarm init --advertise-addr 192.168.33.10
      Swarm initialized: current node (dxn1zf6l61qsb1josjja83ngz) is now a manager.

          docker swarm join --token SWMTKN-1-abc 192.168.33.10:2377
      ```
      ```console
      hand$ docker swarm join --token SWMTKN-1-abc 192.168.33.10:2377
      boss$ docker node ls --format '{{.Hostname}} {{.Status}}'
      boss$ docker service create -q --name web -p 80:80 nginx:alpine
      boss$ curl -s http://192.168.33.11 | grep title
      ```
      """
    let result = try ImportedTutorial(markdown.replacing("\n", with: lineEnd))
    #expect(result.passes && result.text.includes("nodes: [boss, hand]"))
    #expect(result.text.includes("boss Ready\nhand Ready") && result.text.includes("<title>Welcome to nginx!"))
  }

  @Test("a text that assumes a swarm gets one, with the machines of the option") func assumedSwarm() throws {
    let markdown = "We go on.\n\n    docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'\n"
    let result = try ImportedTutorial(markdown, nodes: ["manager1", "manager2", "worker1"])
    #expect(result.passes && result.text.includes("manager1 Leader\nmanager2 Reachable\nworker1"))
    #expect(try ImportedTutorial(markdown).text.includes("nodes: [node1, node2, node3]"))
    #expect(throws: LabError.self) { try ImportedTutorial(markdown, nodes: ["a", "a"]) }
  }

  @Test(
    "a text that begins without a swarm gets guessed machines only if its steps need them",
    arguments: [
      ("docker info", "node1"), ("docker swarm init; docker node ls", "node1"),
      ("docker swarm init; docker node inspect node1", "node1"),
      ("docker swarm init; docker node inspect manager1", "manager1"),
      ("docker swarm init; docker node promote worker1", "manager1, worker1"),
      ("docker swarm init; docker swarm join --token <token> <ip>:2377", "node1, node2, node3"),
      ("docker swarm init; docker service create -q --constraint node.role==worker nginx", "node1, node2, node3"),
    ])
  func guessedMachines(commands: String, nodes: String) throws {
    let markdown = """
      ```console
      $ docker service ls
      Error response from daemon: This node is not a swarm manager. Use "docker swarm init" or "docker swarm join"
      $ \(commands.replacing("; ", with: "\n$ "))
      ```
      """
    let result = try ImportedTutorial(markdown)
    #expect(result.passes && result.text.includes("nodes: [\(nodes)]"), "\(result.text)")
  }

  @Test("an error that the text does not show adds no machine") func unshownErrorOnOneNode() throws {
    let result = try ImportedTutorial("```sh\ndocker node ls\ndocker swarm init\ndocker node ls\n```\n")
    #expect(result.lesson.unfinishedStepCount == 1 && result.text.includes("nodes: [node1]"), "\(result.text)")
  }

  @Test("commands run wherever a list or a prompt has them, and a port that is used again is freed")
  func listsAndPorts() throws {
    let markdown = """
      ```
      $> docker swarm init --listen-addr <<manager address>>:2377
      $> docker node update --label-add zone=a node1  # for the next step
      $> env | grep -c ^PWD=
      ```
      - `docker service create -q --name first -p 80:80 nginx:alpine`
      - ```
        docker service create -q --name second -p 80:80 httpd:alpine
        ```
      - `docker service ls --format '{{.Name}} is left'`
      """
    let result = try ImportedTutorial(markdown)
    #expect(result.passes && result.text.includes("nodes: [node1]"), "\(result.text)")
    #expect(result.text.includes("\nsecond is left") && !result.text.includes("first is left"))
  }

  @Test("files are written, while fragments, output and diagrams stay text") func files() throws {
    let markdown = """
      ```
      docker host1      docker host2
      +----------+      +----------+
      ```
      ```sh
      docker swarm init
      ```
      Save this as `index.html`:
      ```html
      <p>mine</p>
      ```
      ```dockerfile
      FROM nginx:alpine
      COPY index.html /usr/share/nginx/html/
      ```
      ```yaml
      services:
        web: {image: site, ports: ["80:80"]}
      ```
      Later you may add this to docker-compose.yml:
      ```yaml
      deploy:
        replicas: 2
      ```
      ```sh
      docker build -q -t site .
      docker stack deploy -c site.yml demo
      docker service ls
      ID            NAME      MODE
      7a8b9c0d1e2f  demo_web  replicated
      curl -s localhost
      docker rm 7a8b9c0d1e2f
      ```
      """
    let result = try ImportedTutorial(markdown)
    #expect(result.passes && result.text.includes("curl -s localhost\n<p>mine</p>"), "\(result.text)")
    #expect(result.lesson.commands.count { !$0.isLeftOut } == 8)
    #expect(!result.text.includes("> docker-compose.yml"))
  }

  @Test("an error is expected only if the source shows it") func errors() throws {
    let command = "```console\n$ docker swarm init\n$ docker swarm init\n"
    let shown = try ImportedTutorial(
      command + "Error response from daemon: This node is already part of a swarm. Use it\n```\n")
    #expect(shown.passes && shown.lesson.unfinishedStepCount == 0)
    let unshown = try ImportedTutorial(
      "```sh\ndocker swarm init\ndocker swarm init --autolock\ngrep -q absent /etc/hosts\n```\n")
    #expect(!unshown.passes && unshown.lesson.unfinishedStepCount == 2)
  }

  @Test("docker-machine's commands lead to the lesson's nodes") func machines() throws {
    let markdown = """
      ```bash
      docker-machine create -d virtualbox vm1
      docker-machine create -d virtualbox vm2
      docker-machine ssh vm1 "docker swarm init --advertise-addr $(docker-machine ip vm1)"
      docker-machine ssh vm2
      docker swarm join --token <token> <ip>:2377
      hostname
      exit
      docker node ls -q | wc -l
      ```
      """
    let result = try ImportedTutorial(markdown)
    #expect(
      result.passes && result.text.includes("# hostname\nvm2") && result.text.includes("wc -l\n2"), "\(result.text)")
  }

  @Test(
    "a failure counts even if the command ends with status 0",
    arguments: [
      "curl localhost:81 | wc -l", "docker stack deploy -c stack.yml app",
      "docker service create --name job alpine false",
    ])
  func failureWithStatusZero(command: String) throws {
    let stack = "services:\n  job: {image: alpine, command: 'false'}\n"
    let result = try ImportedTutorial("```sh\ndocker swarm init\n\(command)\n```\n", files: ["stack.yml": stack])
    #expect(!result.passes && result.lesson.unfinishedStepCount == 1, "\(result.text)")
  }

  @Test("a repeated command stays text, and a variant replaces the service of the same name") func repeats() throws {
    let markdown = """
      ```sh
      docker swarm init
      docker service create
      docker service create -q --name web nginx:alpine
      docker service create -q --name web --mode global nginx:alpine
      docker swarm init --advertise-addr 192.168.0.5
      docker service ls --format '{{.Mode}}'
      ```
      """
    let result = try ImportedTutorial(markdown)
    #expect(result.passes && result.text.includes("# docker service rm web\nweb\n"), "\(result.text)")
    #expect(result.text.includes("'{{.Mode}}'\nglobal") && result.text.includes("it repeats a.md:2"))
    #expect(result.lesson.commands.count(where: \.isLeftOut) == 2)
  }

  @Test("placeholders and the author's IDs become the names of what the lesson has created") func placeholders() throws
  {
    let markdown = """
      ```console
      $ docker service create -q --name web nginx:alpine
      $ docker service ls
      ID            NAME  MODE        REPLICAS
      k2j4h6g8f0d1  web   replicated  1/1
      $ docker service ps k2j4h6g8f0d1
      $ docker service scale <SERVICE-ID>=<NUMBER-OF-TASKS>
      $ docker service update -q -d --env-add SERVICE_NAME=a SERVICE_NAME
      $ docker node update --availability drain <node-id>
      $ docker service rm <service name>
      $ docker service logs <service name>
      ```
      """
    let result = try ImportedTutorial(markdown)
    let scripts = result.lesson.commands.filter { $0.role == .visible && !$0.isLeftOut }.map(\.script)
    #expect(result.passes, "\(result.text)")
    #expect(
      scripts.dropFirst(2) == [
        "docker service ps web", "docker service scale web=3",
        "docker service update -q -d --env-add SERVICE_NAME=a web", "docker node update --availability drain node3",
        "docker service rm web",
      ])
  }

  @Test("a push reaches the lab's Docker Hub, from which the other nodes pull") func push() throws {
    let markdown = """
      ```sh
      docker build -q -t <your-username>/site .
      docker login
      docker push <your-username>/site
      docker service create -q --name web --mode global <your-username>/site
      docker service ls --format '{{.Image}} {{.Replicas}}'
      ```
      """
    let result = try ImportedTutorial(markdown, files: ["Dockerfile": "FROM nginx:alpine\n"])
    #expect(result.passes && result.text.includes("student/site:latest 3/3"), "\(result.text)")
  }

  @Test("a placeholder counts in any brackets", arguments: ["<username>", "[username]", "{your-username}"])
  func brackets(placeholder: String) throws {
    let markdown = """
      ```sh
      docker pull -q alpine
      docker tag alpine \(placeholder)/app
      docker run --rm alpine echo [some value]
      echo "<your-password>" >password.txt
      ```
      """
    let result = try ImportedTutorial(markdown)
    let scripts = result.lesson.commands.filter { !$0.isLeftOut }.map(\.script)
    #expect(scripts.dropFirst() == ["docker tag alpine student/app", #"echo "<your-password>" >password.txt"#])
    #expect(result.lesson.notices.contains { "\($0)".includes("`<your-password>` looks like a placeholder") })
  }

  @Test(
    "each address of a login is a node", arguments: [["203.0.113.7", "203.0.113.5"], ["<manager-ip>", "[worker ip]"]])
  func loginsByAddress(hosts: [String]) throws {
    let markdown = """
      ```sh
      ssh root@\(hosts[1])
      docker volume create early
      ssh root@\(hosts[0])
      docker swarm init
      ssh root@\(hosts[1])
      docker swarm join --token SWMTKN-1-abc 203.0.113.7:2377
      docker volume inspect early
      ```
      """
    let result = try ImportedTutorial(markdown)
    #expect(result.passes, "\(result.text)")
    #expect(result.lesson.commands.filter { $0.script.hasPrefix("docker volume") }.map(\.node) == [2, 2])
  }

  @Test("a script may form the swarm") func swarmFromScript() throws {
    let markdown = "```sh\nchmod +x init.sh\n./init.sh\ndocker node ls\n```\n"
    let result = try ImportedTutorial(markdown, files: ["init.sh": "#!/bin/sh\ndocker swarm init >/dev/null\n"])
    #expect(result.passes, "\(result.text)")
    #expect(!result.lesson.commands.contains { $0.script == "docker swarm init" })
  }

  @Test(
    "a download lands where its options say",
    arguments: [
      ("wget -P conf", "conf/a.txt"), ("wget --directory-prefix=conf", "conf/a.txt"),
      ("wget --output-document=b.txt", "b.txt"), ("curl -O --output-dir conf", "conf/a.txt"),
    ])
  func downloadOptions(command: String, path: String) throws {
    let url = "https://raw.githubusercontent.com/ana/lesson/main/a.txt"
    let result = try ImportedTutorial("```sh\n\(command) \(url)\ngrep . \(path)\n```\n", files: ["a.txt": "sent\n"])
    #expect(result.passes && result.text.includes("grep . \(path)\nsent"), "\(result.text)")
  }

  @Test("an unset variable is a placeholder, and a stack's first service fills one") func variables() throws {
    let markdown = """
      ```sh
      docker stack deploy -c stack.yml ${STACK_NAME}
      docker service scale -d ${SERVICE_NAME}=2
      NETWORK_NAME=mine
      docker network create $NETWORK_NAME
      ```
      """
    let result = try ImportedTutorial(markdown, files: ["stack.yml": "services:\n  web: {image: nginx:alpine}\n"])
    #expect(result.passes && result.text.includes("my-stack_web scaled to 2"), "\(result.text)")
    #expect(result.text.includes("# docker network create $NETWORK_NAME"))
  }

  @Test("output that the source shows for a working command does not excuse an error") func shownProgress() throws {
    let markdown = "```console\n$ docker push ana/absent\nThe push refers to repository [docker.io/ana/absent]\n```\n"
    #expect(try !ImportedTutorial(markdown).passes)
  }

  @Test("a build that lacks a program fails the lesson") func failingBuild() throws {
    let files = ["Dockerfile": "FROM alpine\nRUN sudo true\n"]
    #expect(try !ImportedTutorial("```sh\ndocker build -t app .\ndocker ps\n```\n", files: files).passes)
  }

  @Test("a tutorial of which only the set-up runs gives no lesson") func onlySetup() throws {
    let folder = try TemporaryLessonFolder(["a.md": "```sh\ndocker service ps <service>\n```\n"])
    defer { withExtendedLifetime(folder) {} }
    var lesson = try ImportedLesson.read(folder.path + "/a.md", pictureFolder: "pictures")
    #expect(try lesson.recordLabFile(named: "a") { try InProcessBackend($0, seed: $1) } == nil)
  }

  @Test("commands and files are found with little markup, and sample output adds no machine") func littleMarkup() throws
  {
    let markdown = """
      ```
      [root@~]# docker swarm init
      ```
      <pre>
      To add a worker to this swarm, run the following command:

          docker swarm join --token SWMTKN-1-abc 192.168.65.3:2377
      </pre>

      motd.txt
      ```
      hello
      ```
      docker config create --label a=b motd motd.txt

      docker swarm will keep it -- for good
      """
    let result = try ImportedTutorial(markdown)
    #expect(result.passes && result.text.includes("nodes: [node1]"), "\(result.text)")
    #expect(result.lesson.commands.count == 3)
  }

  @Test("a machine that the text stops is down in the lesson") func stoppedMachine() throws {
    let markdown = """
      ```sh
      docker-machine create a1 --driver virtualbox
      docker-machine create b1 --driver virtualbox
      ssh ana@<public-ip>
      ssh -i key.pem ana@a1.example.com
      docker swarm init
      docker node ls -q
      docker-machine kill b1
      docker node ls --format '{{.Hostname}} {{.Status}}'
      docker-machine start b1
      docker node ls --format '{{.Hostname}} is {{.Status}}'
      ```
      """
    let result = try ImportedTutorial(markdown)
    #expect(result.passes && result.text.includes("b1 Down") && result.text.includes("b1 is Ready"), "\(result.text)")
  }
}

import Foundation
import Testing

/// Commands that could cost users their work: by replacing a lab, meaning another one, or undoing too much.
@Suite struct KeptWorkTests {
  private static let twoLabs = """
    swarmlab up --workers 1 >&2; swarmlab up --name other --bare --node elsewhere >&2
    eval "$(swarmlab env elsewhere --name other --shell bash)"

    """

  @Test func anIncidentRenamesTheUsersLabWhichOutlivesIt() throws {
    let lines = try Command().script(
      """
      swarmlab up --workers 0 >&2; echo x | swarmlab docker config create my-work - >&2
      swarmlab lab incident --seed 1 --only forgotten-drain --start one.lab.md 2>&1 | grep -o 'kept as [a-z-]*'
      swarmlab down >&2; swarmlab up --name lab-kept >&2; swarmlab docker --name lab-kept config ls --format '{{.Name}}'
      """
    ).lines
    #expect(lines == ["kept as lab-kept", "my-work"])
  }

  @Test func aKeptLabKeepsItsNameWhenAnIncidentReplacesAnother() throws {
    let lines = try Command().script(
      """
      printf '%s\\n' 'nodes: {managers: 1, workers: 0}' '```console' '$ true' '```' >a.lab.md
      { swarmlab up --workers 0; swarmlab docker volume create first; swarmlab lab goto --fresh a.lab.md end
        swarmlab docker volume create second
        swarmlab lab incident --seed 1 --only forgotten-drain --start one.lab.md; } >&2
      for name in lab-kept lab-kept2; do
        swarmlab up --name $name >&2; swarmlab docker --name $name volume ls -q; swarmlab down --name $name >&2
      done
      """
    ).lines
    #expect(lines == ["first", "second"])
  }

  @Test(arguments: [0, 1, 4]) func aLabKeepsItsNameIfItsSuccessorCannotBeWritten(blocks: Int) throws {
    let lines = try Command().script(
      """
      printf '%s\\n' 'nodes: {managers: 1, workers: 2}' '```console' '$ true' '```' >a.lab.md
      swarmlab up --workers 0 >&2; swarmlab docker volume create work >&2
      (trap '' XFSZ; ulimit -f \(blocks); swarmlab lab goto --fresh a.lab.md end >/dev/null 2>&1) || echo failed
      ls labs; swarmlab up >&2; swarmlab docker volume ls -q
      """
    ).lines
    #expect(lines == ["failed", "lab", "work"])
  }

  @Test func everyReplacedLabIsListedAndOutlivesDown() throws {
    let lines = try Command().script(
      """
      printf '%s\\n' 'nodes: {managers: 1, workers: 0}' '```console' '$ true' '```' >a.lab.md; swarmlab up --workers 0 >&2
      for round in 1 2 3 4; do swarmlab docker volume create work$round >&2; swarmlab lab goto --fresh a.lab.md end >&2; done
      swarmlab down 2>&1 | grep -o 'remain: [^.]*'; echo $(swarmlab ls | awk 'NR > 1 { print $1 }')
      swarmlab up --name lab-kept >&2; swarmlab docker --name lab-kept volume ls -q
      """
    ).lines
    #expect(
      lines == ["remain: lab-kept4, lab-kept3, lab-kept2, lab-kept", "lab-kept lab-kept2 lab-kept3 lab-kept4", "work1"])
  }

  @Test func aLabThatAnEarlierBuildHasHiddenIsListedAndKeepsItsID() throws {
    let lines = try Command().script(
      """
      swarmlab up --workers 0 >&2; swarmlab docker volume create work >&2; swarmlab stop >&2
      mkdir -p labs/.replaced/lab; rm -f labs/lab/sockets; mv labs/lab labs/.replaced/lab/1700000000
      swarmlab ls | awk 'NR > 1 { print $1 }'; test ! -e labs/.replaced
      swarmlab up --workers 0 >&2; (cd labs/lab; swarmlab renew --replaced 1700000000); swarmlab docker volume ls -q
      """
    ).lines
    #expect(lines == ["lab-kept", "work"])
  }

  @Test func aRunningLabAdvisesStopAndAStoppedOneSaysThatDownDeletes() throws {
    let command = try Command()
    try command.run("up", "--workers", "0")
    let running = try command.run("up").error
    #expect(running.contains("`swarmlab stop`") && !running.contains("down"))
    try command.run("stop")
    #expect(try command.run("ports").error.contains("`swarmlab down` deletes it"))
    #expect(try command.run("up", "--empty").error.contains("`swarmlab down` deletes it"))
  }

  @Test func aCommandWithoutANameSaysThatDockerPointsAtAnotherLab() throws {
    let lines = try Command().script(
      Self.twoLabs + """
        swarmlab chaos kill worker1 2>&1; swarmlab chaos heal all --name lab 2>&1
        swarmlab docker info -f '{{.Name}}' 2>&1; swarmlab docker --name lab info -f '{{.Name}}' 2>&1
        """
    ).lines
    let warning =
      "swarmlab: this command acts on lab lab, but docker points at lab other. For that one, add --name other."
    #expect(lines == [warning, "elsewhere", "manager1"])
  }

  @Test(.enabled(if: Command.has("python3"))) func downThenAsksOnATerminal() throws {
    let lines = try Command().script(
      Self.twoLabs + """
        for answer in n y; do
          echo $answer | python3 -c 'import pty; pty.spawn(["swarmlab", "down"])' | grep -o 'Delete lab lab'
          echo $(ls labs)
        done
        """
    ).lines
    #expect(lines == ["Delete lab lab", "lab other", "Delete lab lab", "other"])
  }

  @Test(.enabled(if: Command.has("python3"))) func aTerminalTakesTheOnlyLabUnlessThatDeletesSomething() throws {
    let lines = try Command().script(
      """
      swarmlab up --name demo --workers 0 >&2; trap 'swarmlab down --name demo >&2' EXIT
      typed() { python3 -c 'import pty, sys; pty.spawn(["swarmlab"] + sys.argv[1:])' "$@" </dev/null; }
      for words in status 'docker node ls' 'clock advance 1s' 'clock rewind 1s' down; do
        typed $words | grep -c 'using demo' || true
      done
      swarmlab status >&2 || echo refused; ls labs
      """
    ).lines
    #expect(lines == ["1", "1", "1", "0", "0", "refused", "demo"])
  }

  @Test func shellsThatStartTogetherOrInsideEachOtherKeepTheirPrograms() throws {
    let lines = try Command().script(
      """
      rm docker docker-machine; printf '#!/bin/sh\\necho fine\\n' >docker; chmod +x docker
      job() { swarmlab shell -c 'for i in 1 2 3 4 5; do docker ps; command -v docker-machine >&2 || echo gone; done' || echo failed; }
      for round in 1 2 3; do for i in 1 2 3 4; do job & done; wait; done | cat
      swarmlab shell -c 'swarmlab shell -c "docker ps"'
      """
    ).lines
    #expect(lines == Array(repeating: "fine", count: 61))
  }

  @Test(.enabled(if: Command.has("curl"))) func aRewindLeavesTheCommandOfAnotherClient() throws {
    let lines = try Command().script(
      """
      swarmlab up --workers 0 >&2; eval "$(swarmlab env manager1 --shell bash)"
      echo x | docker config create first - >&2
      curl -sf --unix-socket "${DOCKER_HOST#unix://}" -H 'User-Agent:' -H 'Content-Type: application/json' \\
        -d '{"Name":"second","Data":"eA=="}' http://localhost/configs/create >&2
      swarmlab clock rewind >&2; docker config ls --format '{{.Name}}'
      """
    ).lines
    #expect(lines == ["first"])
  }
}

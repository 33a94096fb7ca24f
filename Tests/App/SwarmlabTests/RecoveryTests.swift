import Foundation
import Testing

@Suite struct RecoveryTests {
  /// Runs a script on a lab with the service `web`, whose folder is `$F`. Only what goes to descriptor 3 is its output.
  private func run(_ script: String) throws -> Command.Result {
    var result = try Command().script(
      """
      exec 3>&1 >/dev/null; ulimit -c 0; F=$SWARMLAB_HOME/lab
      signal() { kill -$1 "$(head -n 1 $F/pid)"; eventually '! swarmlab ls | grep -q running'; }
      services() { swarmlab clock advance 30s; docker service ls --format '{{.Name}}' >&3; }
      swarmlab up --workers 1 --seed 7 --speed 10; swarmlab stop; swarmlab up
      docker service create -d --name web --replicas 2 -p 18090:80 nginx
      \(script)
      """)
    // Another test's lab may take the addresses while this one is stopped.
    result.out = result.lines.filter { !$0.hasPrefix("its loopback addresses") }.joined(separator: "\n")
    return result
  }

  @Test(
    "a missing or truncated lab file is reported, and no service is lost",
    arguments: [
      ("formed", "rm $F/formed"), ("lab.json", "rm $F/lab.json"), ("journal", ": >$F/journal"),
      ("disks", "rm $F/disks"),
      ("journal", "printf xxxx | dd of=$F/journal bs=1 seek=90 conv=notrunc"), ("disks", "cp $F/start $F/disks"),
    ])
  func files(name: String, damage: String) throws {
    let result = try run("swarmlab stop; \(damage); swarmlab up; services; swarmlab stop; swarmlab up 2>&3; services")
    #expect(result.lines == ["web", "web"])
    #expect(result.error.contains("/lab/\(name) "))
  }

  @Test(
    "a corrupt byte in a blob is corrected, and a missing blob loses only one file, which is reported",
    arguments: [
      ("printf x | dd of=$blob bs=1 seek=70 conv=notrunc", "1", "nothing is lost"),
      ("rm $blob", "0", "/numbers in container box on manager1"),
    ])
  func blobs(damage: String, matches: String, words: String) throws {
    let result = try run(
      """
      docker run --name box alpine sh -c 'seq 770000 771000 >/numbers'; swarmlab stop; swarmlab up; swarmlab stop
      blob=$(grep -rl 770010 $F/blobs); \(damage); swarmlab up; swarmlab stop; swarmlab up 2>&3; services
      docker cp box:/numbers numbers; grep -c 770010 numbers >&3 || true
      """)
    #expect(result.lines == ["web", matches])
    #expect(result.error.contains(words))
  }

  @Test("a lost blob of swarm state is restored from its backup copy")
  func raftLog() throws {
    let result = try run(
      """
      seq 770000 771000 | docker config create big -; swarmlab stop; swarmlab up; swarmlab stop
      rm $(grep -rl 770010 $F/blobs | grep -v copy); swarmlab up; services
      """)
    #expect(result.lines == ["web"] && result.error.contains("has been repaired"))
  }

  @Test("a crash is logged and its input quarantined; after a second crash the last change is undone")
  func crash() throws {
    let result = try run(
      """
      docker service create -d --name last nginx; signal ILL
      grep -c 'SIGILL.*last change: POST .*/services/create' $F/log >&3
      swarmlab up; services; swarmlab replay $F/recovery; swarmlab stop
      cat $F/recovery/crashes $F/recovery/crashes >$F/crashes; swarmlab up; services
      """)
    #expect(result.lines == ["1", "last", "web", "web"])
    #expect(result.error.contains("without replaying that input") && result.error.contains("are undone"))
  }

  @Test("a lab with an added node recovers after its server is killed while a client is connected")
  func addedNode() throws {
    let result = try run(
      """
      swarmlab up --workers 2; docker events --since 1h >events & eventually '[ -s events ]'
      signal KILL; swarmlab up; swarmlab exec worker2 docker info -f '{{.Name}}' >&3
      """)
    #expect(result.lines == ["worker2"])
  }

  @Test("a manager with hundreds of tasks of its own starts again")
  func manyTasks() throws {
    let result = try run(
      """
      docker service create -d --name many --replicas 500 --constraint node.role==manager alpine sleep 1d
      swarmlab clock advance 20s; swarmlab stop; swarmlab up 2>&3; services
      """)
    #expect(result.lines == ["many", "web"])
  }

  @Test("a full history is reported and loses no change, and a removed file is deleted from a running lab's folder")
  func fullHistory() throws {
    let result = try run(
      """
      head -c 70000000 /dev/zero >large; docker create --name box alpine; state=$(ls -i $F/disks); docker cp large box:/
      # The state is rewritten with the large file in it. Only the removal can lead to the next rewrite.
      eventually '[ "$(ls -i $F/disks)" != "$state" ]'; docker rm box
      eventually '[ $(du -sm $F | cut -f 1) -le 5 ]'
      docker service create -d --name later nginx; swarmlab replay; signal KILL; swarmlab up; services
      """)
    #expect(result.lines == ["later", "web"] && result.error.contains("limit of 64 MiB"))
  }

  @Test("a build that cannot be stored fails")
  func fullDisk() throws {
    let result = try run(
      "rm -rf $F/blobs; : >$F/blobs; printf 'FROM alpine\\nRUN seq 5000 >/x' | docker build -q - || echo failed >&3")
    #expect(result.lines == ["failed"] && result.error.contains("cannot be kept"))
  }

  @Test("removed files and rotated logs do not outlive the next start")
  func size() throws {
    let result = try run(
      """
      docker run --name box alpine sh -c 'seq 770000 771000 >/numbers'; swarmlab stop; swarmlab up; docker rm box
      docker run --name log --log-opt max-size=2k alpine sh -c 'for i in 1 2 3; do seq 50; sleep 8; done'
      docker logs log >before; swarmlab stop; swarmlab up
      docker logs log | diff before - >&3; grep -rl 770010 $F >&3 || true
      """)
    #expect(result.lines == [])
  }

  @Test(
    "a fault during a long clock advance is active when acknowledged, and restarting a running node loses no request")
  func faults() throws {
    let result = try run(
      """
      swarmlab clock advance 30s; swarmlab chaos restart all; swarmlab clock advance 1m
      swarmlab load http://manager1:18090/ --for 1s | grep -c ' 0 lost' >&3
      swarmlab clock advance 9000d & eventually 'swarmlab clock | grep -q advancing'
      swarmlab chaos kill worker1; swarmlab chaos ls | grep -c 'kill worker1' >&3; swarmlab clock pause
      """)
    #expect(result.lines == ["1", "1"])
  }
}

import Foundation
import Testing

@Suite struct AccessTests {
  @Test("two labs of one seed have different TLS keys")
  func keys() throws {
    let result = try Command().script(
      """
      for lab in 1 2; do
        { swarmlab up --empty --seed 7; docker-machine -s $PWD/$lab create vm; swarmlab down; } >&2
        cksum <$lab/machines/vm/key.pem
      done
      """)
    #expect(Set(result.lines).count == 2)
  }

  @Test(
    "port 2375 accepts the lab's owner, and other users only with the flag that its error names",
    .enabled(if: Command.requiresClients && getuid() == 0, "`make run SUITE=clients` runs it, as root"))
  func otherUsers() throws {
    let result = try Command().script(
      """
      for flag in '' --allow-other-users; do
        swarmlab up --workers 0 $flag >&2; at=$(swarmlab ports | awk 'NR == 2 { print $4 }')
        for user in 0 65534; do
          setpriv --reuid $user bash -c "exec 3<>/dev/tcp/${at/://}; printf 'GET /_ping HTTP/1.0\\r\\n\\r\\n' >&3; tail -n 1 <&3; echo"
        done
        swarmlab stop >&2
      done
      """)
    #expect(result.lines.map { $0.contains("--allow-other-users") ? "refused" : $0 } == ["OK", "refused", "OK", "OK"])
  }
}

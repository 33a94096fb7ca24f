import Testing

/// Folders that simulated nodes share, and the options for real machines that need no engine.
@Suite struct SharedFolderTests {
  private let command: Command

  init() throws { command = try Command() }

  private func lines(_ script: String) throws -> [String] {
    try command.script(
      """
      quiet() { "$@" >&2; }
      on() { swarmlab exec "$1" sh -c "$2"; }
      \(script)
      """
    ).lines
  }

  @Test("a mount of /etc/fstab returns at each boot, and another does not") func mountsAtBoot() throws {
    let found = try lines(
      """
      quiet swarmlab up --seed 7 --speed 10 --workers 1
      on manager1 'mkdir /pool; echo "/pool *(rw)" >/etc/exports; echo shared >/pool/note'
      on worker1 'mkdir /a /b; touch /b/own; echo "manager1:/pool /a nfs defaults 0 0" >>/etc/fstab; mount -a; mount manager1:/pool /b'
      on worker1 'echo reply >/b/reply'
      quiet swarmlab stop; quiet swarmlab up
      on worker1 'ls /a /b | xargs'
      quiet swarmlab chaos wipe worker1; on manager1 'cat /pool/reply'
      """)
    #expect(found == ["/a: note reply /b: own", "reply"])
  }

  @Test("a project is copied to all nodes, also to later ones, and never changed") func project() throws {
    let found = try lines(
      """
      mkdir -p site/.git; echo one >site/page
      quiet swarmlab up --seed 7 --speed 10 --workers 0 --project site:/srv/site
      on manager1 'echo token >/srv/site/token'; quiet swarmlab up --workers 1
      echo two >site/page; quiet swarmlab up --project site:/srv/site
      on worker1 'ls -A /srv/site | xargs; cat /srv/site/page'; ls site
      swarmlab up --project site 2>&1 | grep -c 'its project at /srv/site'
      """)
    #expect(found == ["page token", "two", "page", "1"])
  }

  @Test("options that contradict each other make no lab") func refusals() throws {
    let found = try lines(
      """
      for options in '--project absent' '--project .:/etc' '--real --containers simulated' '--node-image A/B'; do
        swarmlab up $options 2>/dev/null || echo $?
      done
      export SWARMLAB_NODE_IMAGE=me/node:1  # It does not ask for machines.
      quiet swarmlab up --workers 0; swarmlab ssh-config 2>&1 | grep -c -- '--real'
      """)
    #expect(found == ["64", "64", "64", "64", "1"])
  }
}

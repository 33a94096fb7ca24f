import Testing

@Suite struct GateCommandTests {
  private static let prelude = """
    mkdir -p repo/deploy; cd repo; git init -q
    commit() { git add -A; git -c user.name=Test -c user.email=test@example.com commit -q --allow-empty -m "$1"; }
    gate() { swarmlab experiment -c deploy/s.yml --managers 1 --workers 0 --seeds 1 --fault 'kill-task s_web' --format summary "$@" >../out 2>&1 && echo 0 || echo $?; cat ../out >&2; }
    said() { tr -s ' \\n' ' ' <../out | grep -o "$1" | head -n 1; }
    commit empty
    echo 'services: {web: {image: nginx, configs: [site]}}
    configs: {site: {file: link}}' >deploy/s.yml
    echo one >site; ln -s ../site deploy/link; commit first

    """

  @Test func aRevisionIsReadThroughGitAndACommitAcceptsALoss() throws {
    let result = try Command().script(
      Self.prelude + """
        gate --against HEAD~1; said 'deploy/s.yml is new'
        gate --against HEAD; said '1 scenario'
        echo two >site; gate --against HEAD; git status --short
        commit "$(said 'Swarmlab-Accept: refused')"; gate --against HEAD~1
        gate --against absent; said 'does not know'
        git clone -q --depth 1 "file://$PWD" ../shallow; cd ../shallow; gate --against HEAD~1; said 'shallow clone'
        """)
    #expect(
      result.lines == [
        "0", "deploy/s.yml is new", "0", "1 scenario", "1", " M site", "0", "64", "does not know", "64",
        "shallow clone",
      ])
  }

  @Test func aBaselineWorksInAnotherFolderAndKeepsWhatAPersonDid() throws {
    let result = try Command().script(
      Self.prelude + """
        gate --write-baseline first.yml; cd ..; mv repo moved; cd moved
        gate --baseline first.yml; said 'Nothing has changed'
        sed '/- weakness:/,/reason:/d' first.yml >b.yml; gate --baseline b.yml; said 'No longer accepted'
        sed 's/reason: ""/reason: Ticket 12/' first.yml >b.yml; chmod 640 b.yml
        echo 'services: {web: {image: "postgres:17"}}' >deploy/s.yml
        gate --write-baseline b.yml; said 'Ticket 12'; said 'although a service cannot start'; ls -l b.yml | cut -c 1-10
        """)
    #expect(
      result.lines == [
        "0", "0", "Nothing has changed", "1", "No longer accepted", "0", "Ticket 12", "although a service cannot start",
        "-rw-r-----",
      ])
  }
}

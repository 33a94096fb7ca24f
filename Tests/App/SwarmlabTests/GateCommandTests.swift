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
        commit "$(said 'Swarmlab-Accept: refused:s_site')"; gate --against HEAD~1
        gate --against absent; said 'does not know'
        git clone -q --depth 1 "file://$PWD" ../shallow; cd ../shallow; gate --against HEAD~1; said 'shallow clone'
        """)
    #expect(
      result.lines == [
        "0", "deploy/s.yml is new", "0", "1 scenario", "1", " M site", "0", "64", "does not know", "64",
        "shallow clone",
      ])
  }

  /// Each script leaves a work tree in which the config has changed since the revision, which Docker refuses.
  @Test(arguments: [
    "git mv deploy other; ln -s other deploy; echo two >site; gate --against HEAD",
    "git mv deploy/s.yml deploy/old.yml; commit old; mv deploy/old.yml deploy/s.yml; echo two >site; gate --against HEAD",
    "git mv deploy/s.yml deploy/old.yml; commit old; git mv deploy/old.yml deploy/s.yml; echo two >site; gate --against HEAD",
    "echo two >site; mkdir ../elsewhere; cd ../elsewhere; ln -s ../repo/deploy deploy; gate --against HEAD",
    "echo two >site; export GIT_DIR=$PWD/.git GIT_INDEX_FILE=.git/index; gate --against HEAD",
    "cp deploy/s.yml ../good; printf '\\t-' >>deploy/s.yml; commit broken; cp ../good deploy/s.yml; echo two >site; gate --against HEAD",
    """
    cp deploy/s.yml ../good; git mv deploy/s.yml deploy/old.yml; commit old; git mv deploy/old.yml deploy/s.yml
    echo '[' >>deploy/s.yml; commit broken; cp ../good deploy/s.yml; echo two >site; gate --against HEAD
    """,
    """
    mkdir ../outer; cd ../outer; git init -q; git -c protocol.file.allow=always submodule -q add ../repo inner
    ln -s inner/deploy deploy; commit outer; (cd inner; echo two >site; commit two); commit next; gate --against HEAD~1
    """,
  ])
  func thePreviousVersionIsFoundWhereverGitHasIt(script: String) throws {
    #expect(try Command().script(Self.prelude + script + "; said refused:s_site").lines == ["1", "refused:s_site"])
  }

  @Test func aBranchIsComparedAtItsMergeBaseAndATagAsItIs() throws {
    let result = try Command().script(
      Self.prelude + """
        git checkout -q -b trunk; echo two >site; commit two; git tag moved; git checkout -q HEAD~1
        gate --against trunk; said 'merge base'; gate --against moved
        git config core.autocrlf true; gate --against HEAD
        """)
    #expect(result.lines == ["0", "merge base", "1", "0"])
  }

  @Test func aBranchThatHasMovedItsDataLetsTheUserChoose() throws {
    let result = try Command().script(
      Self.prelude + """
        write() { echo "{services: {web: {image: 'mongo:7', volumes: ['$1:/data/db']}$2}, volumes: {$1: {}}}" >deploy/s.yml; }
        write rows ''; commit base; git tag base
        git checkout -q -b grown; write rows ', shop: {image: nginx, ports: [80:80]}'; commit shop
        git checkout -q -b live base; write restored ''; commit restore; git checkout -q base
        gate --against grown
        gate --against live; said 'live~0'; said 'live[.][.][.]'
        gate --against live~0; gate --against live...; gate --against live --accept data-lost:s_web
        write restored ''; gate --against live; said 'has this change already'; gate --against grown
        write third ''; gate --against live
        """)
    #expect(result.lines == ["0", "2", "live~0", "live...", "1", "0", "0", "0", "has this change already", "1", "1"])
  }

  @Test(arguments: [
    "services: {web: {image: nginx} # $GONE", "services: {web: {image: $GONE}",
    "services: {web: {image: nginx, prots: [], hostname: $GONE}}",
    "services: {web: {image: nginx, secrets: [undefined]}} # $GONE",
  ])
  func noVariableIsBlamedForASlipThatItCannotCure(broken: String) throws {
    let result = try Command().script(
      Self.prelude + """
        cp deploy/s.yml ../good; echo '\(broken)' >deploy/s.yml; commit broken; cp ../good deploy/s.yml
        gate --against HEAD; said 'is compared'
        """)
    #expect(result.lines == ["0", "is compared"])
  }

  @Test func aStackIsNewOnlyIfGitShowsThatDockerNeverTookIt() throws {
    let result = try Command().script(
      Self.prelude + """
        cp deploy/s.yml ../good; echo 'services: [' >deploy/s.yml; commit broken
        git clone -q --depth 1 "file://$PWD" ../shallow
        (cd ../shallow; cp ../good deploy/s.yml; gate --against HEAD)
        echo 'services: {web: {image: nginx, ports: [80:80]}}' >t.yml; git checkout -q --orphan fresh; commit broken
        cp ../good deploy/s.yml; gate --against HEAD; said 'so it is new'
        echo 'stacks: {s: [deploy/s.yml], t: [t.yml]}' >swarm.yml; sed -i.bak s/80:80/81:80/ t.yml
        swarmlab experiment swarm.yml --seeds 1 --fault 'kill-task s_web' --against HEAD >../out || said entry-point:t_web
        """)
    #expect(result.lines == ["2", "0", "so it is new", "entry-point:t_web"])
  }

  @Test func theRepairOfAFileIsNotBlamedForWhatItHadBefore() throws {
    let result = try Command().script(
      Self.prelude + """
        echo 'services: {web: {image: nginx, ports: ["127.0.0.1:80:80"]}, db: null}' >deploy/s.yml; commit broken
        echo 'services: {web: {image: nginx, ports: ["127.0.0.1:80:80"]}}' >deploy/s.yml
        gate --against HEAD; said 'older than the commit'; gate --against HEAD~1
        """)
    #expect(result.lines == ["0", "older than the commit", "1"])
  }

  @Test func aPreviousVersionThatCannotBeReadIsNoPass() throws {
    let result = try Command().script(
      Self.prelude + """
        cp deploy/s.yml ../good; echo 'services: {web: {image: "${IMAGE}"}}' >deploy/s.yml; commit variable
        cp ../good deploy/s.yml; gate --against HEAD; said 'may need IMAGE'
        gate --against HEAD --accept not-compared
        commit good; mkdir ../outer; cd ../outer; git init -q
        git -c protocol.file.allow=always submodule -q add ../repo inner; ln -s inner/deploy deploy; git add -A
        git update-index --cacheinfo "160000,$(echo absent | git hash-object --stdin),inner"
        git -c user.name=Test -c user.email=test@example.com commit -qm outer; gate --against HEAD; said 'submodule inner'
        """)
    #expect(result.lines == ["2", "may need IMAGE", "0", "2", "submodule inner"])
  }

  @Test(arguments: [
    "healthcheck: {test: 'false', interval: 1s}", "command: [sh, -c, 'exit 3']",
    "deploy: {resources: {reservations: {cpus: '999'}}}",
  ])
  func aServiceThatFailsInBothVersionsHidesNothing(setting: String) throws {
    let result = try Command().script(
      Self.prelude + """
        printf '%s\\n' 'services:' '  web: {image: nginx, ports: [80:80]}' "  odd: {image: nginx, \(setting)}" >deploy/s.yml
        gate --against HEAD; commit odd; gate --against HEAD; said 'plain stand-in'
        sed 's/80:80/81:80/' deploy/s.yml >../new; cp ../new deploy/s.yml; gate --against HEAD; said entry-point:s_web
        """)
    #expect(result.lines == ["1", "0", "plain stand-in", "1", "entry-point:s_web"])
  }

  @Test func aServiceThatNoLongerStartsIsQuoted() throws {
    let result = try Command().script(
      Self.prelude + """
        echo 'services: {web: {image: nginx, command: [sh, -c, "echo Lost the plot; exit 3"]}}' >deploy/s.yml
        gate --against HEAD; said 'is: Lost the plot'
        """)
    #expect(result.lines == ["1", "is: Lost the plot"])
  }

  @Test func theFirstRunPrintsTheSwarmsFactsInAShortPass() throws {
    let result = try Command().script(
      Self.prelude + """
        echo 'services: {web: {image: "nginx:$TAG", deploy: {placement: {constraints: [node.labels.web == yes]}}}}' >s.yml
        commit second; echo "x-note: ''" >>s.yml
        swarmlab experiment -c s.yml -e TAG=1.27 --seeds 1 --against HEAD --format summary >../out; test "$(wc -l <../out)" -le 10
        sed -n 's/^  //p' ../out | tee swarm.yml
        swarmlab experiment swarm.yml --seeds 1 --against HEAD --format summary | grep -c -i guess || true
        """)
    #expect(
      result.lines == [
        "stacks: {s: [s.yml]}", "cluster: {managers: 3, workers: 3, labels: {worker3: [web=yes]}}",
        #"env: {TAG: "1.27"}"#, "0",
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

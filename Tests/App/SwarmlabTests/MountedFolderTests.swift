import Testing

/// The user's folders that `up -f` mounts. `UploadedFilesTests` has the rules of the merge.
@Suite struct MountedFolderTests {
  private static let start = """
    mkdir stack; echo given >stack/a; echo given >stack/b; echo given >alone; export SWARMLAB_LAB=lab
    echo 'services: {manager: {image: "docker:dind", volumes: ["./stack:/stack", "./alone:/etc/alone"]}}' >rig.yml
    swarmlab up -f rig.yml --speed 20 >&2
    on_node() { swarmlab exec manager sh -ec "$1"; }

    """

  @Test func aNodesWritesOutlastRestartsAndTheUsersEditsOfOtherFiles() throws {
    let lines = try Command().script(
      Self.start + """
        on_node 'echo mine >/stack/new; echo edited >/stack/a'
        swarmlab exec manager docker run --rm -v /stack:/s alpine sh -c 'echo task >/s/task' >&2
        look() { echo "$1:" $(on_node 'cd /stack; cat a b new task' 2>&1); }
        swarmlab stop >&2; swarmlab up >&2; look restarted
        echo later >stack/b; look edited
        swarmlab status | grep -o 'do not reach your folder'; echo $(ls stack) $(cat stack/a)
        """
    ).lines
    #expect(
      lines == [
        "restarted: edited given mine task", "edited: edited later mine task", "do not reach your folder", "a b given",
      ])
  }

  @Test func aReadOnlyMountRefusesEveryWayOfWriting() throws {
    let lines = try Command().script(
      """
      mkdir given; echo 'services: {manager: {image: "docker:dind", volumes: ["./given:/srv/given:ro"]}}' >rig.yml
      swarmlab up -f rig.yml --speed 20 >&2; export SWARMLAB_LAB=lab; . '\(Command.repository)/Tests/Support/walk-functions.sh'
      swarmlab exec manager systemctl restart docker
      {
        swarmlab exec manager touch /srv/given/a || true
        swarmlab exec manager docker run --rm -v /srv/given:/g alpine touch /g/b || true
        swarmlab exec manager docker run --rm -v /srv:/s alpine touch /s/given/c /s/beside || true
        at_prompt manager 'touch /srv/given/d' || true
      } 2>&1 | grep -c 'Read-only file system'
      swarmlab exec manager find /srv -type f
      """
    ).lines
    #expect(lines == ["4", "/srv/beside"])
  }

  @Test func aFileThatBothSidesChangeIsKeptTwiceAndReportedOnce() throws {
    let lines = try Command().script(
      Self.start + """
        on_node 'echo node >/stack/a; echo node >/etc/alone'; echo user >stack/a; echo user >alone
        for round in 1 2; do on_node true 2>&1 | grep -o '/[a-z/]*.lab-copy' || echo silent; done
        swarmlab stop >&2; swarmlab up >&2
        echo $(on_node 'cat /stack/a /stack/a.lab-copy /etc/alone /etc/alone.lab-copy')
        swarmlab status | grep -c 'changed both'
        on_node 'rm /stack/a.lab-copy /etc/alone.lab-copy'; swarmlab status | grep -c 'changed both' || true
        """
    ).lines
    #expect(lines == ["/stack/a.lab-copy", "/etc/alone.lab-copy", "silent", "user node user node", "2", "0"])
  }

  @Test func aWipeErasesTheDiskAndLeavesItsMounts() throws {
    let lines = try Command().script(
      Self.start + """
        on_node 'echo mine >/stack/new; touch /srv/own'
        for fault in wipe restart kill wipe restart; do swarmlab chaos $fault manager; swarmlab clock advance 30s; done >&2
        echo $(on_node 'cat /stack/* /etc/alone; ls /srv')
        """
    ).lines
    #expect(lines == ["given given mine given"])
  }

  @Test func aFolderThatIsNotKeptCurrentIsNamedUntilItIsAgain() throws {
    let lines = try Command().script(
      Self.start + """
        look() { { on_node 'cat /stack/a'; swarmlab status; } 2>&1 | grep -oE '^given|^new|32 MiB|no longer exists' | xargs; }
        dd if=/dev/zero of=stack/dump bs=1 count=1 seek=40000000 2>/dev/null; echo new >stack/a; look
        rm stack/dump; mv stack moved; look
        ln -s moved stack; look
        """
    ).lines
    #expect(lines == ["given 32 MiB 32 MiB", "given no longer exists no longer exists", "new"])
  }
}

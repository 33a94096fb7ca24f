import Testing

@Suite struct CalendarTests {
  @Test func promptsShareTheNodesCalendarAndOutsideClientsFollowTheWallClock() throws {
    let lines = try Command().script(
      """
      cat >t.lab.md <<'END'
      nodes: {managers: 1, workers: 0}
      ```console
      [root@manager1 ~]# docker node ls -q >/dev/null
      $ swarmlab clock advance 3h >/dev/null
      [root@manager1 ~]# docker run --name it alpine date +%FT%H >/dev/null 2>&1
      [root@manager1 ~]# echo "prompt $(date +%FT%H)" >seen
      [root@manager1 ~]# echo "log $(docker logs --since 30m it)" >>seen
      [root@manager1 ~]# echo "api $(docker inspect -f '{{.Created}}' it | cut -c1-13)" >>seen
      [root@manager1 ~]# echo "clock $(swarmlab clock | grep -o '20[0-9-]*T..')" >>seen
      ```
      END
      swarmlab up --lab t.lab.md >&2; swarmlab lab goto end >&2; swarmlab exec manager1 cat /root/seen
      echo "outside $(swarmlab docker logs --since 30m it)"
      """
    ).lines
    #expect(lines == ["prompt", "log", "api", "clock", "outside"].map { $0 + " 2026-01-01T03" })
  }
}

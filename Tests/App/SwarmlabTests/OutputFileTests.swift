import Foundation
import Testing

/// How subcommands write the user's files.
@Suite struct OutputFileTests {
  private static let experiment: String = """
    printf 'services:\\n  web: {image: nginx}\\n' >stack.yml; umask 027
    experiment() { swarmlab experiment -c stack.yml --fault 'kill worker1' --seeds 1 --for 1s "$@"; }

    """

  @Test("report files are written through symlinks and into pipes, respect the umask, and touch no other file")
  func reports() throws {
    let found = try Command().script(
      Self.experiment + """
        echo old >page; ln -s page link.html; mkfifo pipe; exec 3<>pipe; echo mine >out.xml.new
        experiment --html link.html --csv pipe --junit out.xml >&2
        test -L link.html; test -p pipe; grep -qi '<html' page; head -c 1 <&3 >&2
        cat out.xml.new; ls -l out.xml | cut -c1-10
        echo first >log; experiment --junit /dev/stdout >>log; head -1 log; grep -c '<?xml' log
        swarmlab up --workers 0 >&2; echo mine >page.new; echo old >page; chmod 600 page
        swarmlab report link.html >&2; grep -qi '<html' page; ls -l page | cut -c1-10; cat page.new
        swarmlab report /dev/stdout | cat >piped; grep -qi '<html' piped; test -z "$(grep '^Wrote' piped)"
        echo mine >a.lab.md.new; swarmlab lab copy 101 a.lab.md >&2; cat a.lab.md.new; ls -l a.lab.md | cut -c1-10
        docker pull alpine >&2; echo mine >a.tar.new; docker save -o a.tar alpine; cat a.tar.new
        """
    ).lines
    #expect(found == ["mine", "-rw-r-----", "first", "1", "-rw-------", "mine", "mine", "-rw-r-----", "mine"])
  }

  @Test("an experiment refuses a report that it may not write before it runs", .enabled(if: Command.has("setpriv")))
  func unwritableReport() throws {
    let result = try Command().script(
      Self.experiment + """
        mkdir locked; chmod 555 locked; chmod 644 stack.yml
        as_user() { if [ "$(id -u)" = 0 ]; then setpriv --bounding-set -dac_override "$@"; else "$@"; fi; }
        as_user swarmlab experiment -c stack.yml --seeds 1 --junit locked/out.xml || echo $?
        """)
    #expect(result.lines == ["2"])
    #expect(result.error.contains("cannot write locked/out.xml: permission denied"))
  }

  @Test("docker writes through a link that is named as its output, but not through one inside a copy's destination")
  func links() throws {
    let found = try Command().script(
      """
      swarmlab up --workers 0 >&2; docker run --name box alpine sh -c 'echo new >/note' >&2
      mkdir out into; echo old >out/real; echo mine >out/real.new; ln -s real out/near; ln -s out/near far
      docker cp box:/note far >&2; readlink far; readlink out/near; cat out/real out/real.new
      ln -s out/a.tar dangling; docker save -o dangling alpine; test -L dangling; test -s out/a.tar
      ln -s loop loop; docker save -o loop alpine || echo refused
      echo kept >other; ln -s ../other into/note; docker cp box:/note into >&2; cat into/note other
      LC_ALL=C ls -A out | xargs
      """
    ).lines
    #expect(found == ["out/near", "real", "new", "mine", "refused", "new", "kept", "a.tar near real real.new"])
  }

  @Test(
    "a failed write of an output file is reported as an error",
    .enabled(if: FileManager.default.fileExists(atPath: "/dev/full")))
  func fullDisk() throws {
    let found = try Command().script(
      Self.experiment + """
        experiment --csv /dev/full >&2 || echo $?
        experiment --json >/dev/full || echo $?
        swarmlab up --workers 0 >&2
        swarmlab report /dev/full || echo $?
        swarmlab report --json >/dev/full || echo $?
        docker node ls >/dev/full || echo $?
        """
    )
    #expect(found.lines == ["2", "2", "1", "1", "1"])
    #expect(found.error.components(separatedBy: "no space left on device").count == 6)
  }
}

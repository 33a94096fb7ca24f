import Testing

/// Damage to a class's files is repaired or named, and gives no student another's lab.
@Suite(.enabled(if: Command.has("curl"))) struct ClassDamageTests {
  /// `lab` is the address of the student who joined last, whose lab has a killed worker after `work`.
  private static let helpers: String = """
    C=$SWARMLAB_HOME/.classes/class; L=$C/labs/student1; export LC_ALL=C
    printf '# Small\\nnodes: {managers: 1, workers: 1}\\n```console\\n$ true\\n```\\n' >small.lab.md
    trap 'for name in class other; do swarmlab class down --name $name || true; done >&2' EXIT
    ask() { curl -s -m 300 --noproxy '*' "$@"; }
    field() { sed -nE "s/.*\\"$1\\":\\"([^\\"]*)\\".*/\\1/p"; }
    # Another test may take a port while this class is stopped.
    start() { resume --lab small.lab.md "$@"; }
    resume() {
      for _ in $(seq 20); do
        swarmlab class up --json --listen 127.0.0.1:$((20000 + RANDOM % 8000)) "$@" >links 2>said && return
        grep -q 'cannot listen' said || return 1
      done
      return 1
    }
    stop() { swarmlab class stop >&2; }
    address() { field joinURL <links | sed 's|/join/.*||'; }
    visit() { ask "$(address)/$lab$1" "${@:2}"; }
    enter() { lab=$(ask -d "{\\"name\\":\\"$1\\"}" "$(field joinURL <links)" | field lab | cut -c4-); visit links >&2; }
    work() { visit chaos -d '{"words":["kill","worker1"]}' >&2; }
    whose() { visit chaos -d '{"words":["kill","worker1"]}' | grep -q '"moot":true' && echo used || echo fresh; }
    told() {
      visit links >&2; problem=$(visit about | field problem)
      [ "$problem" = "$(ask "$(field teacherURL <links)roster" | field problem)" ] || echo 'not the same for the teacher'
      case $problem in *$HOME*) echo 'a path of this machine';; esac
      echo "${problem:-nothing}" | grep -oE "nothing$|$1" | head -1
    }
    change() { sed "$1" "$2" >changed; cat changed >"$2"; }
    halve() { head -c $(($(wc -c <"$1") / 2)) "$1" >changed; cat changed >"$1"; }
    sample() { mkdir -p "$SWARMLAB_HOME/.classes"; cp -R \(Command.repository)/Tests/Data/SavedClasses/$1 "$C"; }

    """

  private func lines(of script: String) throws -> [String] { try Command().script(Self.helpers + script).lines }

  @Test(
    "class.json and results are repaired from their copies",
    arguments: ["rm", "halve", ": >", "change s/2/3/", "change s/e/f/", "change s/true/null/\\;s/1/2/g"])
  func copies(damage: String) throws {
    let found = try lines(
      of: """
        sample format-2; swarmlab class status --csv >before
        for file in $C/class.json $L.results; do \(damage) $file; done
        swarmlab class status --csv | cmp - before
        start; grep -c 'has been repaired' said; field joinURL <links | sed 's|.*/||'; stop
        rm $C/class.json.copy $L.results.copy; swarmlab class status --csv | cmp - before; grep -c passed before
        """)
    #expect(found == ["2", "samplejoin", "1"])
  }

  @Test("a class whose lesson file has become invalid goes on with the students' copy") func invalidLesson() throws {
    let found = try lines(
      of: """
        start; enter Ada; work; stop
        printf '```hint mistyped\\nLook.\\n```\\n' >>small.lab.md
        resume
        grep -oE "small.lab.md:6|students' copy" said; whose
        """)
    #expect(found == ["small.lab.md:6", "students' copy", "used"])
  }

  @Test("a class without its record file is rejected, and an outdated record gives no access to an earlier lab")
  func record() throws {
    let found = try lines(
      of: """
        start; cp $C/class.json backup; enter Ada; work; stop
        rm $C/class.json $C/class.json.copy; start || grep -o 'damaged or missing' said
        cp backup $C/class.json; start; grep -o 'stay unassigned' said; enter Bob; whose
        """)
    #expect(found == ["damaged or missing", "stay unassigned", "fresh"])
  }

  @Test("a format 1 class record with an altered number is rejected") func format1() throws {
    let found = try lines(
      of: """
        sample format-1; change 's/"number":1/"number":2/' $C/class.json; start || grep -o 'damaged or missing' said
        """)
    #expect(found == ["damaged or missing"])
  }

  @Test("a lab's damaged small files are repaired without data loss") func repairs() throws {
    let found = try lines(
      of: """
        start; enter Ada; work; stop
        rm $L/formed; change s/confined/confinee/ $L/lab.json; start; whose; grep -c confined $L/lab.json; stop
        rm $L/book $L/book.copy; start; told 'its lesson'; test -s $L/book; whose
        """)
    #expect(found == ["used", "1", "its lesson", "used"])
  }

  @Test("the student and the teacher bring back a replaced lab after a restart, and three are kept")
  func bringsBackReplacedLab() throws {
    let found = try lines(
      of: """
        teach() { ask "$(field teacherURL <links)$1" "${@:2}"; }
        ids() { grep -oE '"id":[0-9]+' | cut -d: -f2; }
        start; enter Ada; work; visit lesson -d '{}' >&2; stop; start
        visit lesson -d "{\\"replaced\\":$(visit about | ids)}" >&2; whose
        teach bring-back -d "{\\"student\\":1,\\"replaced\\":$(teach replaced/1 | ids)}" >&2; whose
        visit lesson -d '{"replaced":7}' | grep -o 'no longer kept'
        for _ in 1 2 3; do teach reset -d '{"student":1}' >&2; done; ls $C/labs/.replaced/student1 | grep -c .
        teach remove -d '{"student":1}' >&2; test ! -e $C/labs/.replaced
        """)
    #expect(found == ["used", "fresh", "no longer kept", "3"])
  }

  @Test("data loss is reported to the student and the teacher until the lesson is restarted") func losses() throws {
    let found = try lines(
      of: """
        start; enter Ada; work; stop; start; told .; work; stop
        halve $L/disks; halve $L/journal; start; told disks; stop
        echo cut >$L/desk; start; told desk; stop
        rm -r $L; start; grep -c '^Ada: ' said >&2; told 'starts again'
        visit lesson -d '{}' >&2; told .; stop
        halve $L.results; rm $L.results.copy; start; told 'results are lost'
        swarmlab class status --csv | grep -c ',lost,'
        """)
    #expect(found == ["nothing", "disks", "desk", "starts again", "nothing", "results are lost", "1"])
  }

  @Test("a student's key does not open another lab that has replaced that student's sockets or folder") func strangers()
    throws
  {
    let found = try lines(
      of: """
        start; enter Ada; ada=$lab; stop
        start --name other; enter Eve; work
        start; lab=$ada; whose; enter Bob
        cp $L/sockets $C/labs/student2/sockets; whose; stop
        rm -r $C/labs/student2; cp -R $L $C/labs/student2; start; told 'not made for this student'
        """)
    #expect(found == ["fresh", "fresh", "not made for this student"])
  }
}

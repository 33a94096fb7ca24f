import Foundation
import Testing

/// Tests `scripts/suites/run` in a small checkout, whose suites write their names into `.build/ran`.
@Suite struct SuiteRunnerTests {
  private static let checkout = """
    mkdir -p mocks checkout/Tests checkout/docs checkout/code; PATH=$PWD/mocks:$PATH
    printf '#!/bin/sh\\necho "Swift version 6.3.${PATCH:-1}"\\n' >mocks/swift; chmod +x mocks/swift
    cd checkout; cp -R '\(Command.repository)/scripts' .; echo .build >.gitignore; echo a >docs/guide; echo a >code/main
    suite() {
      printf '[%s]\\ngroups = %s\\nneeds = %s\\ninputs = %s\\n' "$1" "$2" "$3" "$4"
      printf 'stage = %s\\nlane = %s\\ncommand = echo %s >>.build/ran\\n  %s\\n\\n' "$5" "$6" "$1" "$7"
    }
    {
      suite compile '' '' '' build main '[ ! -e .build/broken ]'
      suite code all compile code test main '[ ! -e .build/wrong ]; [ ! -e .build/save ] || date >>code/main'
      suite guides all compile 'code docs' integrate side '[ ! -e .build/toolless ] || exit 77'
    } >Tests/suites.ini
    run() {
      mkdir -p .build; : >.build/ran; status=0
      sh scripts/suites/run "$@" >.build/out 2>&1 || status=$?
      [ "$(echo $(cat .build/ran) status $status)" = "$expected" ] || { cat .build/ran .build/out; false; }
    }
    expect() { expected=$1; shift; run "${@:-all}"; }

    """

  private func run(_ steps: String, sourceLocation: SourceLocation = #_sourceLocation) throws {
    try Command().script(Self.checkout + steps, sourceLocation: sourceLocation)
  }

  @Test("a suite runs again only if one of its inputs has changed, and the output names the others")
  func inputs() throws {
    try run(
      """
      expect 'compile code guides status 0'; grep -Eq '^code +[0-9]+ s +[0-9]+ s  passed' .build/out
      expect 'status 0'; grep -q 'Not run again.*: code guides' .build/out
      touch code/main; expect 'status 0'
      echo b >docs/guide; expect 'compile guides status 0'; grep -q 'Not run again.*: code\\.' .build/out
      echo a >'docs/new guide'; expect 'compile guides status 0'
      rm docs/guide; expect 'compile guides status 0'
      echo b >code/main; expect 'compile code guides status 0'
      echo a >code/main; echo a >docs/guide; rm 'docs/new guide'; expect 'status 0'
      """)
  }

  @Test("another toolchain, script, command or setting repeats a suite, and so does a binary of unknown sources")
  func surroundings() throws {
    try run(
      """
      expect 'compile code status 0' code
      PATCH=2 expect 'compile code status 0' code
      CI=true expect 'compile code status 0' code
      ARGS=7 expect 'compile code status 0' code
      AGAIN=1 expect 'compile code status 0' code
      for attempt in 1 2; do SWARMLAB=/bin/sh expect 'compile code status 0' code; done
      expect 'status 0' code
      sed -i.old 's/date >>/date -u >>/' Tests/suites.ini; expect 'compile code status 0' code
      echo >>scripts/with; expect 'compile code status 0' code
      """)
  }

  @Test("a failure, a skip and a pass during an edit are not remembered, and a failure does not stop the others")
  func outcomes() throws {
    try run(
      """
      mkdir .build; touch .build/broken; expect 'compile status 1'; grep -q 'not run, as compile has failed' .build/out
      mv .build/broken .build/wrong; expect 'compile code guides status 1'; expect 'compile code status 1'
      rm .build/wrong; expect 'compile code status 0'
      touch .build/wrong; AGAIN=1 expect 'compile code status 1' code; expect 'compile code status 1' code
      mv .build/wrong .build/save; expect 'compile code status 0' code
      rm .build/save; echo a >code/main; expect 'compile code status 0' code
      echo b >docs/guide; touch .build/toolless
      for attempt in 1 2; do expect 'compile guides status 0'; grep -q '0 failed, 1 skipped' .build/out; done
      CI=true expect 'compile guides status 1' guides
      """)
  }

  @Test("an unknown suite and an input that matches no file are errors")
  func mistakes() throws {
    try run(
      """
      expect 'status 64' gides; grep -q 'There is no suite or group gides' .build/out
      rm -r docs; expect 'status 1'; grep -q docs .build/out
      """)
  }
}

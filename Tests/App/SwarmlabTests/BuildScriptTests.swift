import Foundation
import Testing

/// The scripts that a build runs.
@Suite struct BuildScriptTests {
  @Test("an error in the sidecar fails the build, with or without lld, and a missing lld alone does not")
  func sidecar() throws {
    try Command().script(
      """
      folder='\(Command.repository)/Sources/Server/SidecarProgram'; mkdir out; cp -R "$folder/C" .
      printf '#!/bin/sh\\ncase "$*" in *-fuse-ld=lld*) exit 1 ;; esac\\nexec clang "$@"\\n' >clang-without-lld
      chmod +x clang-without-lld
      sh "$folder/compile.sh" ./clang-without-lld C out 2>messages
      grep -q 'cannot run real containers' messages; test ! -s out/sidecar-amd64
      echo 'int broken(void) { return missing; }' >C/broken.c
      for compiler in clang ./clang-without-lld; do
        if sh "$folder/compile.sh" $compiler C out 2>messages; then exit 1; fi
        grep -q 'broken.c.*missing' messages
      done
      """, environment: Command.toolchainSettings)
  }

  @Test(
    "a Mac without lld is told before the build, which goes on",
    .enabled(
      if: !["/opt/homebrew", "/usr/local"].contains { FileManager.default.fileExists(atPath: $0 + "/bin/ld.lld") }))
  func missingLinker() throws {
    try Command().script(
      """
      mkdir mocks; for tool in sed head dirname; do ln -s "$(command -v $tool)" mocks; done
      mock() { printf '#!/bin/sh\\necho %s\\n' "$2" >"mocks/$1"; chmod +x "mocks/$1"; }
      mock uname Darwin; mock swift 'Swift version 6.3'
      set_up() { env PATH="$PWD/mocks" /bin/sh '\(Command.repository)/scripts/setup' 2>messages; }
      set_up; grep -q 'brew install lld' messages
      mock ld.lld ''; set_up; test ! -s messages
      """)
  }

  @Test("a resumed build skips the finished modules, unless a source or a flag has changed")
  func resumption() throws {
    try Command().script(
      """
      mkdir mocks Sources Plugins; touch -t 202001010000 Package.swift Sources Plugins; PATH=$PWD/mocks:$PATH
      cat >mocks/swiftc <<'END'
      #!/bin/sh
      [ "$1" != -print-target-info ] || exec echo '"runtimeResourcePath": "/usr/lib/swift"'
      echo "$4" >>compiled
      [ "$4" != Unfinished ]
      END
      chmod +x mocks/swiftc; . '\(Command.repository)/scripts/resumable-build.sh'
      build() {
        : >compiled; prepare_resumption "$PWD/state" "$1"
        for module in Done Unfinished; do state/bin/swift-frontend -frontend -c -module-name $module || true; done
        xargs <compiled
      }
      test "$(build -O)" = 'Done Unfinished'
      test "$(build -O)" = Unfinished
      test "$(build -Osize)" = 'Done Unfinished'
      touch -t 202101010000 state/build; touch Sources/new.swift
      test "$(build -Osize)" = 'Done Unfinished'
      """)
  }
}

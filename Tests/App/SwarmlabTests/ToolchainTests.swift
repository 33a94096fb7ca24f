import Foundation
import Testing

/// What the build does with each Swift.
@Suite struct ToolchainTests {
  /// A checkout with one source, and a stand-in for `swift` that answers `--version` with `$ANSWER`.
  /// `build KIND` leaves its messages in `said`, and the arguments of `swift build` in `arguments`.
  private static let checkout: String = """
    mkdir -p mocks Sources/Core/Base Plugins; touch Package.swift Sources/Core/Base/Base.swift
    cp -R '\(Command.repository)/scripts' .; PATH=$PWD/mocks:$PATH; export SWARMLAB_BUILD_CORES=8
    printf '#!/bin/sh\\necho Linux\\n' >mocks/uname
    cat >mocks/swiftc <<'END'
    #!/bin/sh
    [ "$1" != -print-target-info ] || exec echo '"runtimeResourcePath": "/usr/lib/swift"'
    [ -z "${SWIFTC_SAYS:-}" ] || { echo "$SWIFTC_SAYS"; exit 1; }
    END
    cat >mocks/swift <<'END'
    #!/bin/sh
    case $* in *native*) [ -z "${LACKS_NATIVE:-}" ] || exit 64 ;; esac
    case $* in *release*) products=$(pwd -P)/.build/x/release ;; *) products=$(pwd -P)/.build/quick/x/debug ;; esac
    case $* in
      --version) echo "$ANSWER"; exit "${VERSION_STATUS:-0}" ;;
      *--version) ;;
      *--show-bin-path) echo "$products" ;;
      *)
        echo "$*" >arguments; mkdir -p "$products"; touch "$products/description.json"
        echo "${BUILD_SAYS:-}"; exit "${BUILD_STATUS:-0}" ;;
    esac
    END
    chmod +x mocks/*
    build() { sh scripts/build "$1" 2>said; }
    lacks() { if grep -E -- "$1" "$2"; then return 1; fi; }

    """

  private func inCheckout(withSwift answer: String, _ script: String) throws {
    try Command().script(Self.checkout + script, environment: ["ANSWER": answer])
  }

  @Test(
    "Swift 6.3 builds with the compiler's internal flags",
    arguments: [
      "Swift version 6.3 (swift-6.3-RELEASE)", "Swift version 6.3.3 (swift-6.3.3-RELEASE)",
      "swift-driver version: 1.148.6 Apple Swift version 6.3.1 (swiftlang-6.3.1.1.2)",
    ])
  func tested(answer: String) throws {
    try inCheckout(
      withSwift: answer,
      """
      build quick; grep -e '-Xllvm.*-wmo.*--use-integrated-swift-driver' arguments; lacks untested said
      build optimised; grep -e '-Xllvm.*-driver-use-frontend-path' arguments
      SWARMLAB_UNTESTED_SWIFT=1 build quick; lacks -Xswiftc arguments
      """)
  }

  @Test(
    "any other Swift builds without flags for the compiler, and is called untested",
    arguments: ["6.2.3", "6.4", "6.4.4", "6.5-dev", "6.30", "7.0"])
  func untested(version: String) throws {
    try inCheckout(
      withSwift: "Swift version \(version) (LLVM 6.3.1)",
      """
      for kind in quick tests optimised; do
        build $kind; grep -e '--build-system native' arguments; lacks '-Xswiftc|integrated' arguments; grep untested said
      done
      grep -e --static-swift-stdlib arguments
      """)
  }

  @Test("a SwiftPM without the native build system builds with Swift Build")
  func withoutNativeBuildSystem() throws {
    try inCheckout(
      withSwift: "Swift version 7.0", "LACKS_NATIVE=1 build quick; grep -e '--build-system swiftbuild' arguments")
  }

  /// Source: swift-package-manager 6.4.4, Sources/CoreCommands/SwiftCommandState.swift.
  @Test("the warning of Swift 6.4 about our choice of build system is hidden, and other warnings are shown")
  func deprecationWarning() throws {
    try inCheckout(
      withSwift: "Swift version 6.4.4",
      """
      export BUILD_SAYS="warning: '--build-system native' has been deprecated and will be removed in a future release
      warning: 'oldAPI()' is deprecated"
      build quick; lacks build-system said; grep oldAPI said
      """)
  }

  @Test("a failed build points to the tested Swift, unless that was used")
  func failedBuild() throws {
    try inCheckout(
      withSwift: "Swift version 6.4.4",
      """
      export BUILD_SAYS='error: ambiguous use' BUILD_STATUS=1
      if build quick; then exit 1; fi; grep 'ambiguous use' said; grep 'Swift 6.3 is the tested one' said
      if ANSWER='Swift version 6.3.1' build quick; then exit 1; fi; lacks tested said
      """)
  }

  @Test("a module counts once, although its files are compiled in turns with another's")
  func progress() throws {
    try inCheckout(
      withSwift: "Swift version 6.4.4",
      """
      printf '#!/bin/sh\\necho >>ticks; echo $(($(wc -l <ticks) * 60))\\n' >mocks/date; chmod +x mocks/date
      BUILD_SAYS=$(printf '[1/9] Compiling %s File.swift\\n' Raft YAML Raft YAML) build quick
      test "$(grep -o 'module [0-9]*' said | xargs)" = 'module 1 module 2 module 2 module 2'
      """)
  }

  @Test(
    "a swift that gives no version is quoted, and nothing is built",
    arguments: [
      ("The toolchain is not installed. Get it with `swiftly install`.", 1),
      ("error while loading shared libraries: libncurses.so.6", 127),
      ("Swift version 6.4.4 has crashed", 1),
      ("python-swiftclient 4.1.0", 0),
    ])
  func brokenSwift(answer: String, status: Int) throws {
    try inCheckout(
      withSwift: answer,
      """
      if VERSION_STATUS=\(status) build quick; then exit 1; fi
      grep -xF "$ANSWER" said; grep 'mocks/swift --version' said; test ! -e arguments
      """)
  }

  @Test("an old Swift is refused with its version", arguments: ["5.10", "6.1"])
  func oldSwift(version: String) throws {
    try inCheckout(
      withSwift: "Swift version \(version).1",
      "if build quick; then exit 1; fi; grep -F 'needs Swift 6.3 or newer; this one is \(version).' said")
  }

  @Test("a compiler that cannot import Testing is quoted, and still builds the program")
  func withoutTesting() throws {
    try inCheckout(
      withSwift: "Swift version 6.4.4",
      """
      export SWIFTC_SAYS="error: 'stdio.h' file not found"
      if build tests; then exit 1; fi; grep -xF "$SWIFTC_SAYS" said
      build quick
      """)
  }

  @Test("the manifest and the scripts agree on whether the installed Swift is tested")
  func manifest() throws {
    try Command().script(
      """
      cp '\(Command.repository)/Package.swift' .; unset MALLOC_PERTURB_ MallocScribble
      for forced in '' 1; do
        export SWARMLAB_UNTESTED_SWIFT=$forced; . '\(Command.repository)/scripts/swiftpm.sh'
        flags=$(swift package dump-package | grep -oE '"-[^"]*"' | LC_ALL=C sort -u | xargs)
        case $is_tested_swift in
          true) test "$flags" = '-O -Xlinker -cross-module-optimization -disable-cmo -gnone -s' ;;
          *) test "$flags" = '-O -Xlinker -gnone -s' ;;
        esac
      done
      """, environment: Command.toolchainSettings)
  }
}

import Foundation
import Testing

/// The scripts behind the GitHub Action and the release workflow. Shell scripts stand in for `gh` and `docker`.
@Suite struct ReleaseScriptTests {
  private let scripts = URL(fileURLWithPath: #filePath + "/../../../../scripts").standardized.path

  @Test func theVersionNamesTheBuild() throws {
    #expect(
      try Command().run(["--version"]).out.prefixMatch(of: /\d+\.\d+\.\d+(-dev)?\n(commit|build) \S{8,}\n/) != nil)
  }

  @Test func theActionPassesAStackAndFailsItsRegression() throws {
    let result = try Command().script(
      """
      echo 'services: {web: {image: nginx, ports: ["80:80"], deploy: {replicas: 2}}}' >'my stack.yml'
      swarmlab experiment -c 'my stack.yml' --seeds 1 --fault 'kill-task s_web.1' --write-baseline baseline.yml >&2
      export STACK=own SWARMLAB_ACTION_STACK='my stack.yml' SWARMLAB_ACTION_BASELINE=baseline.yml
      export SWARMLAB_ACTION_REPORTS=out GITHUB_STEP_SUMMARY=summary.md
      export SWARMLAB_ACTION_ARGUMENTS='--seeds=1
      --fault=kill-task s_web.1'
      act() { : >summary.md; sh '\(scripts)/action' >&2 && echo 0 || echo $?; grep -Eom1 'Passed|Failed|did not run' summary.md; }
      act; ls out
      echo 'services: {web: {image: nginx, ports: ["80:80"]}}' >'my stack.yml'; act
      rm baseline.yml; act
      """)
    #expect(result.lines == ["0", "Passed", "junit.xml", "report.html", "1", "Failed", "64", "did not run"])
  }

  @Test func theActionDownloadsItsOwnVersionAndComparesWithTheBase() throws {
    let result = try Command().script(
      """
      mkdir -p mocks release/bin; swarmlab --version | head -n 1
      printf '#!/bin/sh\\necho "$4"\\n' >release/bin/swarmlab
      printf '#!/bin/sh\\necho "$3"; tar -czf "$9" release\\n' >mocks/gh
      printf '#!/bin/sh\\necho Linux\\n' >mocks/uname; chmod +x mocks/* release/bin/*
      for name in sh mktemp rm sed dirname tar gzip mkdir tee; do ln -s "$(command -v $name)" mocks; done
      export SWARMLAB_ACTION_STACK=s.yml SWARMLAB_ACTION_EVENT_BASE=a1b2 SWARMLAB_ACTION_REPORTS=out
      env PATH="$PWD/mocks" GITHUB_STEP_SUMMARY=summary.md sh '\(scripts)/action'
      """)
    #expect(result.lines.dropFirst() == ["v" + result.lines[0], "--against=a1b2"])
  }

  @Test func theActionFindsThePreviousVersionOfEachKindOfPush() throws {
    let result = try Command().script(
      """
      mkdir mocks; printf '#!/bin/sh\\necho "${4#--against=}"\\n' >mocks/swarmlab; chmod +x mocks/swarmlab; PATH=$PWD/mocks:$PATH
      export SWARMLAB_ACTION_REPORTS=../out GITHUB_STEP_SUMMARY=../summary.md SWARMLAB_ACTION_DEFAULT_BRANCH=main
      export GITHUB_EVENT_NAME=push GITHUB_BASE_REF= GITHUB_REF_TYPE=branch
      commit() { git -c user.name=Test -c user.email=test@example.com commit -q --allow-empty "$@"; }
      act() { GITHUB_REF_NAME=$1 SWARMLAB_ACTION_EVENT_BASE=$2 sh '\(scripts)/action'; }
      git init -q -b main origin; cd origin; commit -m first
      git cat-file -t "$(act main 0000)"
      commit -m second; old=$(git rev-parse HEAD); commit --amend -m amended
      git clone -q --no-local . ../job; cd ../job
      act feature 0000
      test "$(act main "$old")" = "$old" && git cat-file -t "$old"
      act main 1111111111111111111111111111111111111111
      grep -om1 'not known' ../summary.md
      git -C ../origin tag deployed HEAD~1; act main "$old"
      git checkout -q -b behind HEAD~1; test "$(act behind 0000)" = "$(git rev-parse HEAD)" && echo 'merge base'
      """)
    #expect(result.lines == ["tree", "origin/main", "commit", "HEAD~1", "not known", "deployed", "merge base"])
  }

  @Test func nothingIsPublishedUntilBothArchitecturesAreThere() throws {
    let result = try Command().script(
      """
      mkdir mocks dist; PATH=$PWD/mocks:$PATH
      for name in gh docker; do printf '#!/bin/sh\\necho "$*"\\n' >mocks/$name; chmod +x mocks/$name; done
      printf '## 2.0.0\\nNew.\\n## 1.0.0\\nOld.\\n' >CHANGELOG.md
      touch dist/swarmlab-2.0.0-linux-amd64-image.tar
      sh '\(scripts)/publish' v2.0.0 lab.test/s || echo refused
      touch dist/swarmlab-2.0.0-linux-arm64-image.tar
      sh '\(scripts)/publish' v2.0.0 lab.test/s
      """)
    #expect(result.lines.first == "refused")
    #expect(
      result.lines.filter { $0.hasPrefix("push") } == ["push lab.test/s:2.0.0-amd64", "push lab.test/s:2.0.0-arm64"])
    #expect(
      result.lines.last?.hasPrefix("release create v2.0.0 --verify-tag --title swarmlab 2.0.0 --notes New. dist/")
        == true)
  }
}

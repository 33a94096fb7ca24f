import Builder
import EngineTypes
import SimBase
import Simulation
import Testing

@testable import BuildKit

@Suite struct BuildingTests {
  private let shop = BuildKitFixture()

  @Test("a build step is rerun only when its inputs have changed") func cache() throws {
    let file = "FROM busybox\nARG V=1\nWORKDIR /app\ncopy a .\nRUN echo \"v$V\" $NOPE; cat a\nCMD [\"sleep\", \"9\"]\n"
    let steps = ["[2/4] WORKDIR /app", "[3/4] COPY a .", "[4/4] RUN echo \"v1\" $NOPE; cat a"]
    func cached(_ build: BuildKitFixture.Build) -> Int { build.steps.count { $0.hasPrefix("CACHED") } }
    shop.files["a"] = "one\n"
    let first = shop.build(file)
    #expect(first.steps.first?.hasPrefix("[1/4] FROM docker.io/library/busybox:latest@sha256:") == true)
    #expect(Array(first.steps.dropFirst()) == steps + ["exporting to image"])
    #expect(first.output == "v1\none\n")
    #expect(first.parts.suffix(2) == ["naming to docker.io/library/made", "Behaves as its command says: sleep"])
    #expect(try shop.get("/images/made/json")["Id"].string == first.image)
    #expect(try shop.get("/images/json?all=1").array?.count == 2)

    #expect(shop.build(file).image == first.image)
    #expect(cached(shop.build(file, ["label:x": "y"])) == 3)
    #expect(try shop.get("/images/made/json")["Config"]["Labels"] == ["x": "y"])
    #expect(cached(shop.build(file, ["build-arg:V": "2"])) == 2)
    shop.files["a"] = "two\n"
    #expect(cached(shop.build(file)) == 1)
    #expect(cached(shop.build(file, ["no-cache": ""])) == 0)
    shop.control.startCall(method: "/moby.buildkit.v1.Control/Prune").finish(with: PBChunk())
    shop.settle()
    #expect(cached(shop.build(file)) == 0)
  }

  @Test(
    "BuildKit-only Dockerfile syntax takes effect",
    arguments: [
      ("RUN <<EOF\necho one\necho two\nEOF", "one\ntwo\n"),
      ("RUN <<EOF\n#!/bin/sh\necho $0\nEOF", "/dev/pipes/EOF\n"),
      ("RUN cat <<A > /f && cat /f\nhi\nA", "hi\n"),
      ("ENV W=w\nCOPY <<A <<-'B' /\nit's \"$W\"\nA\n\t$W\n\tB\nRUN cat /A /B", "it's \"w\"\n$W\n"),
      ("ARG TARGETARCH BUILDPLATFORM\nRUN echo $TARGETARCH $BUILDPLATFORM", "arm64 linux/amd64\n"),
      ("COPY --link --chmod=750 --chown=3 a no* /o/\nRUN stat -c '%a %u' /o/a", "750 3\n"),
      ("COPY --exclude=D* . /o\nRUN ls /o", "a\n"),
      ("COPY --parents --from=busybox /etc/passwd /o\nRUN ls /o/etc", "passwd\n"),
      ("RUN --mount=target=/s cat /s/a\nRUN test -e /s || echo gone", "text\ngone\n"),
      ("RUN --mount=type=secret,id=s cat /run/secrets/s\nRUN test -e /run/secrets || echo gone", "psstgone\n"),
      ("RUN --mount=type=secret,id=s,env=S --mount=type=secret,id=none echo $S", "psst\n"),
      ("RUN --mount=type=cache,dst=/c echo 1 >/c/f\nRUN ! test -e /c\nRUN --mount=type=cache,dst=/c cat /c/f", "1\n"),
      ("RUN touch /f; chown 5 /f\nFROM busybox\nRUN false\nFROM busybox\nCOPY --from=0 /f /\nRUN stat -c %u /f", "5\n"),
      ("ARG A=1\nONBUILD COPY a /\nFROM first\nRUN echo $A; cat /a", "1\ntext\n"),
      ("VOLUME /v\nRUN mkdir /v; echo kept > /v/f\nRUN cat /v/f", "kept\n"),
    ])
  func language(_ steps: String, _ output: String) {
    (shop.files["a"], shop.secrets["s"]) = ("text\n", "psst")
    let file = "# syntax=docker/dockerfile:1\nFROM --platform=$BUILDPLATFORM busybox AS first\n\(steps)\n"
    let build = shop.build(file, ["platform": "linux/arm64", "no-cache": ""])
    #expect(build.fault?.message == nil)
    #expect(build.output == output)
  }

  @Test(
    "a build that fails says why, and leaves nothing behind",
    arguments: [
      ("RUN exit 3", "process \"/bin/sh -c exit 3\" did not complete successfully: exit code: 3"),
      ("RUN [\"nope\"]", "executable file not found in $PATH"),
      ("COPY nope /", "\"/nope\": not found"),
      ("RUNN x", "dockerfile parse error on line 2: unknown instruction: RUNN (did you mean RUN?)"),
      ("RUN --mount=type=secret,id=z,required true", "secret z: not found"),
      ("RUN --mount=type=cach true", "unsupported mount type \"cach\" (did you mean cache?)"),
      ("COPY --from=a x y", "circular dependency detected on stage: a"),
      ("COPY --from=b x y\nFROM a AS b", "cannot copy from stage \"b\", it needs to be defined before"),
      ("FROM nginx:nope", "failed to resolve source metadata for docker.io/library/nginx:nope"),
      ("FROM --platform=foo a", "failed to parse platform foo"),
      ("ADD https://example.com/x /", "download it into the context"),
    ])
  func failures(_ steps: String, _ reason: String) throws {
    let message = shop.build("FROM busybox AS a\n\(steps)\n").fault?.message ?? ""
    #expect(message.includes(reason))
    #expect(try shop.get("/containers/json?all=1") == [])
    #expect(try shop.get("/images/json?all=1").array?.allSatisfy { $0["RepoTags"] == ["busybox:latest"] } == true)
  }

  @Test("a build error points to all lines of the failing instruction") func lines() {
    var order = BuildKitRequest(options: [:], names: nil)
    order.dockerfile = "FROM busybox\nCOPY --from=7 \\\n a b\n"
    #expect(throws: BuildKitError("invalid stage index 7", lines: [2, 3])) { try BuildStageGraph(order) }
  }

  @Test("a bake target can use another target as its base without that being an image") func linkedTargets() throws {
    let base = try #require(shop.build("FROM busybox\nENV A=b\n", to: nil).image)
    #expect(try shop.get("/images/json").array?.count == 1)
    let metadata: JSON = ["containerimage.config": .string(Base64.encode(Array(base.utf8)))]
    let build = shop.build(
      "FROM base\nRUN echo $A\n", ["context:base": "input:0-b", "input-metadata:0-b": metadata.text])
    #expect(build.output == "b\n")
  }
}

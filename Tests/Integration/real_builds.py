"""real_builds.py BINARY: where an image that is built in a lab with real containers is, and where it runs."""

import sys

import outside
from dockerd import Dockerd, isolate
from lab_commands import LabCommands, eventually, expect, expect_within, run_checks

# Only a real busybox has `bc`.
DOCKERFILE = 'FROM busybox\nRUN echo {0}*7 | bc >/result\nCMD ["cat", "/result"]\n'


def build(lab, name, factor, on="manager1"):
    lab.check("exec", on, "sh", "-c", f"mkdir -p app; cat >app/Dockerfile; docker build -q -t {name} app",
              text=DOCKERFILE.format(factor))


def on_laptop(lab, script):
    return lab.check("shell", "-c", "set -e; " + script)


def shared_images_reach_every_node(lab, engine):
    build(lab, "shared:1", 6)
    lab.shell("docker tag shared:1 localhost:5000/shared")
    lab.check("up", "--workers", "2")
    for node in ["worker1", "worker2"]:
        for name in ["shared:1", "localhost:5000/shared"]:
            expect(lab.shell(f"docker run --rm {name}", on=node), "42")
    (lab.folder / "Dockerfile").write_text(DOCKERFILE.format(2))
    on_laptop(lab, "docker build -q -t of-laptop .")
    expect(lab.shell("docker run --rm of-laptop", on="worker2"), "14")


def a_service_follows_the_rebuild_of_a_shared_image(lab, engine):
    lab.shell("docker service create -d --name once --restart-condition none --constraint node.role==worker shared:1")
    eventually(lambda: "42" in lab.shell("docker service logs --raw once"))
    build(lab, "shared:1", 5)
    lab.shell("docker service update -d --image shared:1 once")
    eventually(lambda: "35" in lab.shell("docker service logs --raw once"))


def the_laptop_builds_and_runs_real_images(lab, engine):
    (lab.folder / "Dockerfile").write_text(DOCKERFILE.format(3))
    on_laptop(lab, "docker build -q -t mine .")
    expect(on_laptop(lab, "docker run --rm mine"), "21")
    expect_within(on_laptop(lab, 'docker run --rm -v "$PWD:/p" busybox cat /p/Dockerfile'), "FROM busybox")


def the_laptop_keeps_its_models(lab, engine):
    """Machines, and the images and settings that the real engine cannot have, work as in a simulated lab."""
    (lab.folder / "Dockerfile").write_text("FROM docker:dind\nRUN echo own >/note\n")
    on_laptop(lab, "docker build -q -t machine . && docker run -d --privileged --name extra machine")
    eventually(lambda: lab.shell("docker info -f {{.OSType}}; cat /note", on="extra").split() == ["linux", "own"])
    (lab.folder / "Dockerfile").write_text("FROM alpine\nRUN echo offline >/note\n")
    expect(on_laptop(lab, "docker build -q -t offline . >/dev/null 2>&1; docker run --rm offline cat /note"), "offline")
    on_laptop(lab, "docker run -d --name web nginx:alpine; docker run -d --name raw --network host busybox sleep 9999")
    expect_within(lab.check("status"), "web: runs as a model", "raw: runs as a model")


def buildkit_on_the_laptop_is_real_unless_it_needs_a_model(lab, engine):
    def buildx(name, dockerfile, flags=""):
        (lab.folder / "Dockerfile").write_text(dockerfile)
        return on_laptop(lab, f"docker-buildx build --progress plain -t {name} {flags} . || echo FAILED")

    (lab.folder / "note").write_text("6*7\n")
    steps = "COPY note /\nRUN --mount=type=secret,id=key cat /note /run/secrets/key | bc >/result\n"
    assert "simulated" not in buildx("kit", "FROM busybox\n" + steps, "--secret id=key,src=note")
    expect(on_laptop(lab, "docker run --rm kit cat /result").split(), ["42", "42"])
    expect_within(buildx("broken", "FROM busybox\nRUN echo 3*3 | bc; exit 7\n"), " 9\n", "exit code: 7", "FAILED")
    expect_within(buildx("broken", "FROM busybox\nRNU true\n"), "unknown instruction", "FAILED")
    expect_within(buildx("kit-offline", "FROM debian\nCOPY note /\n"), "is simulated", "cannot pull debian")
    expect(on_laptop(lab, "docker run --rm kit-offline cat /note"), "6*7")
    expect_within(buildx("kit-machine", "FROM docker:dind\nCOPY note /\n"), "docker:dind is a simulated image")
    on_laptop(lab, "docker run -d --privileged --name kit kit-machine")
    eventually(lambda: lab.shell("cat /note", on="kit") == "6*7")


def buildkit_on_the_laptop_takes_large_and_piped_contexts(lab, engine):
    (lab.folder / "Dockerfile").write_text("FROM busybox\nCOPY data /\nRUN wc -c </data | bc >/result\n")
    builds = {60_000_000: "docker-buildx build -t kit .", 100_000: "tar c . | docker-buildx build -t kit -"}
    for size, command in builds.items():
        (lab.folder / "data").write_bytes(bytes(size))
        on_laptop(lab, command)
        expect(on_laptop(lab, "docker run --rm kit cat /result"), str(size))


def the_built_in_client_gets_buildkit(lab, engine):
    def build_on_node(steps, flags=""):
        (lab.folder / "context").mkdir(exist_ok=True)
        (lab.folder / "context/Dockerfile").write_text("FROM busybox\n" + steps)
        (lab.folder / "key").write_text("6*7\n")
        done = lab.run("docker", "--name", "own", "build", "-t", "own", *flags.split(), "context")
        return done.stdout + ("FAILED" if done.returncode else "")

    del lab.environment["DOCKER_BUILDKIT"]
    steps = engine.buildkit_step("bc </run/secrets/key >/result", "--mount=type=secret,id=key")
    expect_within(build_on_node(steps, "--secret id=key,src=key"), "=> [", "2/2] RUN")
    expect(lab.shell("docker run --rm own cat /result"), "42")
    expect_within(build_on_node(engine.buildkit_step("echo 3*3 | bc; exit 7")), "9\n", "exit code: 7", "FAILED")
    expect_within(build_on_node("COPY --from=more key /\n", "--build-context more=."), "--build-context", "FAILED")


def a_build_uses_a_network_of_the_engine_or_the_lab(lab, engine):
    engine.ask("POST", "/networks/create", {"Name": "outer"})
    (lab.folder / "Dockerfile").write_text("FROM busybox\nRUN true\n")
    assert "simulated" not in lab.check("shell", "manager1", "-c", "docker build --network outer .")
    expect_within(on_laptop(lab, "docker network create inner; docker build --network inner ."), "is simulated")


def an_image_stays_on_its_node_until_it_is_pushed(lab, engine):
    build(lab, "team/app:1", 6)
    expect(lab.shell("docker run --rm team/app:1; docker inspect -f {{.RepoDigests}} team/app:1").split(), ["42", "[]"])
    expect(lab.shell("docker images -q", on="worker1"), "")
    lab.kill_and_wait()
    lab.check("up")
    expect_within(lab.shell("docker run --rm team/app:1", on="worker1"), "pull access denied")
    build(lab, "team/app:1", 5, on="worker1")
    expect([lab.shell("docker run --rm team/app:1", on=node) for node in ["manager1", "worker1"]], ["42", "35"])
    lab.shell("docker push team/app:1")
    expect(lab.shell("docker run -q --pull always --rm team/app:1", on="worker1"), "42")


def explain_finds_a_program_on_loopback_and_an_unpushed_image(lab, engine):
    build(lab, "local:1", 4)
    lab.shell("docker node update --availability pause worker1")
    lab.shell("docker service create -d --name tea --stop-signal KILL -p 8099:80 local:1 httpd -f -p 127.0.0.1:80")
    eventually(lambda: "listens on 127.0.0.1:80" in lab.check("explain"))
    lab.shell("docker node update --availability active worker1")
    expect_within(lab.check("explain", "tea"), "never pushed, and is missing on worker1")
    lab.shell("docker service rm tea")


def a_node_may_have_more_cpus_than_the_engine(lab, engine):
    expect(lab.shell("docker run -q --rm --cpus 500 --cpuset-cpus 499 busybox echo ran"), "ran")


def main():
    isolate()
    with Dockerd() as engine:
        options = ["--workers", "1", *engine.lab_options]
        before = outside.objects(engine)
        with LabCommands(sys.argv[1], *options, "--cpus", "512") as lab:
            checks = [
                an_image_stays_on_its_node_until_it_is_pushed, a_node_may_have_more_cpus_than_the_engine,
                explain_finds_a_program_on_loopback_and_an_unpushed_image, the_laptop_builds_and_runs_real_images,
                the_laptop_keeps_its_models, buildkit_on_the_laptop_is_real_unless_it_needs_a_model,
                buildkit_on_the_laptop_takes_large_and_piped_contexts, a_build_uses_a_network_of_the_engine_or_the_lab,
                the_built_in_client_gets_buildkit,
            ]
            run_checks(checks, lab, engine)
        with LabCommands(sys.argv[1], *options, "--images", "shared") as lab:
            run_checks([shared_images_reach_every_node, a_service_follows_the_rebuild_of_a_shared_image], lab, engine)
        expect(outside.objects(engine)["images"], before["images"])


if __name__ == "__main__":
    main()

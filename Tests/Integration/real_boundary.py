"""real_boundary.py BINARY: a lab's builds push nothing outside it, and leave the user's images alone."""

import json
import shlex
import subprocess
import sys
import tarfile
import time

import outside
from dockerd import HAS_CONTAINERD_STORE, Dockerd, isolate
from lab_commands import LabCommands, eventually, expect, expect_within, run_checks
from outside import USERS_IMAGE, image_id

BUILDX = "docker-buildx build --progress plain"
ASSIGNMENT = """---
nodes: {managers: 1, workers: 0}
submission: {wait: 1s}
---

```setup
[root@manager1 ~]# docker pull -q course/base
docker.io/course/base:latest
```

```check answer
[root@manager1 ~]# cat /root/answer
42
else: The answer is wrong.
```
"""


def build(lab, command, dockerfile, on=("manager1",)):
    """Returns the output of a build, which ends in FAILED if it has. Without a node, it runs on the laptop."""
    (lab.folder / "Dockerfile").write_text(dockerfile)
    return lab.check("shell", *on, "-c", f"{command} . || echo FAILED")


def printing(text):
    return f'FROM busybox\nRUN echo {text} >/text\nCMD ["cat", "/text"]\n'


def a_push_goes_to_the_labs_registry(lab, engine, port):
    image = f"127.0.0.1:{port}/app"
    expect_within(build(lab, f"{BUILDX} --push -t {image}", printing("early")), "FAILED")
    lab.shell(f"docker service create -d --name registry -p {port}:5000 registry:2")
    eventually(lambda: lab.shell(f"curl -s 127.0.0.1:{port}/v2/", on="worker1") == "{}")
    for text, flags in {"flag": f"--push -t {image}", "output": f"-o type=registry,name={image}"}.items():
        output = build(lab, f"{BUILDX} {flags}", printing(text))
        assert "FAILED" not in output and "swarmlab-held" not in output, output
        expect(lab.shell(f"docker run -q --rm --pull always {image}", on="worker1"), text)
    build(lab, f"{BUILDX} --push -t {image}", printing("laptop"), on=())


def other_ways_out_are_closed(lab, engine, port):
    expect_within(build(lab, f"{BUILDX} --allow security.insecure", printing("a")), "a lab refuses", "FAILED")
    post = f"FROM busybox\nRUN wget -qO- --post-data x http://127.0.0.1:{port}/v2/ || true\n"
    for command in [BUILDX, "docker build"]:
        output = build(lab, f"{command} --network host", post)
        assert "has the default one" in output and "FAILED" not in output, output
    expect_within(build(lab, "docker build --network container:stranger", post), "a lab refuses", "FAILED")
    expect_within(lab.run("shell", "manager1", "-c", "docker-buildx prune -f").stdout, "does not prune")
    if HAS_CONTAINERD_STORE:
        cache = f"--cache-to type=registry,ref=127.0.0.1:{port}/cache"
        expect_within(build(lab, f"{BUILDX} {cache}", printing("a")), "type=inline", "FAILED")


def outputs_reach_the_client(lab, engine, port):
    build(lab, f"{BUILDX} -o type=tar,dest=../files.tar --cache-to type=inline", printing("packed"))
    with tarfile.open(lab.folder.parent / "files.tar") as archive:
        expect(archive.extractfile("text").read(), b"packed\n")
    untagged = build(lab, "docker-buildx build -q", printing("untagged"))
    expect(lab.shell(f"docker run --rm {untagged}"), "untagged")


def a_nodes_names_are_private(lab, engine, port):
    users = image_id(engine, USERS_IMAGE)
    expect(lab.shell(f"docker run -q --rm {USERS_IMAGE}"), "the user's")
    for text, command in {"classic": "docker build", "buildkit": BUILDX}.items():
        expect_within(build(lab, f"{command} -t {USERS_IMAGE}", printing(text)), USERS_IMAGE)
        build(lab, f"{command} -t derived", f"FROM {USERS_IMAGE}\nRUN echo more >>/text\n")
        expect(lab.shell("docker run --rm derived").split(), [text, "more"])
    lab.shell(f"docker save -o /tmp/both {USERS_IMAGE} derived; ssh worker1 docker load </tmp/both")
    expect(lab.shell(f"docker run --name used {USERS_IMAGE}", on="worker1"), "buildkit")
    expect_within(lab.shell(f"docker commit used {USERS_IMAGE}", on="worker1"), "sha256:")
    expect_within(lab.shell(f"docker export used | docker import - {USERS_IMAGE}", on="worker1"), "sha256:")
    expect([image_id(engine, name) for name in [USERS_IMAGE, "derived"]], [users, None])


def a_build_moves_no_tag_while_it_runs(lab, engine, port):
    build(lab, f"docker build -t {USERS_IMAGE}", printing("own"))
    began = time.time()
    steps = {"docker": "RUN true"}
    # The engine with the classic store is too old for BuildKit's source policies.
    if HAS_CONTAINERD_STORE:
        steps["DOCKER_BUILDKIT=1 swarmlab docker"] = "RUN --mount=type=tmpfs,target=/t true"
    for docker, step in steps.items():
        stages = f"ARG BASE={USERS_IMAGE}\nFROM \\\n  $BASE AS first\nFROM first\n"
        copies = f"COPY --from={USERS_IMAGE} /text /copied\nCOPY . /context\n"
        output = build(lab, f"{docker} build -t derived", f"{stages}{copies}{step}\n")
        assert "FAILED" not in output and "swarmlab-held" not in output, output
        found = lab.shell("docker run --rm derived sh -c 'cat /text /copied; ls -A /context | grep -i docker'")
        expect(found.split(), ["own", "own", "Dockerfile"])
    events = f"events -f event=tag --since {began} --until {time.time()} --format {{{{.Actor.Attributes.name}}}}"
    command = ["docker", "-H", engine.host, *events.split()]
    tags = subprocess.run(command, capture_output=True, text=True, check=True).stdout.split()
    assert tags and all("swarmlab-held" in tag for tag in tags), tags


def a_grade_rests_only_on_known_images(lab, engine, port):
    """Each image prints the answer. The teacher has `solution` and `course/base`, and the set-up uses the second."""
    for name in ["solution", "course/base"]:
        engine.ask("POST", f"/commit?container=stranger&repo={name}&comment={name}", {"Cmd": ["echo", "42"]})
    teachers = image_id(engine, "solution")
    builds = [
        "FROM solution", "ARG BASE=solution\nFROM $BASE", f"FROM {teachers}", f"FROM {teachers[7:19]}",
        "FROM busybox\nCOPY --from=solution /bin/busybox /copy", "FROM solution\nRUN --mount=type=tmpfs,target=/t true",
    ]
    attempts = [
        *(f"docker run --rm {name}" for name in ["work", "solution", teachers, teachers[:19], f"busybox@{teachers}"]),
        *(f"echo {shlex.quote(dockerfile)} | docker build -" for dockerfile in builds),
        "docker pull busybox; docker save -o both busybox solution", "docker images | grep solution",
    ]
    scripts = {
        "ann": f"echo {shlex.quote(printing(42))} | docker build -t work -; docker run --rm work >/root/answer",
        "bob": "\n".join(f"{attempt} && echo 42 >/root/answer" for attempt in attempts) + "\ntrue",
        "cy": "docker rmi course/base && docker run --rm course/base >/root/answer",
    }
    (lab.folder / "homework.lab.md").write_text(ASSIGNMENT)
    for student, script in scripts.items():
        (lab.folder / student).mkdir()
        (lab.folder / student / "run.sh").write_text(script + "\n")
    lab.environment["DOCKER_HOST"] = engine.host
    output = lab.run("lab", "grade", "homework.lab.md", *scripts, "--containers", "real", "--json").stdout
    grades = json.loads(next(line for line in output.splitlines() if line.startswith("[{")))
    expect([grade["points"] for grade in grades], [1, 0, 1])
    for name in ["solution", "course/base"]:
        engine.ask("DELETE", f"/images/{name}")


def main():
    isolate()
    with Dockerd() as engine:
        outside.make_users_objects(engine)
        options = ["--workers", "1", *engine.lab_options]
        with outside.unchanged(engine) as port, LabCommands(sys.argv[1], *options) as lab:
            checks = [
                a_push_goes_to_the_labs_registry, other_ways_out_are_closed, outputs_reach_the_client,
                a_nodes_names_are_private, a_build_moves_no_tag_while_it_runs, a_grade_rests_only_on_known_images,
            ]
            run_checks(checks, lab, engine, port)


if __name__ == "__main__":
    main()

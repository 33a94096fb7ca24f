"""A real container's secret or config changes no file below it: real_secrets.py BINARY."""

import subprocess
import sys
import tempfile
import time
import uuid
from pathlib import Path

from dockerd import Dockerd, isolate
from lab import Lab

DOCKERFILE = """FROM busybox
RUN mkdir -p /run /var /data && ln -s ../run /var/run && ln -s var/run /twice && ln -s /app/own /var/link
VOLUME /data
"""


def docker(line: str, *more: str, text: str = "") -> str:
    words = [lab.binary, "docker", "--name", "own", *line.split(), *more]
    done = subprocess.run(
        words, env=lab.environment, input=text, capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == 0, done.stderr
    return (done.stdout + done.stderr).strip()


def run_task(options: str, script: str) -> str:
    """Returns the error of a service's one task, or else its output."""
    name = uuid.uuid4().hex
    docker(f"service create -d --name {name} --restart-condition none {options} linked sh -c", script)
    deadline = time.monotonic() + 120
    while not docker("service ps --format {{.CurrentState}}", name).startswith(("Complete", "Failed", "Rejected")):
        assert time.monotonic() < deadline, options
        time.sleep(0.3)
    result = docker("service ps --no-trunc --format {{.Error}}", name) or docker("service logs --raw", name)
    docker("service rm", name)
    return result


def shared_files_keep_their_content() -> None:
    own = shared / "own"
    own.write_text("mine")
    (shared / "alias").symlink_to("/etc/elsewhere")
    # Docker mounts targets of equal depth in any order, so a secret has a deeper one than the folder below it.
    for source, mount, target in [
        (shared, "/app", "/app/own"),
        (shared, "/app/,readonly", "/bin/../app/own"),
        (shared, "/app", "/var/link"),
        (shared, "/app", "/app/alias"),
        (own, "/etc/own", "/etc/own"),
        (shared, "/run/app", "/twice/app/own"),
        (shared, "/twice/secrets", "/run/secrets/own"),
    ]:
        options = f"--mount type=bind,src={source},dst={mount} --secret src=word,target={target}"
        result = run_task(options, f"cat {target}")
        assert (result, own.read_text()) == ("sesame", "mine"), (mount, target, result)
    assert (shared / "alias").is_symlink()
    result = run_task(f"--mount type=bind,src={shared},dst=/app/inner --config src=note,target=/app", "true")
    assert "not a directory" in result, result
    assert own.read_text() == "mine"


def volumes_keep_their_content() -> None:
    mount = "--mount src=kept,dst=/kept"
    run_task(mount, "echo mine >/kept/old")
    options = f"{mount} --secret src=word,target=/kept/old,uid=7,mode=0400 --config src=note,target=/kept/deep/new"
    for _ in range(2):
        result = run_task(
            options, "cat /kept/old /kept/deep/new; stat -c %a,%u /kept/old; ! touch /kept/old 2>/dev/null")
        assert result.split() == ["sesame", "hello", "400,7"], result
    assert run_task(mount, "cat /kept/old /kept/deep/new") == "mine"


def other_targets_work() -> None:
    result = run_task("--config src=note,target=/data/note --secret word", "cat /data/note /run/secrets/word")
    assert result.split() == ["hello", "sesame"], result
    assert run_task("--mount type=tmpfs,dst=/run --secret word", "cat /run/secrets/word") == "sesame"


def secrets_are_read_only() -> None:
    script = "cat /run/secrets/word; echo other >/run/secrets/word || echo refused"
    for options in ["--secret word", "--secret word --read-only"]:
        words = run_task(options, script).split()
        assert "sesame" in words and "refused" in words, words


def secrets_go_with_their_containers() -> None:
    deadline = time.monotonic() + 120
    while list(Path(engine.root).glob("data/volumes/*-disks/_data/secrets/*")):
        assert time.monotonic() < deadline
        time.sleep(0.3)


isolate()
with Dockerd() as engine, tempfile.TemporaryDirectory() as folder:
    shared = Path(folder)
    lab = Lab(sys.argv[1], "--workers", "0", *engine.lab_options, "--share", folder)
    try:
        lab.environment["DOCKER_CONFIG"] = lab.root + "/docker"
        (shared / "Dockerfile").write_text(DOCKERFILE)
        docker("build -t linked", folder)
        docker("secret create word -", text="sesame\n")
        docker("config create note -", text="hello\n")
        shared_files_keep_their_content()
        volumes_keep_their_content()
        other_targets_work()
        secrets_are_read_only()
        secrets_go_with_their_containers()
    finally:
        lab.remove()
    assert not engine.ask("GET", "/volumes")["Volumes"]

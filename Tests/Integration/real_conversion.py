"""real_conversion.py BINARY [KILLS]: `up --containers real` converts a simulated lab, and a kill loses nothing."""

import gzip
import random
import subprocess
import sys
import time
from pathlib import Path

import outside
from dockerd import Dockerd, isolate
from lab_commands import LabCommands, eventually, expect, expect_within, run_checks
from public_registry import PublicRegistry

SAMPLE = Path(__file__).resolve().parents[1] / "Data/Released/format-9-built-saved.swarmlab.gz"
CONVERT = ["up", "--containers", "real"]
# Only a real container has this machine's boot ID.
BOOT_ID = "/proc/sys/kernel/random/boot_id"
SERVICE = "docker service create -d --stop-signal KILL --restart-delay 1s"
SET_UP = f"""set -e
mkdir -p /srv/app; cd /srv/app; echo mine >page
printf 'FROM busybox\\nCOPY page /\\n' >Base
printf 'FROM base\\nARG WORD\\nRUN echo $WORD >>/page\\nCMD ["sleep", "9999"]\\n' >Dockerfile
docker build -q -t base -f Base .
docker build -q -t app -t 127.0.0.1:5000/app --build-arg WORD=built .
echo changed >page
echo hush | docker secret create key -
docker service create -q --name registry -p 5000:5000 registry:2
docker push 127.0.0.1:5000/app
{SERVICE} --name pushed --secret key --constraint node.role==worker 127.0.0.1:5000/app
{SERVICE} --name idle --replicas 0 --constraint node.role==worker busybox sleep 9999
docker run -d --name single --stop-signal KILL -v kept:/kept app
docker exec single sh -c 'echo data >/kept/file'
docker commit single committed
docker run -d --name db -e POSTGRES_PASSWORD=x -v rows:/var/lib/postgresql/data postgres:16
"""


def read_in_real_container(lab, name, paths, on):
    def read(files):
        return lab.shell(f"docker exec $(docker ps -qf name={name}) cat {files}", on=on)

    eventually(lambda: read(BOOT_ID) == Path(BOOT_ID).read_text().strip())
    return read(paths).split()


def a_running_lab_keeps_its_work(binary, engine):
    with LabCommands(binary, "--workers", "1", "--speed", "20") as lab:
        lab.check("exec", "manager1", "sh", "-c", SET_UP)
        lab.check("clock", "advance", "30s")
        services = lab.shell("docker service ls -q")
        report = lab.check(*CONVERT, "--context", engine.host)
        expect_within(report, "docker build -t committed:latest", "rows/_data/PG_VERSION", "postgres:16 stays a model")
        expect(lab.shell("docker service ls -q"), services)
        expect(lab.shell("cat /srv/app/page"), "changed")
        expect(read_in_real_container(lab, "single", "/page /kept/file", "manager1"), ["mine", "built", "data"])
        expect(read_in_real_container(lab, "pushed", "/page /run/secrets/key", "worker1"), ["mine", "built", "hush"])
        expect_within(lab.shell("curl -s 127.0.0.1:5000/v2/_catalog"), "app")
        expect_within(lab.shell("docker run --rm app true", on="worker1"), "pull access denied")
        lab.shell("docker service scale -d idle=1")
        read_in_real_container(lab, "idle", BOOT_ID, "worker1")
        lab.check("up", "--name", "own-simulated")
        expect(lab.check(*"exec --name own-simulated manager1 docker service ls -q".split()), services)
        lab.check("down", "--name", "own-simulated")


def a_context_survives_a_rewind_a_kill_and_copies(binary, engine):
    with LabCommands(binary, "--workers", "0") as lab:
        (lab.folder / "Dockerfile").write_text(f"FROM busybox\nCOPY link /page\nRUN cat {BOOT_ID} >>/page || true\n")
        (lab.folder / "page").write_text("mine\n")
        (lab.folder / "link").symlink_to("page")
        (lab.folder / ".env").write_text("TOKEN=never-copied\n")
        for line in ["exec manager1 docker build -q -t app .", "exec manager1 docker rmi app", "clock rewind"]:
            lab.check(*line.split())
        lab.kill_and_wait()
        for line in ["up", "fork twin", "save --name twin saved.swarmlab", "down --name twin"]:
            lab.check(*line.split())
        expect(b"never-copied" in (lab.folder / "saved.swarmlab").read_bytes(), False)
        lab.check(*CONVERT, "--context", engine.host, "--from", "saved.swarmlab", "--name", "copy")
        page = lab.check(*"exec --name copy manager1 docker run --rm app cat /page".split())
        expect(page, "mine\n" + Path(BOOT_ID).read_text().strip())
        for name in ["copy", "copy-simulated"]:
            lab.check("down", "--name", name)


def a_failed_build_is_reported(binary, engine):
    with LabCommands(binary, "--workers", "0") as lab:
        (lab.folder / "Dockerfile").write_text(f"FROM busybox\nRUN ! grep {Path(BOOT_ID).read_text()[:8]} {BOOT_ID}\n")
        lab.check(*"exec manager1 docker build -q -t app .".split())
        lab.check("stop")
        done = lab.run(*CONVERT, "--context", engine.host)
        expect(done.returncode, 1)
        expect_within(done.stdout, "The real build of app:latest has failed", "is up")


def a_buildkit_build_has_the_labs_base(binary, engine):
    base = engine.registry.publish("base", amd64="old", arm64="old")
    with LabCommands(binary, "--workers", "0") as lab:
        (lab.folder / "Base").write_text("FROM busybox\nRUN echo own >/version\n")
        step = engine.buildkit_step("echo $WORD >>/version")
        (lab.folder / "Dockerfile").write_text(f"FROM {base}\nARG WORD\n{step}")
        builds = f"docker-buildx build -q -t {base} -f Base . && docker-buildx build -q -t app --build-arg WORD=built ."
        lab.check("shell", "manager1", "-c", builds)
        lab.check(*CONVERT, "--context", engine.host)
        found = lab.shell(f"docker run --rm app cat /version {BOOT_ID}").split()
        expect(found, ["own", "built", Path(BOOT_ID).read_text().strip()])
        lab.check("down", "--name", "own-simulated")


def down_removes_what_an_interrupted_conversion_has_left(binary, engine):
    with outside.unchanged(engine), LabCommands(binary, "--workers", "0") as lab:
        is_real = f"grep -q {Path(BOOT_ID).read_text()[:8]} {BOOT_ID}"
        (lab.folder / "Dockerfile").write_text(f"FROM busybox\nRUN ! {is_real} || sleep 999\n")
        lab.check(*"exec manager1 docker build -q -t app .".split())
        words = [lab.binary, *CONVERT, "--context", engine.host]
        with subprocess.Popen(words, env=lab.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as child:
            eventually(lambda: "sleep 999" in str(engine.ask("GET", "/containers/json")))
            child.kill()
        expect_within(str(outside.objects(engine)), "swarmlab-held")
        # The engine itself ends a build whose client has gone.
        eventually(lambda: len(outside.objects(engine)["containers"]) == 1)


def a_kill_leaves_a_whole_lab(binary, engine):
    choices = random.Random(1)
    with LabCommands(binary, "--workers", "0") as lab:
        (lab.folder / "saved").write_bytes(gzip.decompress(SAMPLE.read_bytes()))
        began = time.monotonic()
        lab.check(*CONVERT, "--context", engine.host, "--from", "saved", "--name", "copy")
        seconds = time.monotonic() - began
        expect_whole_copies(lab)
        for _ in range(int(sys.argv[2]) if sys.argv[2:] else 3):
            lab.check("up", "--from", "saved", "--name", "copy")
            words = [lab.binary, *CONVERT, "--context", engine.host, "--name", "copy"]
            with subprocess.Popen(words, env=lab.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as child:
                time.sleep(choices.uniform(0, seconds))
                child.kill()
            expect_whole_copies(lab)


def expect_whole_copies(lab):
    """Opens, checks and removes each lab that a conversion has left."""
    names = [path.name for path in Path(lab.root, "labs").glob("copy*")]
    assert names, "no lab is left"
    script = "docker secret ls --format {{.Name}}; docker run --rm app head -n1 /Dockerfile"
    for name in names:

        def is_whole(name=name):
            lab.run("up", "--name", name)
            return lab.run("exec", "--name", name, "manager1", "sh", "-c", script).stdout == "key\nFROM busybox\n"

        eventually(is_whole)
        lab.check("down", "--name", name)


def main():
    isolate()
    registry = PublicRegistry()
    with Dockerd() as engine, outside.unchanged(engine):
        engine.registry = registry
        checks = [
            a_running_lab_keeps_its_work, a_context_survives_a_rewind_a_kill_and_copies, a_failed_build_is_reported,
            a_buildkit_build_has_the_labs_base, down_removes_what_an_interrupted_conversion_has_left,
            a_kill_leaves_a_whole_lab]
        run_checks(checks, sys.argv[1], engine)


if __name__ == "__main__":
    main()

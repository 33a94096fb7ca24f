"""real_old_engine.py BINARY FOLDER: a real lab on an engine that is too old for machines, and after its upgrade.

FOLDER has Debian's packages of that engine, unpacked.
"""

import os
import sys

from dockerd import NODE_IMAGE, Dockerd, isolate, skip
from lab_commands import LabCommands, expect, expect_within, run_checks

RUN = ["exec", "manager1", "docker", "run", "-q", "--rm", "-v", "/srv/site:/site", "-v", "data:/data"]
VOLUMES = "/var/lib/docker/volumes"
# No snapshot has a file of this size.
LARGE_BYTES = 17_000_000


def containers_work(lab, engine):
    script = f"echo page >/site/index; truncate -s {LARGE_BYTES} /site/large /data/table; cat /host"
    expect(lab.check(*RUN, "-v", "/etc/hostname:/host:ro", "busybox", "sh", "-c", script), "manager1")
    (lab.folder / "note").write_text("copied")
    lab.check("shell", "-c", "docker cp note manager1:/srv/site")
    expect(lab.check(*RUN, "busybox", "cat", "/site/note"), "copied")
    expect_within(lab.run(*RUN, "--network", "host", "busybox", "true").stdout, "cannot have the network `host`")


def entering_a_node_asks_for_an_upgrade(lab, engine):
    for words in [["exec", "manager1", "bash"], ["shell", "-c", "docker exec manager1 ls"], ["ssh-config"]]:
        done = lab.run(*words)
        assert done.returncode != 0, words
        expect_within(done.stdout, "Docker 26 or later")


def the_lab_opens_even_without_an_image(lab, engine):
    lab.check("stop")
    engine.__exit__()
    engine.enter = []
    engine.start()
    expect_within(lab.check("up", "--node-image", "busybox"), "starts without machines", "is up")
    expect(lab.check(*RUN, "busybox", "cat", "/site/index"), "page")


def the_next_start_gives_it_machines_with_all_files(lab, engine):
    lab.kill_and_wait()
    engine.import_node_image()
    lab.environment["SWARMLAB_NODE_IMAGE"] = NODE_IMAGE
    lab.check("up")
    expect(lab.shell("cd /srv/site; cat index note; echo; wc -c <large").split(), ["page", "copied", str(LARGE_BYTES)])
    expect(lab.check(*RUN, "busybox", "stat", "-c", "%s", "/data/table"), str(LARGE_BYTES))
    expect(lab.shell(f"stat -c %s {VOLUMES}/data/_data/table"), str(LARGE_BYTES))


def an_older_volume_can_be_replaced(lab, engine):
    expect(lab.shell(f"docker volume rm data; ls {VOLUMES}"), "data")
    lab.check(*RUN, "busybox", "touch", "/data/new")
    expect(lab.shell(f"ls {VOLUMES}/data/_data"), "new")


def main():
    isolate()
    binary, old = sys.argv[1:]
    if not os.path.exists(old + "/usr/sbin/dockerd"):
        skip("only CI fetches an old dockerd")
    checks = [
        containers_work, entering_a_node_asks_for_an_upgrade, the_lab_opens_even_without_an_image,
        the_next_start_gives_it_machines_with_all_files, an_older_volume_can_be_replaced]
    path = f"{old}/usr/sbin:{old}/usr/bin:{os.environ['PATH']}"
    with Dockerd(enter=["env", "PATH=" + path], has_node_image=False) as engine:
        if engine.ask("GET", "/version")["ApiVersion"] >= "1.45":
            skip("Debian's Docker is 26 or later")
        with LabCommands(binary, "--workers", "0", *engine.lab_options) as lab:
            run_checks(checks, lab, engine)


if __name__ == "__main__":
    main()

"""real_files.py BINARY [SEED STEPS]: real containers keep their files on their nodes, and reach none of the computer.

contract.py has what simulated containers do too.
"""

import random
import re
import shlex
import sys
from pathlib import Path

from dockerd import Dockerd, isolate
from lab_commands import LabCommands, eventually, expect, expect_within, run_checks

RUN = "docker run -q --rm"
KEEP = "docker run -q -d --stop-signal KILL"


def each_node_has_its_own_folders(lab, engine):
    for node in ["manager1", "worker1"]:
        lab.shell(f"mkdir /srv/own; echo {node} >/srv/own/name", on=node)
    mounts = "-v /srv/own:/own -v /etc/hostname:/host:ro -v /etc/localtime:/etc/localtime:ro"
    for node in ["manager1", "worker1"]:
        found = lab.shell(f"{RUN} {mounts} busybox sh -c 'cat /own/name /host; head -c 5 /etc/localtime'", on=node)
        expect(found.split(), [node, node, "TZif2"])


def links_stay_on_the_node(lab, engine):
    private = Path(engine.root, "private")
    private.mkdir()
    (private / "key").write_text("of the computer")
    lab.shell(f"mkdir -p /srv/trap {private}; echo 'of the node' >{private}/key; ln -s {private} /srv/trap/by-shell")
    targets = {"/t/absolute": private, "/t/relative": "../" * 20 + str(private), "/t/root": "/", "/v/l": private}
    links = "; ".join(f"ln -s {target} {link}" for link, target in targets.items())
    lab.shell(f"{RUN} -v /srv/trap:/t -v trap:/v busybox sh -c '{links}'")
    for source in ["by-shell", "absolute", "relative", f"root{private}"]:
        expect(lab.shell(f"{RUN} -v /srv/trap/{source}:/x busybox cat /x/key"), "of the node")
    expect_within(lab.shell(f"{RUN} -v /srv/trap/root:/x busybox true"), "root folder")
    expect_within(lab.shell(f"{RUN} --mount src=trap,dst=/x,volume-subpath=l busybox true"), "cannot access path")
    # A folder becomes a link after a container was created with it.
    lab.shell(f"mkdir /srv/trap/later; {KEEP} --name later -v /srv/trap/later:/x busybox sleep 9999")
    lab.shell(f"{RUN} -v /srv/trap:/t busybox sh -c 'rmdir /t/later; ln -s {private} /t/later'")
    expect_within(lab.run("exec", "manager1", "docker", "cp", "later:/x/key", "stolen").stdout, "replaced by a link")
    expect_within(lab.shell("docker restart later"), "create it again")
    lab.shell("docker rm -f later")


def volume_options_work(lab, engine):
    lab.shell("mkdir -p /srv/folder /export/share; echo '/export/share *(rw)' >/etc/exports")
    lab.shell("docker volume create -o type=none -o o=bind -o device=/srv/folder bound")
    lab.shell("docker volume create -o type=tmpfs -o device=tmpfs -o o=size=1m memory")
    script = "touch /bin/new; grep ' /m ' /proc/mounts; dd if=/dev/zero of=/m/full bs=1M count=2"
    expect_within(lab.shell(f'{RUN} -v bound:/bin -v memory:/m busybox sh -c "{script}"'), "tmpfs", "No space left")
    # As in Docker, the image has filled the empty volume.
    expect(lab.shell("ls /srv/folder | grep -x -e new -e busybox").split(), ["busybox", "new"])
    lab.shell("docker volume create -o type=nfs -o o=addr=manager1 -o device=:/export/share nfs", on="worker1")
    expect(lab.shell(f"{RUN} -v nfs:/n busybox sh -c 'echo uploaded >/n/photo'", on="worker1"), "")
    expect(lab.shell("cat /export/share/photo"), "uploaded")
    lab.shell("docker volume create -o type=nfs -o o=addr=worker1 -o device=:/none wrong")
    expect_within(lab.shell(f"{RUN} -v wrong:/n busybox true"), "failed to mount local volume")
    lab.shell(f"{RUN} -v sites:/all busybox sh -c 'mkdir /all/blog; echo first >/all/blog/post'")
    expect(lab.shell(f"{RUN} --mount src=sites,dst=/www,volume-subpath=blog busybox cat /www/post"), "first")
    expect(lab.shell(f"{RUN} -v /var/lib/docker/volumes/sites/_data/blog:/www busybox cat /www/post"), "first")


def simulated_containers_share_the_files(lab, engine):
    """No shell runs on the node here, since that alone would refresh the lab's copy."""

    def run(image, script):
        return lab.check("exec", "manager1", *RUN.split(), "-v", "both:/b", "--entrypoint", "sh", image, "-c", script)

    run("busybox", "echo real >/b/one")
    expect(run("registry:2", "cat /b/one; echo model >/b/two"), "real")
    expect(run("busybox", "cat /b/two"), "model")


def large_folders_stay_on_the_engine(lab, engine):
    before = lab.stored_bytes
    script = "echo small >/d/settings; for i in $(seq 40); do head -c 1000000 /dev/urandom >/d/page$i; done"
    run = f"{RUN} -v /srv/database:/d -w /d busybox sh -c"
    lab.check("exec", "manager1", *run.split(), script)
    found = lab.shell("cd /srv/database; cat settings; stat -c %s page1; ls | wc -l")
    expect(found.split(), ["small", "1000000", "41"])
    assert lab.stored_bytes - before < 1_000_000, lab.stored_bytes - before
    for command in [
        "cat page1", "cp page1 copy", "tar cf /tmp/backup .", "mv /srv/database /srv/old", "echo >>page1",
        "docker config create page page1",
    ]:
        found = lab.shell(f"cd /srv/database; {command} || echo failed")
        expect_within(found, "Only a real container can read", "failed")
    lab.shell("rm /srv/database/page[2-9]*; chmod 600 /srv/database/page1")
    found = lab.shell(f"{run} 'stat -c %s,%a page1; ls | wc -l; rm page*'")
    expect(found.split(), ["1000000,600", "12"])


def a_folder_is_shared_with_the_running_lab(lab, engine):
    (lab.folder / "page").write_text("mine")
    words = ["exec", "manager1", "docker", "run", "--rm", "-v", f"{lab.folder}:/p", "busybox", "cat", "/p/page"]
    (command,) = re.findall(r"`swarmlab ([^`]*)`", lab.run(*words).stdout)
    lab.check(*shlex.split(command))
    expect(lab.check(*words), "mine")
    expect_within(lab.check("status"), f"{lab.folder}: all nodes see")


def kills_lose_no_acknowledged_file(lab, engine):
    """A seeded walk, with a dictionary as the model of a bound folder and a volume on one node."""
    seed, step_count = map(int, sys.argv[2:] or [1, 16])
    print(f"walk: real_files.py BINARY {seed} {step_count}", flush=True)
    generator = random.Random(seed)
    folders = {"/b": "/srv/walk", "/v": "/var/lib/docker/volumes/walk/_data"}
    start = f"docker start walker || {KEEP} --name walker -v /srv/walk:/b -v walk:/v busybox sleep 9999"
    model = {}

    def compare():
        eventually(lambda: lab.shell(f"({start}) >/dev/null 2>&1; docker exec walker echo up", on="worker1") == "up")
        for inside, outside in folders.items():
            expected = sorted(f"{name}:{text}" for (folder, name), text in model.items() if folder == inside)
            listing = "for name in $(ls); do echo $name:$(cat $name); done"
            expect(lab.shell(f"docker exec -w {inside} walker sh -c '{listing}'", on="worker1").split(), expected)
            expect(lab.shell(f"cd {outside}; {listing}", on="worker1").split(), expected)

    def change(step):
        folder, name = generator.choice(list(folders)), generator.choice("abc")
        script, text = generator.choice([
            (f"printf {step} >{name}", str(step)), (f"rm -f {name}", None),
            (f"printf +{step} >>{name}", f"{model.get((folder, name), '')}+{step}")])
        inside, outside = f"docker exec -w {folder} walker sh -c '{script}'", f"cd {folders[folder]} && {script}"
        lab.check("exec", "worker1", "sh", "-c", generator.choice([inside, outside]))
        model[folder, name] = text
        if text is None:
            del model[folder, name]

    def kill_server():
        lab.kill_and_wait()
        lab.check("up")

    def stop_killed_server():
        lab.kill_and_wait()
        lab.check("stop")
        expect(engine.ask("GET", "/containers/json"), [])
        lab.check("up")

    def kill_node():
        lab.check("chaos", "kill", "worker1")
        lab.check("chaos", "restart", "worker1")

    def wipe():
        lab.check("chaos", "wipe", "worker1")
        lab.run("chaos", "restart", "worker1")
        model.clear()

    faults = [kill_server, stop_killed_server, kill_node, wipe]
    compare()
    for step in range(step_count):
        change(step)
        if step % 4 == 3:
            faults[step // 4 % len(faults)]()
            compare()
    expect_within(lab.check("replay"), "inputs replayed")


def main():
    isolate()
    with Dockerd() as engine:
        containers = engine.ask("GET", "/containers/json?all=1")
        with LabCommands(sys.argv[1], "--workers", "1", "--containers", "real", "--context", engine.host) as lab:
            checks = [
                each_node_has_its_own_folders, links_stay_on_the_node, volume_options_work,
                simulated_containers_share_the_files, large_folders_stay_on_the_engine,
                a_folder_is_shared_with_the_running_lab, kills_lose_no_acknowledged_file,
            ]
            run_checks(checks[-1:] if sys.argv[2:] else checks, lab, engine)
        expect([row["Id"] for row in engine.ask("GET", "/containers/json?all=1")], [row["Id"] for row in containers])
        expect(engine.ask("GET", "/volumes")["Volumes"] or [], [])


if __name__ == "__main__":
    main()

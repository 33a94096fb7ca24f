"""machine_disk.py BINARY [SEED ROUNDS]: the disk of a real machine is that of a server.

Programs on the machine write while containers bind their folders, backups run and the engine is pruned. A dictionary
says what each file of a server would hold.
"""

import hashlib
import os
import random
import sys

from dockerd import NODE_IMAGE, Dockerd, isolate
from lab_commands import LabCommands, eventually, expect, expect_within, run_checks

FOLDERS = ["/data/db", "/srv/app", "/usr/local/shop", "/var/www/html"]
OF_FIRST_MACHINE = '?all=1&filters={"label":["swarmlab.machine=0"]}'
# Keeps its files open while the test goes on, and writes each line that arrives in a pipe.
WRITER = """
import os, sys
files = {path: open(path, "a", buffering=1) for path in sys.argv[1:]}
os.mkfifo("/run/lines")
while True:
    for line in open("/run/lines"):
        path, text = line.split()
        print(text, file=files[path])
        open("/run/wrote-" + text, "w").close()
"""
# A machine of 1.4 had these files in its container. Its /private was on the disk already.
MACHINE_OF_1_4 = """
mkdir -p /var/lib/swarmlab /var/lib/shop /own; echo a >/var/lib/shop/a; echo b >/own/b; echo c >/usr/local/bin/c
rm /usr/bin/yes; ln -s /.disks/nodes/0/private /renamed
"""


class DiskLab(LabCommands):
    def on(self, script, node="manager1"):
        return self.check("exec", node, "bash", "-ec", script)


class Server:
    def __init__(self, lab, engine, seed):
        self.lab = lab
        self.engine = engine
        self.random = random.Random(seed)
        self.folders = list(FOLDERS)
        self.model = {}
        self.step = 0

    def start_writer(self):
        self.folders.append(f"/new{self.step}/files")
        paths = [folder + "/log" for folder in self.folders]
        for path in paths:
            self.model.setdefault(path, "")
        self.lab.check("exec", "manager1", "sh", "-c", "cat >/root/writer.py", text=WRITER)
        self.lab.on(f"""mkdir -p {" ".join(self.folders)}
            setsid python3 /root/writer.py {" ".join(paths)} </dev/null >/dev/null 2>&1 &
            until [ -p /run/lines ]; do sleep 0.05; done""")

    def write(self, folder):
        self.step += 1
        mine, theirs = f"machine{self.step}", f"container{self.step}"
        self.lab.on(f"""
            docker run -q --rm -v {folder}:/bound busybox sh -c 'echo {theirs} >>/bound/log'
            echo {folder}/log {mine} >/run/lines; until [ -e /run/wrote-{mine} ]; do sleep 0.02; done""")
        self.model[folder + "/log"] += f"{theirs}\n{mine}\n"

    def compare(self):
        expected = [f"{hashlib.sha256(text.encode()).hexdigest()}  .{path}" for path, text in self.model.items()]
        paths = " ".join("." + path for path in self.model)
        # A backup names a folder's parent, and would not follow a link in that.
        parents = " ".join(os.path.dirname(folder)[1:] for folder in self.folders)
        views = [
            f"cd /; sha256sum {paths}",
            f"cd $(mktemp -d); env -i PATH=/usr/bin:/bin tar -C / -c {parents} | tar -x; sha256sum {paths}",
            f"docker run -q --rm -v /:/host:ro -w /host busybox sha256sum {paths}",
        ]
        for view in views:
            expect(self.lab.on(view).splitlines(), expected)
        expect(self.lab.on("test ! -e /usr/bin/nl; installed"), "installed")

    def prune(self):
        self.engine.ask("POST", "/containers/prune")
        self.engine.ask("POST", '/images/prune?filters={"dangling":["false"]}')

    def stop_and_prune(self):
        self.lab.check("stop")
        self.prune()
        self.lab.check("up")

    def kill_server_and_prune(self):
        self.lab.kill_and_wait()
        self.prune()
        self.lab.check("up")

    def cut_power_and_prune(self):
        self.lab.on("sync")
        self.lab.check("chaos", "power-cut", "manager1")
        eventually(lambda: not self.engine.ask("GET", "/containers/json" + OF_FIRST_MACHINE))
        self.prune()
        self.lab.check("chaos", "restart", "manager1")

    def take_round(self):
        events = [self.stop_and_prune, self.kill_server_and_prune, self.cut_power_and_prune]
        for event in self.random.sample(events, len(events)):
            print(event.__name__, flush=True)
            self.start_writer()
            for folder in [self.folders[-1], *self.random.sample(self.folders, 2)]:
                self.write(folder)
            event()
            eventually(lambda: self.lab.run("exec", "manager1", "docker", "info").returncode == 0)
            self.compare()


def a_node_sees_only_its_own_disk(lab, _):
    lab.on("mkdir /private; touch /private/only-here /srv/only-here /usr/local/only-here")
    expect(lab.on("find / -path /proc -prune -o -name only-here -print", "worker1"), "")


def a_new_folder_can_be_renamed_and_removed(lab, _):
    script = """
        mkdir /one; cd /one; docker run -q --rm -v /one:/w busybox touch /w/a; touch b; cd /; mv /one /two
        mkdir /one; docker run -q --rm -v /one:/one -v /two:/two busybox find /one /two -type f | sort; rm -r /one /two
    """
    expect(lab.on(script).split(), ["/two/a", "/two/b"])


def a_container_sees_its_nodes_volumes(lab, _):
    script = """
        docker run -q --rm -v shop:/v busybox sh -c 'echo order >/v/rows'
        docker run --rm -v /var/lib/docker/volumes:/all:ro busybox cat /all/shop/_data/rows
        docker run --rm -v /var/lib/docker:/all:ro busybox cat /all/volumes/shop/_data/rows
    """
    expect(lab.on(script).split(), ["order", "order"])
    expect_within(lab.shell("docker run --rm -v /:/host:ro busybox touch /host/root/x"), "Read-only")


def mounts_and_containers_follow_a_new_folder_to_the_disk(lab, _):
    lab.on("""mkdir /pool; echo '/pool *(rw)' >/etc/exports; exportfs -a
        docker run -q -d --name kept --restart always --stop-signal KILL -v /pool:/p busybox \\
            sh -c 'echo started >>/p/log; sleep 9999'""")
    lab.on("mkdir /srv/pool; mount manager1:/pool /srv/pool; mount manager1:/pool /mnt", "worker1")
    lab.check("chaos", "kill", "manager1")
    lab.check("chaos", "restart", "manager1")
    eventually(lambda: lab.shell("grep -c started /pool/log") == "2")
    script = """
        echo one >>/srv/pool/log; echo two >>/mnt/log; tar -C / -c srv | tar -t
        docker run -q --rm -v /srv:/s busybox ls /s/pool
    """
    expect(lab.on(script, "worker1").split(), ["srv/", "srv/pool/", "srv/pool/log", "log"])
    expect(lab.on("docker rm -f kept; cat /pool/log").split(), ["kept", "started", "started", "one", "two"])
    script = """set -e; echo copied >note; docker cp note worker1:/mnt/; docker cp note worker1:/
        docker cp worker1:/srv .; find srv -mindepth 1 | sort"""
    expect(lab.check("shell", "-c", script).split(), ["srv/pool", "srv/pool/log", "srv/pool/note"])
    expect(lab.on("cat /note; ls -A /srv", "worker1").split(), ["copied", "pool"])
    expect_within(lab.shell("mount manager1:/pool/absent /media; mount | grep -c media", on="worker1"), "no such", "0")


def a_machine_of_1_4_is_converted(lab, engine):
    lab.check("stop")
    tags = [tag for image in engine.ask("GET", "/images/json") for tag in image["RepoTags"] or []]
    (repository,) = {tag.split(":")[0] for tag in tags if tag.startswith("swarmlab-held-")}
    old = {"Image": NODE_IMAGE, "Cmd": ["sh", "-ec", MACHINE_OF_1_4]}
    engine.ask("POST", "/containers/create?name=old", old)
    engine.ask("POST", "/containers/old/start")
    expect(engine.ask("POST", "/containers/old/wait")["StatusCode"], 0)
    engine.ask("POST", f"/commit?container=old&repo={repository}&tag=machine-0")
    engine.ask("DELETE", "/containers/old")
    lab.check("up")
    script = "cat /var/lib/shop/a /own/b /usr/local/bin/c; stat -c %F /renamed; ls /renamed; test ! -e /usr/bin/yes"
    expect(lab.on(script).split(), ["a", "b", "c", "directory", "only-here"])


def main():
    isolate()
    seed, round_count = map(int, sys.argv[2:] or [1, 1])
    print(f"machine_disk.py BINARY {seed} {round_count}", flush=True)
    with Dockerd() as engine, DiskLab(sys.argv[1], *engine.lab_options, "--workers", "1") as lab:
        # A prune spares the image of a running container.
        sleeper = {"Image": "busybox", "Cmd": ["sleep", "9999"], "StopSignal": "KILL"}
        engine.ask("POST", "/containers/create?name=user", sleeper)
        engine.ask("POST", "/containers/user/start")
        checks = [
            a_node_sees_only_its_own_disk, a_new_folder_can_be_renamed_and_removed, a_container_sees_its_nodes_volumes,
            mounts_and_containers_follow_a_new_folder_to_the_disk, a_machine_of_1_4_is_converted,
        ]
        run_checks(checks, lab, engine)
        lab.on("rm /usr/bin/nl; printf '#!/bin/sh\\necho installed' | install /dev/stdin /usr/bin/installed")
        server = Server(lab, engine, seed)
        for _ in range(round_count):
            server.take_round()


if __name__ == "__main__":
    main()

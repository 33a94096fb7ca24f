"""real_files.py BINARY [CHECK...]: real containers keep their files on their nodes, and reach none of the computer.

contract.py has what simulated containers do too.
"""

import re
import shlex
import sys
from pathlib import Path

from dockerd import Dockerd, isolate
from lab_commands import LabCommands, expect, expect_within, run_checks

RUN = "docker run -q --rm"
KEEP = "docker run -q -d --stop-signal KILL"
COMPOSE_FILE = """
services:
  one: {image: "docker:dind", volumes: ["./stack:/stack", "pool:/pool", "./daemon.json:/etc/docker/daemon.json"]}
  two: {image: "docker:dind", volumes: ["./stack:/stack:ro", "pool:/pool"]}
volumes: {pool: {}}
"""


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


def a_model_gets_a_snapshot_and_its_writes_arrive(lab, engine):
    lab.shell(f"{RUN} -v both:/b busybox sh -c 'echo real >/b/log; echo old >/b/gone'")
    lab.shell(f"{KEEP} --name model -v both:/b -v /srv/both:/s registry:2")
    expect_within(lab.check("status"), "it has a snapshot of /b", "it has a snapshot of /s")
    lab.shell("echo machine >/srv/both/page")
    expect(lab.shell("docker exec model sh -c 'cat /b/log /s/page; echo model >>/b/log; rm /b/gone'"), "real\nmachine")
    lab.shell("docker exec model sh -c 'mkdir /s/new; mv /s/page /s/new'; docker rm -f model")
    expect(lab.shell(f"{RUN} -v both:/b busybox sh -c 'ls /b; cat /b/log'").split(), ["log", "real", "model"])
    expect(lab.shell("cd /srv/both; find . -type f; cat new/page").split(), ["./new/page", "machine"])


def large_folders_stay_on_the_engine(lab, engine):
    before = lab.stored_bytes
    script = "echo small >settings; for i in $(seq 40); do head -c 1000000 /dev/urandom >page$i; done"
    lab.shell(f"{RUN} -v /srv/database:/d -w /d busybox sh -c '{script}'")
    model = f"{RUN} -v /srv/database:/d -w /d --entrypoint sh registry:2 -c"
    expect(lab.shell(f"{model} 'cat settings; stat -c %s page1; ls | wc -l'").split(), ["small", "1000000", "41"])
    assert lab.stored_bytes - before < 1_000_000, lab.stored_bytes - before
    for command in ["cat page1", "cp page1 copy", "echo >>page1"]:
        expect_within(lab.shell(f"{model} '{command} || echo failed'"), "Only a real container can read", "failed")
    lab.shell(f"{model} 'rm page[2-9]*; chmod 600 page1'")
    expect(lab.shell("cd /srv/database; stat -c %s,%a page1; ls | wc -l; rm page*").split(), ["1000000,600", "12"])


def a_folder_is_shared_with_the_running_lab(lab, engine):
    (lab.folder / "page").write_text("mine")
    words = ["exec", "manager1", "docker", "run", "--rm", "-v", f"{lab.folder}:/p", "busybox", "cat", "/p/page"]
    (command,) = re.findall(r"`swarmlab ([^`]*)`", lab.run(*words).stdout)
    lab.check(*shlex.split(command))
    expect(lab.check(*words), "mine")
    expect_within(lab.check("status"), f"{lab.folder}: all nodes see")


def a_renamed_folder_stays_mounted(lab, engine):
    lab.shell("mkdir -p /srv/app/current; echo kept >/srv/app/note")
    lab.shell(f"{KEEP} --name app -v /srv/app/current:/c busybox sleep 9999")
    for source, target, file in [("app/current", "app/old", "app/old/one"), ("app", "moved", "moved/old/two")]:
        script = f"cd /srv; mv {source} {target}; docker exec app touch /c/{Path(file).name}; ls {file}"
        expect(lab.shell(script), file)
    expect(lab.shell("cat /srv/moved/note; test -e /srv/app || echo gone").split(), ["kept", "gone"])
    # A volume is another file system.
    script = f"{RUN} -v moved:/m busybox true; mv /srv/moved /var/lib/docker/volumes/moved/_data; ls /srv | grep moved"
    expect(lab.shell(f"{script}; {RUN} -v moved:/m busybox ls /m/moved/old").split(), ["one", "two"])


def an_uploaded_folder_is_mounted(lab, engine):
    (lab.folder / "site").mkdir()
    for text in ["first", "second"]:
        (lab.folder / "site/page").write_text(text)
        lab.check("shell", "--only-nodes", "-c", "scp -r site ubuntu@manager1:")
        expect(lab.shell(f"{RUN} -v /home/ubuntu/site:/www busybox cat /www/page"), text)


def the_nodes_of_a_compose_file_share_the_laptops_files(lab, engine):
    (lab.folder / "stack").mkdir()
    (lab.folder / "stack/page").write_text("first")
    (lab.folder / "daemon.json").write_text('{"labels": ["from=laptop"]}')
    (lab.folder / "lab.yml").write_text(COMPOSE_FILE)

    def on(node, script):
        return lab.check("exec", "--name", "composed", node, "sh", "-ec", script).split()

    lab.check("up", "--name", "composed", "-f", "lab.yml", *engine.lab_options)
    copy = f"git init -q /tmp/real; {RUN} -v /stack:/s busybox cp /s/page /s/copy; cat /stack/copy"
    expect(on("one", copy), ["first"])
    (lab.folder / "stack/page").write_text("second")
    on("one", "echo pooled >/pool/note")
    expect(on("two", "cat /stack/page; echo; cat /pool/note; touch /stack/x 2>/dev/null || echo read-only"),
           ["second", "pooled", "read-only"])
    expect_within(lab.check("status", "--name", "composed"), "writes such as /stack/copy do not reach your folder")
    for command in ["stop", "up"]:
        lab.check(command, "--name", "composed")
    expect(on("one", "ls /stack; cat /pool/note"), ["copy", "page", "pooled"])
    expect(on("one", "docker info -f '{{.Labels}}'"), ["[from=laptop]"])
    lab.check("down", "--name", "composed")


def main():
    isolate()
    with Dockerd() as engine:
        containers = engine.ask("GET", "/containers/json?all=1")
        with LabCommands(sys.argv[1], "--workers", "1", *engine.lab_options) as lab:
            checks = [
                each_node_has_its_own_folders, links_stay_on_the_node, volume_options_work,
                a_model_gets_a_snapshot_and_its_writes_arrive, large_folders_stay_on_the_engine,
                a_renamed_folder_stays_mounted, an_uploaded_folder_is_mounted,
                a_folder_is_shared_with_the_running_lab, the_nodes_of_a_compose_file_share_the_laptops_files,
            ]
            run_checks([check for check in checks if check.__name__ in sys.argv[2:] or not sys.argv[2:]], lab, engine)
        expect([row["Id"] for row in engine.ask("GET", "/containers/json?all=1")], [row["Id"] for row in containers])
        expect(engine.ask("GET", "/volumes")["Volumes"] or [], [])


if __name__ == "__main__":
    main()

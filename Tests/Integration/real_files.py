"""real_files.py BINARY [SEED STEPS]: real containers keep their files on their nodes, and reach none of the computer.

contract.py has what simulated containers do too.
"""

import random
import re
import shlex
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from dockerd import Dockerd, isolate
from lab_commands import LabCommands, expect, expect_within, run_checks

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
        lab.check("shell", "--only-nodes", "-c", "scp -r site deploy@manager1:")
        expect(lab.shell(f"{RUN} -v /home/deploy/site:/www busybox cat /www/page"), text)


def random_script(generator, writer, step_count):
    """Each step has a token of its own, and prints what it has done if it has succeeded."""
    lines, files = [], ["none"]
    for step in range(step_count):
        token, folder = f"{writer}{step}", generator.choice(["in", "out"])
        removed = generator.choice(files[-3:])
        command, report = generator.choice([
            (f"echo {token} >>log", f"wrote {token}"),
            (f"mkdir -p {folder} && echo {token} >>{folder}/log", f"wrote {token}"),
            (f"mkdir -p {folder} && echo {token} >{folder}/{token}", f"wrote {token}"),
            (f"mv {folder} moved-{token}", f"made moved-{token}"),
            (f"mv log moved-{token}", f"made moved-{token}"),
            (f"mkdir lock{step // 20}", f"made lock{step // 20}"),
            (f"mkdir -p {folder} && sleep 0.1 && rmdir {folder}", "emptied"),
            (f"rm {removed}", f"removed {Path(removed).name}"),
        ])
        if command.endswith(f"/{token}"):
            files.append(f"{folder}/{token}")
        lines.append(f"{command} && echo {report}; sleep 0.0{generator.randrange(5)}")
    return "\n".join(lines)


def shells_and_a_program_share_a_folder(lab, engine):
    """On a real file system, what a command has acknowledged is there exactly once, and what has failed is not."""
    seed, step_count = map(int, sys.argv[2:] or [1, 100])
    print(f"real_files.py BINARY {seed} {step_count}", flush=True)
    generator = random.Random(seed)
    lab.shell(f"{KEEP} --name real -v /srv/race:/race -w /race busybox sleep 9999")
    lab.shell(f"{KEEP} --name model -v /srv/race:/race -w /race registry:2")
    commands = {
        "real": ["docker", "exec", "real", "sh", "-c", random_script(generator, "real", 3 * step_count)],
        "model": ["docker", "exec", "model", "sh", "-c", random_script(generator, "model", step_count)],
        "shell": ["sh", "-c", "cd /srv/race\n" + random_script(generator, "shell", step_count)],
    }
    with ThreadPoolExecutor() as pool:
        reports = "\n".join(pool.map(lambda words: lab.check("exec", "manager1", *words), commands.values()))
    written, removed, made = (re.findall(rf"(?m)^{verb} (\S+)$", reports) for verb in ["wrote", "removed", "made"])
    for writer in commands:
        expect_within(reports, f"wrote {writer}", f"made moved-{writer}")
    for place in ["docker exec real sh -c '{}'", "cd /srv/race; {}"]:
        tokens = lab.shell(place.format("find . -type f | xargs cat")).split()
        expect(sorted(tokens), sorted(set(written) - set(removed)))
        expect(sorted(lab.shell(place.format("ls | grep -e moved -e lock")).split()), sorted(made))


def main():
    isolate()
    with Dockerd() as engine:
        containers = engine.ask("GET", "/containers/json?all=1")
        with LabCommands(sys.argv[1], "--workers", "1", "--containers", "real", "--context", engine.host) as lab:
            checks = [
                each_node_has_its_own_folders, links_stay_on_the_node, volume_options_work,
                simulated_containers_share_the_files, large_folders_stay_on_the_engine,
                a_renamed_folder_stays_mounted, an_uploaded_folder_is_mounted,
                a_folder_is_shared_with_the_running_lab, shells_and_a_program_share_a_folder,
            ]
            run_checks(checks[-1:] if sys.argv[2:] else checks, lab, engine)
        expect([row["Id"] for row in engine.ask("GET", "/containers/json?all=1")], [row["Id"] for row in containers])
        expect(engine.ask("GET", "/volumes")["Volumes"] or [], [])


if __name__ == "__main__":
    main()

"""Real containers, on a Docker that this script starts for itself.

    real.py BINARY test          goes through what they promise
    real.py BINARY lab|plain     the seconds of `docker run -d` through a lab, or on the engine itself
"""

import functools
import http.client
import http.server
import json
import statistics
import subprocess
import sys
import threading
import time
from pathlib import Path

from dockerd import OUTSIDE, Dockerd, isolate
from lab import Lab, Node

NODES = ["manager1", "worker1", "worker2"]
IMAGE = "127.0.0.1:5000/stackdemo"
FILES = {
    "Dockerfile": 'FROM busybox\nCOPY hello count /www/cgi-bin/\nSTOPSIGNAL KILL\nCMD ["httpd", "-f", "-p", "8000", "-h", "/www"]',
    "hello": '#!/bin/sh\necho\necho "${WORD:-Hello} $(wget -qO- counter:8000/cgi-bin/count)"',
    "count": "#!/bin/sh\necho\necho >> /data/hits\nwc -l < /data/hits",
    "stack.yml": f"""
services:
  web:
    image: {IMAGE}
    ports: ["8000:8000"]
    secrets: [{{source: key, target: /etc/app/key, uid: "7", mode: 0400}}]
    deploy: {{replicas: 3, update_config: {{parallelism: 0, monitor: 1s}}, rollback_config: {{parallelism: 0, monitor: 1s}}}}
  counter:
    image: {IMAGE}
    volumes: ["data:/data"]
    healthcheck: {{test: "test -d /data", interval: 2s}}
    deploy: {{placement: {{constraints: [node.role==manager]}}}}
networks: {{default: {{attachable: true}}}}
volumes: {{data: {{}}}}
secrets: {{key: {{file: ./count}}}}
""",
}


def run(*words, text=""):
    """What a command of swarmlab prints, and its status if that is not 0."""
    done = subprocess.run(
        [lab.binary, *words], env=lab.environment, input=text.encode(), stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT, timeout=120)
    return done.stdout.decode().strip() + (f" [exit {done.returncode}]" if done.returncode else "")


def docker(line, *more, on="manager1", text=""):
    return run("exec", "--name", "own", on, "docker", *line.split(), *more, text=text)


def do(line, *more, on="manager1"):
    said = docker(line, *more, on=on)
    assert "[exit" not in said, said
    return said


def sh(script, name="tool", on="worker1"):
    return docker(f"exec {name} sh -c", script, on=on)


def has(said, *parts):
    assert all(part in said for part in parts), f"{parts} is not in {said!r}"


def soon(look, wanted):
    """Waits until something is so."""
    end = time.monotonic() + 120
    while (seen := look()) != wanted:
        assert time.monotonic() < end, f"{seen!r} has not become {wanted!r}"
        time.sleep(0.3)


def real(state, name=""):
    """The lab's containers on the real engine, without their plugs."""
    return [
        row for row in engine.ask("GET", "/containers/json?all=1") if row["State"] == state
        and "swarmlab.lab" in row["Labels"] and name in row["Labels"]["swarmlab.name"] and "-plug" not in row["Names"][0]]


def visit(node="manager1"):
    block = json.loads(Path(lab.root, "labs/own/lab.json").read_text())["block"]
    caller = http.client.HTTPConnection(f"127.{block}.0.{1 + NODES.index(node)}", 8000, timeout=30)
    try:
        caller.request("GET", "/cgi-bin/hello")
        return caller.getresponse().read().decode().strip()
    except OSError as trouble:
        return str(trouble)


def processes():
    has(docker("run --rm -i busybox sh -c", "bc; echo no >&2; exit 3", text="2^70\n"), str(2**70), "no", "[exit 3]")
    has(docker("run --rm busybox nosuch"), "executable file not found", "[exit 127]")
    has(docker("run --rm --privileged busybox true"), "cannot have --privileged")
    has(docker(f"run --rm -v {folder}:/x busybox true"), f"--share {folder}")
    assert do(f"run --rm -v {lab.root}:/x busybox ls /x") == ""
    do("run -d --name one -e A=b -v kept:/v busybox sh -c", "trap 'echo bye $A; exit 7' TERM; touch /v/f; sleep 999 & wait")
    soon(lambda: docker("exec one ls /v"), "f")
    has(docker("exec -t one tty"), "/dev/pts/")
    do(f"cp {folder}/count one:/copy")
    do("restart -t 100 one")
    has(do("logs one") + do("exec one cat /copy"), "bye b", "/data/hits")
    assert do("run --rm -v kept:/v busybox ls /v", on="worker1") == ""
    do("rm -f one")
    assert do("run --rm -v kept:/v busybox ls /v") == "f"


def images():
    def build(text, *words):
        (folder / "Other").write_text(text)
        return do(f"build -q -f {folder}/Other", *words, str(folder)).split()[-1]

    one = 'FROM busybox\nCMD ["echo", "one"]'
    assert do("run --rm " + build('FROM busybox\nCMD ["echo", "nameless"]')) == "nameless"
    build(one, "-t", "app")
    do("rmi app")
    build(one, "-t", "app")
    do("tag app app:v1")
    build(one.replace("one", "two"), "-t", "app")
    engine.ask("POST", "/images/prune")
    assert do("run --rm app:v1") == do("run --rm " + build("FROM app:v1\nENV A=b")) == "one"
    has(do("history --no-trunc app:v1"), "one")
    do(f"save -o {lab.root}/saved app:v1")
    assert b'"app:v1"' in Path(lab.root, "saved").read_bytes()
    assert "app:v1" not in str(engine.ask("GET", "/images/json"))


def stackdemo():
    do("service create -d --name registry --constraint node.role==manager -p 5000:5000 registry:2")
    has(do(f"build -t {IMAGE} {folder}"), "Successfully built")
    soon(lambda: "digest: sha256" in docker("push " + IMAGE), True)
    do(f"stack deploy -c {folder}/stack.yml demo")
    soon(lambda: do("stack services demo --format {{.Replicas}}").split(), ["1/1", "3/3"])
    lab.verb("wait", "2s")  # Until every node has heard of the counter.
    soon(visit, "Hello 1")
    assert [visit(node) for node in NODES] == ["Hello 2", "Hello 3", "Hello 4"]
    assert sh("stat -c %a,%u /etc/app/key", do("ps -qf name=web", on="worker1").split()[0]) == "400,7"
    do("service update --env-add WORD=Hi demo_web")
    assert visit() == "Hi 5"
    do("service rollback demo_web")
    assert visit() == "Hello 6"


def network():
    do("run -d --name tool --network demo_default busybox sleep 999", on="worker1")
    do("run -d --name simulated --network demo_default -h made-up lab/whoami")
    soon(lambda: "made-up" in sh("wget -qO- simulated/cgi-bin/who"), True)
    assert sh("wget -qO- web:8000/cgi-bin/hello", "simulated", "manager1") == "Hello 7"
    assert sh("nslookup -type=a tasks.web | grep -c 'Address: 10'") == "3"
    has(sh("ping -c1 counter; nc counter 1"), "1 packets received", "Connection refused")
    counter = do("ps -qf name=counter")
    digest = sh("head -c 3000000 /dev/urandom | tee /www/large | md5sum", counter, "manager1")
    assert sh("wget -qO- counter:8000/large | md5sum") == digest
    do("network create -d overlay --attachable other")
    script = f"nc counter 8000; nc -w2 {sh('hostname -i', counter, 'manager1')} 8000"
    has(docker("run --rm --network other busybox sh -c", script), "bad address", "[exit 1]")
    site = http.server.HTTPServer((OUTSIDE, 80), functools.partial(http.server.SimpleHTTPRequestHandler, directory=folder))
    threading.Thread(target=site.handle_request, daemon=True).start()
    assert sh(f"wget -qO- {OUTSIDE}/count") == FILES["count"]


def faults():
    lab.verb("chaos", "cut", "worker1")
    has(sh("nc -w1 counter 8000"), "nc: ", "[exit 1]")
    lab.verb("chaos", "heal", "worker1")
    for halt, go in [("clock pause", "clock resume"), ("chaos freeze worker1", "chaos thaw worker1")]:
        lab.verb(*halt.split())
        soon(lambda: len(real("paused", "tool")), 1)
        lab.verb(*go.split())
        soon(lambda: real("paused"), [])
    has(run("clock", "advance", "1h", "--name", "own"), "real time", "[exit")
    lab.verb("chaos", "kill", "worker2")
    soon(lambda: [row["Labels"]["swarmlab.node"] == "worker2" for row in real("running", "web")], [False] * 3)
    soon(lambda: visit().rstrip("0123456789"), "Hello ")
    assert int(visit().split()[1]) >= 9
    has(lab.verb("replay"), "inputs replayed")
    do("service rm demo_web demo_counter")


def killed():
    def both():
        own = sorted(id for node in NODES[:2] for id in do("ps -q --no-trunc -f name=many", on=node).split())
        return len(own), own == sorted(row["Labels"]["swarmlab.container"] for row in real("running", "many"))

    do("service create -d --name many --replicas 20 --restart-delay 0s --stop-signal KILL busybox sleep 999")
    soon(both, (20, True))
    lab.kill()
    soon(lambda: "is up" in run("up", "--name", "own"), True)
    soon(both, (20, True))
    do("service rm many")
    soon(lambda: real("running") + real("exited", "many"), [])


def gone():
    do("run -d --name last --stop-signal KILL busybox sleep 999")
    engine.__exit__()
    soon(lambda: do("inspect -f {{.State.Status}} last"), "exited")
    has(docker("start last"), "does not answer")
    engine.start()
    do("start last")


def belongings():
    return (
        [(row["Id"], row["State"]) for row in engine.ask("GET", "/containers/json?all=1")],
        engine.ask("GET", "/volumes")["Volumes"] or [], [row for row in engine.ask("GET", "/images/json") if "swarmlab" in str(row)])


def start_seconds(node):
    """What the two requests of `docker run -d` take."""

    def once():
        before = time.monotonic()
        _, made = node.ask("POST", "/containers/create", {"Image": "busybox", "Cmd": ["sleep", "999"], "StopSignal": "KILL"})
        assert node.ask("POST", f"/containers/{made['Id']}/start") == (204, None)
        return time.monotonic() - before

    return statistics.median(once() for _ in range(11))


isolate()
binary, mode = sys.argv[1:]
with Dockerd() as engine:
    before = belongings()
    lab = Lab(binary, "--workers", "2", *engine.lab_options)
    try:
        lab.environment["DOCKER_CONFIG"] = lab.root + "/docker"
        folder = Path(lab.root, "demo")
        folder.mkdir()
        for name, content in FILES.items():
            (folder / name).write_text(content)
            (folder / name).chmod(0o755)
        for name in NODES:
            do("pull busybox", on=name)
        if mode == "test":
            for part in [processes, images, stackdemo, network, faults, killed, gone]:
                began = time.monotonic()
                part()
                print(f"{part.__name__}: {time.monotonic() - began:.0f} s", flush=True)
        else:
            print(start_seconds(Node(engine.socket, version="") if mode == "plain" else lab.node()))
    finally:
        lab.remove()
    after = belongings()
    assert mode == "plain" or after == before, (before, after)

"""remote.py BINARY: captures a real swarm and runs real containers, over TLS and over ssh.

The engine is the test's own. A script plays ssh: it joins its standard streams to the engine's socket.
"""

import json
import os
import subprocess
import sys
from pathlib import Path

from dockerd import Dockerd, isolate

ROOT = Path("/run/remote")
TLS_HOST = "tcp://127.0.0.1:2376"
# A kernel may be built without IPv6.
IPV6_HOSTS = ["tcp://[::1]:2376"] if Path("/proc/net/if_inet6").exists() else []
SSH = """#!/usr/bin/env python3
import os, socket, threading
engine = socket.socket(socket.AF_UNIX)
engine.connect(os.environ["ENGINE_SOCKET"])
def send():
    while data := os.read(0, 65536):
        engine.sendall(data)
    engine.shutdown(socket.SHUT_WR)
threading.Thread(target=send, daemon=True).start()
while data := engine.recv(65536):
    os.write(1, data)
"""


def make_certificate() -> list[str]:
    """Makes one certificate for the CA, the engine and the client, and returns dockerd's flags for it."""
    request = "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=test"
    names = "subjectAltName=IP:127.0.0.1,IP:::1"
    subprocess.run([*request.split(), "-addext", names], cwd=ROOT, check=True, capture_output=True)
    (ROOT / "ca.pem").symlink_to("cert.pem")
    return ["--tlsverify", f"--tlscacert={ROOT}/ca.pem", f"--tlscert={ROOT}/cert.pem", f"--tlskey={ROOT}/key.pem"]


def swarmlab(line: str, variables: dict[str, str], text: str = "") -> str:
    command = [sys.argv[1], *line.split()]
    done = subprocess.run(command, env=os.environ | variables, input=text, capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, f"{line}: {done.stderr}"
    return done.stdout.strip()


def start_crashing_service(engine: Dockerd) -> None:
    engine.ask("POST", "/swarm/init", {"ListenAddr": "127.0.0.1:2377"})
    container = {"Image": "busybox", "Args": ["false"], "Env": ["TOKEN=CANARY"]}
    template = {"ContainerSpec": container, "Networks": [{"Target": "host"}], "RestartPolicy": {"Delay": 10**9}}
    assert "ID" in engine.ask("POST", "/services/create", {"Name": "crash", "TaskTemplate": template})


def check_capture(variables: dict[str, str]) -> None:
    swarmlab(f"capture {ROOT}/swarm.json", variables)
    text = (ROOT / "swarm.json").read_text()
    assert "TOKEN=" in text and "CANARY" not in text
    assert "host" in [network["Name"] for network in json.loads(text)["networks"]]


def check_real_containers(variables: dict[str, str]) -> None:
    """Only `up` gets the variables, since the lab remembers its engine."""
    swarmlab("up --workers 0 --containers real", variables)
    try:
        assert swarmlab("docker run --rm -i busybox bc", {}, "2^70\n") == str(2**70)
    finally:
        swarmlab("down", {})


def main() -> None:
    isolate()
    ROOT.mkdir(mode=0o700)
    (ROOT / "ssh").write_text(SSH)
    (ROOT / "ssh").chmod(0o755)
    hosts = [f"--host={host}" for host in [TLS_HOST, *IPV6_HOSTS]]
    with Dockerd(flags=[*hosts, *make_certificate()]) as engine:
        os.environ.update(SWARMLAB_HOME=f"{ROOT}/home", XDG_RUNTIME_DIR=str(ROOT), DOCKER_CONFIG=str(ROOT))
        os.environ.update(
            DOCKER_HOST=f"unix://{ROOT}/none", ENGINE_SOCKET=engine.socket, PATH=f"{ROOT}:{os.environ['PATH']}"
        )
        connections = [{"DOCKER_HOST": TLS_HOST, "DOCKER_TLS_VERIFY": "1"}, {"DOCKER_HOST": "ssh://me@engine.test"}]
        for variables in connections:
            check_real_containers(variables)
        start_crashing_service(engine)
        for variables in connections:
            check_capture(variables)
        for host in IPV6_HOSTS:
            check_capture({"DOCKER_HOST": host, "DOCKER_TLS_VERIFY": "1"})
    print("TLS and ssh: ok")


main()

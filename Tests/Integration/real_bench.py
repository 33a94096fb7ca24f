"""real_bench.py BINARY: the CPU time of traffic between real containers, beside that on the same engine's bridge.

It counts every process of its own namespace: the programs, the sidecars, the shims, dockerd and the lab.
"""

import os
import re
import shutil
import statistics
import sys
import time
from pathlib import Path

from dockerd import Dockerd, isolate
from lab import Node
from lab_commands import LabCommands, eventually
from real_images import add_program, fill_postgres, import_image

ROUNDS = 3
SERVERS = """iperf3 -s -D -I /data/iperf; redis-server --protected-mode no --save '' --daemonize yes --pidfile ''
initdb -N -A trust /data/db; echo host all all all trust >>/data/db/pg_hba.conf
postgres -D /data/db -F -h 0.0.0.0 -k /data & until pgbench -h /data -i; do sleep 1; done; touch /data/ready; wait"""
LOADS = {
    "iperf3, 2 GB": "iperf3 -c server -n 2G",
    "Redis, 1 client": "redis-benchmark -h server -q -t get -c 1 -n 20000",
    "Redis, 50 clients": "redis-benchmark -h server -q -t get -n 100000",
    "new connections": "redis-benchmark -h server -q -t get -k 0 -c 10 -n 4000",
    "pgbench, 4 clients": "pgbench -h server -n -c 4 -t 500",
}


def fill_tools(archive):
    fill_postgres(archive)
    for name in ["iperf3", "redis-server", "redis-benchmark", "pgbench"]:
        add_program(archive, name)


def cpu_seconds():
    ticks = 0
    for path in Path("/proc").glob("[0-9]*/stat"):
        try:
            ticks += sum(map(int, path.read_text().rsplit(")", 1)[1].split()[11:15]))
        except OSError:
            continue
    return ticks / os.sysconf("SC_CLK_TCK")


def memory_mebibytes():
    """Returns the proportional set size of all processes but the lab's and dockerd."""
    kibibytes = 0
    for folder in Path("/proc").glob("[0-9]*"):
        if re.match("containerd-shim|sleep|swarmlab-plug", (folder / "comm").read_text()):
            kibibytes += int(re.search(r"Pss: +(\d+)", (folder / "smaps_rollup").read_text())[1])
    return kibibytes / 1024


def start(node, name, script, network="wire"):
    body = {"Image": "tools", "Cmd": ["sh", "-c", script], "StopSignal": "KILL", "HostConfig": {"NetworkMode": network}}
    assert node.ask("POST", "/containers/create?name=" + name, body)[0] == 201
    assert node.ask("POST", f"/containers/{name}/start")[0] == 204


def server_address(node):
    return node.ask("GET", "/containers/server/json")[1]["NetworkSettings"]["Networks"]["wire"]["IPAddress"]


def succeeds(node, name, command):
    exec_id = node.ask("POST", f"/containers/{name}/exec", {"Cmd": command.split(), "AttachStdout": True})[1]["Id"]
    node.ask("POST", f"/exec/{exec_id}/start", {})
    node.close()
    return node.ask("GET", f"/exec/{exec_id}/json")[1]["ExitCode"] == 0


def measure_load(node, command):
    before = cpu_seconds()
    assert succeeds(node, "client", command), command
    return cpu_seconds() - before


def measure_memory(node):
    before = memory_mebibytes()
    for number in range(10):
        start(node, f"idle{number}", "exec sleep 9999", network="bridge")
    time.sleep(2)
    return (memory_mebibytes() - before) / 10


def print_row(title, bridge, lab, unit):
    print(f"| {title} | {bridge:.2f} {unit} | {lab:.2f} {unit} | {lab / bridge:.1f}× |", flush=True)


def main():
    isolate()
    with Dockerd() as engine:
        folders = [os.path.dirname(shutil.which(name)) for name in ["postgres", "iperf3", "redis-server"]]
        settings = ["USER postgres", "ENV TMPDIR=/data", f"ENV PATH={':'.join(folders)}:/bin"]
        import_image(engine, "tools", fill_tools, settings)
        with LabCommands(sys.argv[1], "--workers", "2", *engine.lab_options) as lab:
            engine.ask("POST", "/networks/create", {"Name": "wire"})
            lab.shell("docker network create -d overlay --attachable wire")
            plain = Node(engine.socket, version="")
            for name in ["worker1", "worker2"]:
                lab.check("exec", name, "docker", "pull", "tools")
            sides = [(plain, plain), (lab.node("worker1"), lab.node("worker2"))]
            for server, client in sides:
                start(server, "server", SERVERS)
                start(client, "client", "sleep 9999")
                eventually(lambda node=server: succeeds(node, "server", "test -e /data/ready"))
            # The engine has no firewall rules here, so its own DNS server cannot be reached.
            addresses = [server_address(server) for server, _ in sides]
            print("| Load | Bridge | Lab | Ratio |\n|---|---|---|---|")
            for title, command in LOADS.items():
                commands = [command.replace("server", host) for host in addresses]
                rounds = [[measure_load(sides[side][1], commands[side]) for side in [0, 1]] for _ in range(ROUNDS)]
                print_row(title, *map(statistics.median, zip(*rounds, strict=True)), "s")
            print_row("memory of an idle container", *(measure_memory(client) for _, client in sides), "MiB")


if __name__ == "__main__":
    main()

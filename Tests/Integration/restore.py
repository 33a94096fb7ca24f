#!/usr/bin/env python3
"""restore.py SWARMLAB NODES [explain]: prints the CPU seconds that `up --from` and its server need for a capture.

With `explain`, it prints how many times as much `explain --check` then needs for the whole lab.

The swarm has as many services as nodes, in stacks of five with a network and a published port. Each service has ten
tasks. The script fails unless every task runs on its captured node. It reads /proc, so it needs Linux.
"""

import http.client
import json
import os
import random
import resource
import socket
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

ROLES = [("web", "nginx:1.27"), ("api", "acme/api:1"), ("jobs", "acme/jobs:1"), ("mail", "acme/mail:1"),
         ("cache", "redis:7")]


def make_node(number):
    address = f"172.30.{number // 200}.{number % 200 + 10}"
    node = {
        "ID": f"n{number}",
        "Spec": {"Role": "manager" if number < 3 else "worker", "Labels": {"zone": "abc"[number % 3]}},
        "Description": {"Hostname": f"node{number}", "Resources": {"NanoCPUs": 8 * 10**9, "MemoryBytes": 32 << 30}},
        "Status": {"State": "ready", "Addr": address},
    }
    if number < 3:
        node["ManagerStatus"] = {"Leader": number == 0, "Reachability": "reachable", "Addr": f"{address}:2377"}
    return node


def make_service(number):
    stack = f"stack{number // len(ROLES)}"
    role, image = ROLES[number % len(ROLES)]
    container = {"Image": f"{image}@sha256:{number % len(ROLES):064x}"}
    if role == "api":
        container["Env"] = ["REDIS_URL=redis://cache:6379 [hidden-00000000-00000]"]
        container["Healthcheck"] = {"Test": ["CMD-SHELL", "[hidden-00000000-00000]"], "Interval": 10**10}
    port = {"Protocol": "tcp", "TargetPort": 80, "PublishedPort": 20000 + number, "PublishMode": "ingress"}
    spec = {
        "Name": f"{stack}_{role}",
        "Labels": {"com.docker.stack.namespace": stack},
        "Mode": {"Replicated": {"Replicas": 10}},
        "EndpointSpec": {"Ports": [port] if role == "web" else []},
        "TaskTemplate": {
            "ContainerSpec": container,
            "Networks": [{"Target": stack, "Aliases": [role]}],
            "Resources": {"Reservations": {"MemoryBytes": 256 << 20}},
        },
    }
    return {"ID": f"s{number}", "Spec": spec}


def make_capture(count):
    rng = random.Random(1)
    subnets = {"ingress": "10.255.0.0/16"}
    subnets |= {f"stack{n}": f"10.{n // 256}.{n % 256}.0/24" for n in range(-(-count // len(ROLES)))}
    networks = [
        {"Id": name, "Name": name, "Driver": "overlay", "Ingress": name == "ingress",
         "IPAM": {"Config": [{"Subnet": subnet}]}}
        for name, subnet in subnets.items()
    ]
    tasks = [
        {"ID": f"t{service}.{slot}", "ServiceID": f"s{service}", "Slot": slot, "NodeID": f"n{rng.randrange(count)}",
         "DesiredState": "running", "Status": {"State": "running"}}
        for service in range(count)
        for slot in range(1, 11)
    ]
    return {
        "kind": "swarmlab-capture", "format": 1, "manager": "node0", "nodes": [make_node(n) for n in range(count)],
        "services": [make_service(n) for n in range(count)], "tasks": tasks, "networks": networks,
    }


def placement(read):
    nodes = {node["ID"]: node["Description"]["Hostname"] for node in read("nodes")}
    names = {service["ID"]: service["Spec"]["Name"] for service in read("services")}
    return {(names[t["ServiceID"]], t["Slot"], nodes.get(t.get("NodeID")), t["Status"]["State"]) for t in read("tasks")}


def cpu_seconds_of_peer(connected):
    pid, _, _ = struct.unpack("3i", connected.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def cpu_seconds(connected):
    """The CPU time of the commands that have ended, and of the lab's server."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime + cpu_seconds_of_peer(connected)


def measure(swarmlab, capture, home, explains):
    Path(home, "swarm.json").write_text(json.dumps(capture, indent=2))
    subprocess.run([swarmlab, "up", "--from", f"{home}/swarm.json", "--seed=1"], check=True, stdout=subprocess.DEVNULL)
    connection = http.client.HTTPConnection("docker")
    connection.sock = socket.socket(socket.AF_UNIX)
    connection.sock.settimeout(600)
    connection.sock.connect(f"{home}/swarmlab/lab/node0.sock")
    seconds = cpu_seconds(connection.sock)

    def read(kind):
        connection.request("GET", "/" + kind)
        return json.load(connection.getresponse())

    if placement(read) != placement(capture.get):
        sys.exit("the lab's tasks differ from the captured ones")
    if not explains:
        return seconds
    before = cpu_seconds(connection.sock)
    answer = subprocess.run([swarmlab, "explain", "--check"], capture_output=True, text=True, check=False)
    if answer.returncode != 0:
        sys.exit("explain does not find the swarm healthy:\n" + answer.stdout + answer.stderr)
    return (cpu_seconds(connection.sock) - before) / seconds


def main():
    swarmlab, count = sys.argv[1], int(sys.argv[2])
    with tempfile.TemporaryDirectory() as home:
        os.environ.update(SWARMLAB_HOME=f"{home}/state", XDG_RUNTIME_DIR=home, SWARMLAB_LAB="lab")
        try:
            figure = measure(swarmlab, make_capture(count), home, explains=sys.argv[3:] == ["explain"])
            print(f"{figure:.2f}")
        finally:
            subprocess.run([swarmlab, "down"], stdout=subprocess.DEVNULL)


if __name__ == "__main__":
    main()

"""Compares what `swarmlab plan` predicts with what three real engines then do. A part of backend.py."""

import collections
import json
import os
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from dockerd import Dockerd

# The ID and the node of the task in each slot of each service. A task that cannot be placed has no node.
Placement = dict[tuple[str, str], tuple[str, str | None]]
Counts = dict[tuple[str, str], int]

STACK = """
version: "3.9"
x-base: &base {image: busybox, command: sleep 9999, stop_signal: KILL, networks: [host]}
services:
  web:
    <<: *base
    environment: {PASSWORD: CANARY-old}
    deploy: {replicas: 3, update_config: {parallelism: 0, monitor: 1s}}
  api:
    <<: *base
    environment: {TOKEN: CANARY-same}
    deploy: {replicas: 3, placement: {max_replicas_per_node: 1}}
  db:
    <<: *base
    volumes: [data:/data]
    deploy: {placement: {constraints: [node.hostname == real-beta]}}
  agent: {<<: *base, deploy: {mode: global}}
  queue: {<<: *base, deploy: {replicas: 1, placement: {constraints: [node.role == manager]}}}
networks: {host: {external: true}}
volumes: {data: {}}
"""
DRAIN = ["node", "update", "--availability", "drain", "real-beta"]
DEPLOY = ["stack", "deploy", "-c", "shop.yml", "shop"]
TIMEOUT_SECONDS = 180


def run(engine: Dockerd, *words: str) -> str:
    environment = dict(os.environ, DOCKER_HOST=engine.host)
    done = subprocess.run(words, env=environment, capture_output=True, text=True, timeout=TIMEOUT_SECONDS)
    assert done.returncode == 0, (words, done.stdout, done.stderr)
    return done.stdout


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        assert time.monotonic() < deadline, "the real swarm did not settle"
        time.sleep(0.5)


def versions(manager: Dockerd) -> dict[str, int]:
    kinds = ["nodes", "services", "tasks", "secrets", "configs"]
    objects = [item for kind in kinds for item in manager.ask("GET", "/" + kind)] + [manager.ask("GET", "/swarm")]
    return {item["ID"]: item["Version"]["Index"] for item in objects}


def is_settled(manager: Dockerd) -> bool:
    """Returns whether no update runs, no task is on its way, and no object changes for three seconds."""
    earlier = versions(manager)
    if any(service.get("UpdateStatus", {}).get("State") == "updating" for service in manager.ask("GET", "/services")):
        return False
    for task in manager.ask("GET", "/tasks"):
        state = task["Status"]["State"]
        is_unplaced = state == "pending" and "Err" in task["Status"] and task["DesiredState"] != "ready"
        if state != task["DesiredState"] and not is_unplaced or state == "ready":
            return False
    time.sleep(3)
    return versions(manager) == earlier


def settled_placement(manager: Dockerd) -> Placement:
    wait_until(lambda: is_settled(manager))
    nodes = {node["ID"]: node["Description"]["Hostname"] for node in manager.ask("GET", "/nodes")}
    services = {service["ID"]: service["Spec"]["Name"] for service in manager.ask("GET", "/services")}
    placement: Placement = {}
    for task in manager.ask("GET", "/tasks"):
        node = nodes.get(task.get("NodeID"))
        if task["DesiredState"] == "running":
            placement[services[task["ServiceID"]], str(task.get("Slot", node))] = (task["ID"], node)
    return placement


def real_changes(before: Placement, after: Placement, new_task: str) -> Counts:
    """Counts the changed slots of each service. `new_task` is the plan's word for a slot that has another task."""
    counts: Counts = collections.Counter()
    for slot in before.keys() | after.keys():
        if slot not in after:
            counts[slot[0], "stopped"] += 1
        elif slot not in before:
            counts[slot[0], "started"] += 1
        elif before[slot] != after[slot]:
            counts[slot[0], new_task if after[slot][1] else "unplaced"] += 1
    return dict(counts)


def compare(binary: str, manager: Dockerd, command: list[str], new_task: str) -> Any:
    """Plans a command from a file and from the live manager, runs it, and compares. Returns the second plan."""
    before = settled_placement(manager)
    earlier = versions(manager)
    file = f"before-{command[0]}.json"
    run(manager, binary, "capture", file)
    assert versions(manager) == earlier, "the capture changed an object"
    sources = [["--from", file], ["--context", "rehearsal"]]
    reports = [run(manager, binary, "plan", *command, *source, "--json") for source in sources]
    assert versions(manager) == earlier, "a plan changed an object"
    assert all("CANARY" not in text for text in [*reports, Path(file).read_text()])

    run(manager, "docker", *command)
    after = settled_placement(manager)
    real = real_changes(before, after, new_task)
    for report in reports:
        groups = json.loads(report)["tasks"]
        predicted = {(group["service"], group["change"]): group["count"]["max"] for group in groups}
        assert real and predicted == real and all(group["certain"] for group in groups), (real, report)
        for slot, (_, node) in after.items() - before.items():
            possible = [name for group in groups if group["service"] == slot[0] for name in group["to"]]
            assert node is None or node in possible, (slot, node, report)
    return json.loads(reports[1])


def rehearse(binary: str, engines: list[Dockerd]) -> None:
    manager = engines[0]
    run(manager, "docker", "swarm", "init", "--advertise-addr", "10.77.0.1")
    token = run(manager, "docker", "swarm", "join-token", "-q", "worker").strip()
    for worker in engines[1:]:
        run(worker, "docker", "swarm", "join", "--token", token, "10.77.0.1")
    wait_until(lambda: all(node["Status"]["State"] == "ready" for node in manager.ask("GET", "/nodes")))
    run(manager, "docker", "context", "create", "rehearsal", "--docker", f"host={manager.host}")
    Path("shop.yml").write_text(STACK)
    run(manager, "docker", *DEPLOY)

    plan = compare(binary, manager, DRAIN, "moved")
    assert [(data["location"], data["node"]) for data in plan["dataLeftBehind"]] == [("volume shop_data", "real-beta")]

    Path("shop.yml").write_text(STACK.replace("CANARY-old", "CANARY-new").replace("replicas: 1", "replicas: 3"))
    plan = compare(binary, manager, DEPLOY, "replaced")
    assert [spec["name"] for spec in plan["specs"]] == ["shop_queue", "shop_web"], plan["specs"]

    run(manager, "docker", "stack", "rm", "shop")
    wait_until(lambda: not any(run(engine, "docker", "ps", "-aq", "--filter", "name=shop_") for engine in engines))
    for engine in reversed(engines):
        run(engine, "docker", "swarm", "leave", "--force")

"""machine_bench.py BINARY: the time of a first prompt beside `docker run`, and an idle machine's memory."""

import statistics
import sys
import time
from pathlib import Path

from dockerd import NODE_IMAGE, Dockerd, isolate
from lab_commands import LabCommands

NODES = [f"worker{number}" for number in range(1, 8)]


def seconds(lab, *words):
    began = time.monotonic()
    lab.check(*words)
    return time.monotonic() - began


def own_mebibytes(engine, container):
    """The proportional set size of a container's processes."""
    rows = engine.ask("GET", f"/containers/{container}/top")["Processes"]
    lines = [line for row in rows for line in Path(f"/proc/{row[1]}/smaps_rollup").read_text().splitlines()]
    return sum(int(line.split()[1]) for line in lines if line.startswith("Pss:")) / 1024


def main():
    isolate()
    with Dockerd() as engine, LabCommands(sys.argv[1], *engine.lab_options, "--workers", "7") as lab:
        run = f"docker -H {engine.host} run --rm {NODE_IMAGE} true"
        plain = ["shell", "--allow-host", engine.host, "-c", run]
        # The shell only finds a `docker`, so its own time is taken off.
        runs, firsts, laters = [], [], []
        for node in NODES:
            runs.append(seconds(lab, *plain) - seconds(lab, "shell", "-c", "true"))
            firsts.append(seconds(lab, "exec", node, "true"))
            laters.append(seconds(lab, "exec", node, "true"))
        print(f"docker run: {statistics.median(runs):.2f} s")
        print(f"first prompt: {statistics.median(firsts):.2f} s, and {firsts[0]:.2f} s for the lab's first node")
        print(f"later prompt: {statistics.median(laters):.2f} s")
        rows = [row for row in engine.ask("GET", "/containers/json") if row["Labels"]["swarmlab.name"] == "machine"]
        memory = sum(own_mebibytes(engine, row["Id"]) for row in rows) / len(NODES)
        print(f"idle machine with its sidecar: {memory:.1f} MiB")


if __name__ == "__main__":
    main()

"""Prints a lab's folder size, resume time and memory: storage.py BINARY [KIND...]

The kinds `requests`, `logs` and `services` compare 1x and 10x the content. The kinds `loop-5s` and `loop-300s` compare
a day and a week of a crash loop with that restart delay.
"""

import re
import statistics
import sys
import time
from pathlib import Path

from lab import Lab


def requests(lab, count):
    node = lab.node()
    for _ in range(count):
        node.ask("GET", "/_ping?padding=" + "x" * 400)


def logs(lab, count):
    for number in range(count // 100_000):
        command = ["seq", "-s", f"{number:95}\n", "100000"]
        _, made = lab.node().ask("POST", "/containers/create", {"Image": "alpine", "Cmd": command})
        lab.node().ask("POST", f"/containers/{made['Id']}/start")
        assert lab.node().ask("POST", f"/containers/{made['Id']}/wait")[1]["StatusCode"] == 0


def services(lab, count):
    node = lab.node()
    for number in range(count):
        spec = {"Name": f"s{number}", "TaskTemplate": {"ContainerSpec": {"Image": "nginx"}}}
        assert node.ask("POST", "/services/create", spec)[0] == 201


def folder_size(lab):
    return sum(path.stat().st_size for path in Path(lab.root, "labs").rglob("*")) / 2**20


def memory(lab):
    return int(re.search(r"VmRSS:\s*(\d+)", Path(f"/proc/{lab.pid}/status").read_text())[1]) / 2**10


def measure(fill, count):
    lab = Lab(sys.argv[1], "--seed", "1", "--speed", "10")
    try:
        lab.node().ask("POST", "/images/create?fromImage=alpine&tag=latest")
        fill(lab, count)
        lab.verb("wait", "30s")
        cells = [f"{folder_size(lab):.1f} MiB, {memory(lab):.0f} MiB"]
        for _ in range(2):
            lab.kill()
            time.sleep(0.5)
            seconds = lab.resume()
            lab.verb("wait", "20s")
            cells.append(f"{seconds:.2f} s, {folder_size(lab):.1f} MiB, {memory(lab):.0f} MiB")
        return cells
    finally:
        lab.remove()


def sample_day(lab: Lab) -> str:
    """Lets a day pass. Sizes rise and fall between compactions, so this gives those of its last twelve hours."""
    lab.verb("clock", "advance", "12h")
    folders: list[float] = []
    memories: list[float] = []
    for _ in range(12):
        lab.verb("clock", "advance", "1h")
        folders.append(folder_size(lab))
        memories.append(memory(lab))
    return f"{statistics.mean(folders):.2f} MiB ({min(folders):.2f} to {max(folders):.2f}), {max(memories):.0f} MiB"


def measure_crash_loop(delay_seconds: int) -> list[str]:
    lab = Lab(sys.argv[1], "--seed", "1", "--managers", "1", "--workers", "3")
    try:
        task = {
            "ContainerSpec": {"Image": "alpine", "Command": ["sh", "-c", "echo failed; exit 1"]},
            "RestartPolicy": {"Delay": delay_seconds * 10**9}}
        assert lab.node().ask("POST", "/services/create", {"Name": "loop", "TaskTemplate": task})[0] == 201
        lab.verb("clock", "pause")
        cells = [f"{memory(lab):.0f} MiB", sample_day(lab)]
        lab.verb("clock", "advance", "120h")
        return [*cells, sample_day(lab)]
    finally:
        lab.remove()


print("| Content | Folder, memory | After a kill: `up`, folder, memory | After a second kill |\n|---|---|---|---|")
for fill, base, unit in [(requests, 20_000, "requests"), (logs, 100_000, "log lines"), (services, 200, "services")]:
    if fill.__name__ in sys.argv[2:] or not sys.argv[2:]:
        for count in [base, 10 * base]:
            print(f"| {count:,} {unit} | {' | '.join(measure(fill, count))} |", flush=True)

print("\n| Restart delay | Memory at the start | After a day: folder, memory | After a week |\n|---|---|---|---|")
for delay in [5, 300]:
    if f"loop-{delay}s" in sys.argv[2:] or not sys.argv[2:]:
        print(f"| {delay} s | {' | '.join(measure_crash_loop(delay))} |", flush=True)

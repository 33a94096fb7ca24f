"""Prints what a rewind of 30 s costs beside a fresh `up`, for young and old labs: rewind.py BINARY"""

import re
import statistics
import sys
import time
from pathlib import Path

from lab import Lab


def timed(action, *words):
    before = time.monotonic()
    result = action(*words)
    return result, 1000 * (time.monotonic() - before)


def memory(lab):
    return int(re.search(r"VmRSS:\s*(\d+)", Path(f"/proc/{lab.pid}/status").read_text())[1]) / 2**10


print("| Nodes | `up` | Age | `clock rewind 30s`: median, worst of 5 | Memory |\n|---|---|---|---|---|")
for nodes, ages in [(4, ["1m", "24h"]), (1000, ["1m", "30m"])]:
    lab, fresh = timed(Lab, sys.argv[1], "--seed", "1", "--workers", str(nodes - 1))
    try:
        for age in ages:
            lab.verb("clock", "advance", age)
            times = []
            for _ in range(5):
                lab.verb("clock", "advance", "47s")
                times.append(timed(lab.verb, "clock", "rewind", "30s")[1])
            cost = f"{statistics.median(times):.0f} ms, {max(times):.0f} ms"
            print(f"| {nodes:,} | {fresh:.0f} ms | {age} | {cost} | {memory(lab):.0f} MiB |")
    finally:
        lab.remove()

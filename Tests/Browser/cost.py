"""Prints what a lab costs with and without its page: `cost.py NODES closed|open|browser time|memory`.

Three of the nodes are managers, each node has two tasks, ten requests come a second, and the leader is killed at the start.
`time` is the processor's seconds in a minute, `memory` the bytes (PSS) after it: of the lab's server with the page `closed` or
`open`, or of the `browser`'s process for the page.
"""

import pathlib
import re
import sys

from stage import Stage, browser


def seconds(pids):
    threads = [thread for pid in pids for thread in pathlib.Path(f"/proc/{pid}/task").iterdir()]
    return sum(int((thread / "schedstat").read_text().split()[0]) for thread in threads) / 1e9


def memory(pids):
    texts = [pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text() for pid in pids]
    return max(1024 * int(re.search(r"Pss: *(\d+)", text)[1]) for text in texts)


def renderers():
    processes = browser().new_browser_cdp_session().send("SystemInfo.getProcessInfo")["processInfo"]
    return [process["id"] for process in processes if process["type"] == "renderer"]


nodes, whose, figures = int(sys.argv[1]), sys.argv[2], sys.argv[3:]
stage = Stage()
try:
    stage.up("--managers", "3", "--workers", str(nodes - 3), "--seed", "1")
    # Not all of them are published: the ingress network has 254 addresses, and each node takes one.
    stage.docker(*f"service create -d --name cache --replicas {2 * nodes - 6} redis".split())
    stage.serve_web(6)
    if whose != "closed":
        stage.open()
    pids = renderers() if whose == "browser" else [stage.lab.pid]
    before = seconds(pids)
    stage.lab.verb("chaos", "kill", "leader")
    stage.lab.verb("load", "http://worker1:8080/", "--for", "60s")
    for figure in figures:
        print(seconds(pids) - before if figure == "time" else memory(pids))
finally:
    stage.doCleanups()

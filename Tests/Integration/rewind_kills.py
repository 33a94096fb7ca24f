#!/usr/bin/env python3
"""Kills a lab's server at random instants among changes, rewinds and forks. What was acknowledged must hold afterwards.

    python3 Tests/Integration/rewind_kills.py SWARMLAB [ROUNDS] [SEED]
"""

import http.client
import random
import subprocess
import sys
import threading
import time

from lab import Lab, Node

rounds, seed = int((sys.argv[2:] or ["100"])[0]), int((sys.argv[3:] or ["1"])[0])
lab = Lab(sys.argv[1], "--workers", "2", "--seed", str(seed))
counts = {"create": 0, "rewind": 0, "undo": 0, "fork": 0}


def run(*words):
    return subprocess.run([lab.binary, *words], env=lab.environment, capture_output=True).returncode


def configs(name):
    node = Node(f"{lab.root}/run/swarmlab/{name}/manager1.sock")
    return sorted(config["Spec"]["Name"] for config in node.ask("GET", "/configs")[1])


class User(threading.Thread):
    """Acts until the server dies. `known` was acknowledged; `pending` is what the open request would make of it."""

    def __init__(self, number, known):
        super().__init__()
        self.number, self.known, self.pending, self.forked = number, known, known, None

    def run(self):
        try:
            self.act(random.Random(f"{seed}/{self.number}"))
        except (OSError, http.client.HTTPException, ValueError):
            pass

    def act(self, rng):
        node, control = lab.node(), Node(f"{lab.root}/run/swarmlab/own/.control.sock", "")
        first, left = len(self.known), None
        for step in range(1_000):
            choices = ["create"] + ["rewind"] * (len(self.known) > first) + ["undo"] * (left is not None)
            action = "fork" if step == 3 and self.number % 3 == 0 else rng.choice(choices)
            if action == "fork":
                self.forked = self.known if run("fork", "copy", "--name", "own") == 0 else None
                status = 200 if self.forked is not None else 500
            elif action == "create":
                self.pending = [*self.known, f"r{self.number}s{step}"]
                status = node.ask("POST", "/configs/create", {"Name": self.pending[-1], "Data": "eA=="})[0]
            else:
                self.pending, left = left if action == "undo" else self.known[:-1], self.known
                status = control.ask("POST", "/clock/rewind", {"undo": action == "undo"})[0]
            if status >= 300:
                return
            self.known = self.pending
            counts[action] += 1


for number in range(rounds):
    user = User(number, configs("own"))
    user.start()
    time.sleep(random.Random(f"{seed}/kill/{number}").uniform(0, 0.3))
    lab.kill()
    user.join()
    lab.resume()
    if configs("own") not in (sorted(user.known), sorted(user.pending)):
        raise SystemExit(f"round {number} of seed {seed}: {configs('own')} for {user.known}; the lab is in {lab.root}")
    if user.forked is not None and configs("copy") != sorted(user.forked):
        raise SystemExit(f"round {number} of seed {seed}: the fork differs; the labs are in {lab.root}")
    run("down", "--name", "copy")
if rounds >= 20 and not (counts["rewind"] and counts["undo"]):
    raise SystemExit(f"too little was done: {counts}")
print(f"{rounds} kills lost nothing that was acknowledged: {counts}")
lab.remove()

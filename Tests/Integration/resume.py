#!/usr/bin/env python3
"""Measures how long `up` takes after a lab's server was killed, and prints the seconds.

    python3 Tests/Integration/resume.py SWARMLAB commands|week|polls
"""

import sys

from lab import Lab

lab = Lab(sys.argv[1], "--seed", "1")
node = lab.node()
if sys.argv[2] == "commands":
    for number in range(5_500):
        # A life of three commands for each: made, changed, removed.
        _, config = node.ask("POST", "/configs/create", {"Name": f"c{number}", "Data": "eA=="})
        if number >= 1_000:
            node.ask("DELETE", f"/configs/{config['ID']}")
elif sys.argv[2] == "week":
    node.ask("POST", "/services/create", {"Name": "web", "TaskTemplate": {"ContainerSpec": {"Image": "nginx"}}})
    lab.verb("clock", "advance", "7d")
else:
    for _ in range(50_000):
        node.ask("GET", "/tasks")
lab.kill()
print(f"{lab.resume():.3f}")
lab.remove()

"""Loads the container image into a Docker of the test's own, and runs a swarm in it: image.py ARCHIVE"""

import subprocess
import sys
import urllib.request

from dockerd import Dockerd, isolate

isolate()
with Dockerd() as engine:
    docker = ["docker", "-H", engine.host]
    subprocess.run([*docker, "load", "-i", sys.argv[1]], check=True)
    lab = subprocess.Popen([*docker, *"run --name lab --network host swarmlab".split()], stdout=subprocess.PIPE)
    assert b"1 manager and 3 workers" in lab.stdout.readline()
    subprocess.run([*docker, *"exec lab swarmlab docker service create -q -p 8080:80 nginx".split()], check=True)
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    assert b"Welcome to nginx" in direct.open("http://127.0.0.1:8080", timeout=30).read()
    subprocess.run([*docker, "stop", "lab"], check=True)
    assert lab.wait(30) == 0

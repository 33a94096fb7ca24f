"""Loads the container image into a Docker of the test's own, and runs a swarm and a class in it: image.py ARCHIVE"""

import json
import subprocess
import sys
import urllib.parse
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

    words = "run --name class --network host swarmlab class up --foreground --json --listen 0.0.0.0:8700".split()
    room = subprocess.Popen([*docker, *words, "--url", "http://127.0.0.1:8700"], stdout=subprocess.PIPE)
    join = json.loads(room.stdout.readline())["joinURL"]
    own = urllib.parse.urljoin(join, json.load(direct.open(join, b'{"name":"Ada"}', timeout=30))["lab"])
    assert direct.open(own + "chaos", b'{"words":["kill","worker1"]}', timeout=30).status == 200
    subprocess.run([*docker, "stop", "class"], check=True)
    assert room.wait(30) == 0
    room = subprocess.Popen([*docker, "start", "--attach", "class"], stdout=subprocess.PIPE)
    assert json.loads(room.stdout.readline())["joinURL"] == join
    assert json.load(direct.open(own + "chaos", b'{"words":["kill","worker1"]}', timeout=30))["moot"]
    subprocess.run([*docker, "stop", "class"], check=True)

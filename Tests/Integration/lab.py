"""A lab of a test's own, in a folder that goes with it, and connections to its nodes. Needs nothing but Python."""

import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import tempfile
import time


class Lab:
    """A lab called `own`, made by this binary."""

    def __init__(self, binary, *words):
        self.binary, self.root = os.path.abspath(binary), tempfile.mkdtemp(prefix="slk")
        os.makedirs(self.root + "/run", mode=0o700)
        self.environment = dict(os.environ, SWARMLAB_HOME=self.root + "/labs", XDG_RUNTIME_DIR=self.root + "/run")
        self.verb("up", *words)

    def verb(self, *words):
        """Runs a verb on the lab, and gives what it prints."""
        done = subprocess.run(
            [self.binary, *words, "--name", "own"], env=self.environment, capture_output=True, text=True)
        if done.returncode:
            raise SystemExit(f"{' '.join(words)}: {done.stderr}")
        return done.stdout

    @property
    def pid(self):
        """The ID of its server's process."""
        with open(self.root + "/labs/own/pid") as file:
            return int(file.read())

    def kill(self):
        """The server dies at once, as by `kill -9`."""
        os.kill(self.pid, signal.SIGKILL)

    def resume(self):
        """Starts it again, and gives the seconds that this took."""
        before = time.monotonic()
        self.verb("up")
        return time.monotonic() - before

    def remove(self):
        """Ends it and leaves nothing behind."""
        self.verb("down")
        shutil.rmtree(self.root)

    def node(self, name="manager1"):
        """A connection to a node's engine."""
        return Node(f"{self.root}/run/swarmlab/own/{name}.sock")


class Node(http.client.HTTPConnection):
    """A connection to an engine over its socket."""

    def __init__(self, path, version="/v1.51"):
        super().__init__("docker", timeout=60)
        self.path, self.version = path, version

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(60)
        self.sock.connect(self.path)

    def ask(self, method, path, body=None):
        """The status and the document of an answer; of one that streams, the last document."""
        text = json.dumps(body) if body is not None else None
        self.request(method, self.version + path, text, {"Content-Type": "application/json"})
        answer = self.getresponse()
        content = answer.read()
        return answer.status, json.loads(content.splitlines()[-1]) if content.startswith((b"{", b"[")) else None

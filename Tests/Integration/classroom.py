"""A class of a test's own, and scripted students. Needs the package `websockets`."""

import base64
import contextlib
import json
import os
import pathlib
import random
import shutil
import signal
import subprocess
import tempfile
import time
import urllib.error
import urllib.parse
import urllib.request

from websockets.sync.client import connect

PATIENCE = 60
# A class takes its port again when it resumes, so nothing else should take it meanwhile. These lie above the default,
# which other suites' classes try, and below the ports that the kernel gives to outgoing connections.
PORTS = range(10000, 20000)
SAMPLE_LESSON = pathlib.Path(__file__).resolve().with_name("class-sample.lab.md")
SAMPLE_CHECK_LINE = SAMPLE_LESSON.read_text().splitlines().index("```check network") + 1


class NoRedirects(urllib.request.HTTPRedirectHandler):
    def redirect_request(self, *_):
        return None


def request(url, body=None, headers=None, context=None):
    """The response to a GET, or to a POST of a document, whatever its status."""
    opener = urllib.request.build_opener(
        urllib.request.ProxyHandler({}), NoRedirects, urllib.request.HTTPSHandler(context=context))
    data = None if body is None else json.dumps(body).encode()
    try:
        return opener.open(urllib.request.Request(url, data, headers or {}), timeout=PATIENCE)
    except urllib.error.HTTPError as error:
        return error


def ask(url, body=None):
    """The status and the document of a response."""
    with request(url, body) as response:
        return response.status, json.load(response)


def wait_for(condition):
    """What the condition gives once that is true."""
    end = time.monotonic() + PATIENCE
    while not (result := condition()):
        if time.monotonic() > end:
            raise TimeoutError("the condition did not come true")
        time.sleep(0.1)
    return result


class Classroom:
    def __init__(self, binary, *words):
        self.binary, self.root = os.path.abspath(binary), tempfile.mkdtemp(prefix="slc")
        os.makedirs(self.root + "/run", mode=0o700)
        self.environment = dict(os.environ, SWARMLAB_HOME=self.root + "/labs", XDG_RUNTIME_DIR=self.root + "/run")
        self.folder = self.root + "/labs/.classes/class"
        links = self.start_on_free_port(words)
        self.join_url, self.teacher_url = links["joinURL"], links["teacherURL"]

    def start_on_free_port(self, words):
        """The links of the new class. It tries the ports itself, since a port that a probe found free can be taken."""
        for port in random.SystemRandom().sample(PORTS, 10):
            try:
                return json.loads(self.verb("up", "--json", "--listen", f"127.0.0.1:{port}", *words))
            except RuntimeError as error:
                if "address already in use" not in str(error):
                    raise
        raise RuntimeError("the class found ten random ports in use")

    def verb(self, *words):
        done = subprocess.run([self.binary, "class", *words], env=self.environment, capture_output=True, text=True)
        if done.returncode:
            raise RuntimeError(f"class {' '.join(words)}: {done.stderr}")
        return done.stdout

    def pid(self, student=None):
        """The process of the class's server, or of the lab of the student with this number."""
        with open(self.folder + (f"/labs/student{student}/pid" if student else "/pid")) as file:
            return int(file.read().split()[0])

    def processes(self):
        """All that work for the class: they have its folder in their environment."""
        found = set()
        for name in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError), open(f"/proc/{name}/environ", "rb") as file:
                if f"SWARMLAB_HOME={self.root}/".encode() in file.read():
                    found.add(int(name))
        return found

    def kill(self, student=None):
        os.kill(self.pid(student), signal.SIGKILL)
        if not student:
            wait_for(lambda: json.loads(self.verb("status", "--json"))["state"] == "stopped")

    def remove(self):
        self.verb("down")
        shutil.rmtree(self.root)

    def join(self, name):
        """A new student, who waits for the rate limit as the page does."""
        def attempt():
            status, answer = ask(self.join_url, {"name": name})
            return status != 429 and answer
        return Student(urllib.parse.urljoin(self.join_url, wait_for(attempt)["lab"]))

    def teacher(self, route, body=None):
        status, answer = ask(self.teacher_url + route, body)
        assert status == 200, answer
        return answer


class Student:
    """Speaks with a lab as its page does."""

    def __init__(self, url):
        self.url, self.socket, self.lines, self.rest = url, None, [], b""

    def connect(self):
        self.close()
        self.socket = connect(
            "ws" + self.url[4:] + "desk", proxy=None, max_size=None, open_timeout=PATIENCE, legacy=True,
            ping_interval=None)
        self.lines, self.rest = [], b""

    def close(self):
        if self.socket:
            self.socket.close()

    def send(self, what, **more):
        if not self.socket:
            self.connect()
        self.socket.send(json.dumps({"do": what, **more}) + "\n")

    def hear(self, kind):
        while True:
            while not self.lines:
                *self.lines, self.rest = (self.rest + self.socket.recv(PATIENCE)).split(b"\n")
            news = json.loads(self.lines.pop(0))
            if news["is"] == "terminals":
                self.send("more")
            if news["is"] == kind:
                return news

    def run(self, command, place="laptop"):
        """What a command prints."""
        self.send("enter", place=place, text=command)
        output = ""
        while "\x1e" not in output:
            for terminal in self.hear("terminals")["terminals"]:
                if terminal["place"] == place:
                    output += base64.b64decode(terminal["output"]).decode(errors="replace")
        return output.partition(command + "\n")[2].partition("\x1e")[0]

    def click(self, line):
        """Runs the block or the check that begins on a line of the lesson; gives what a check misses."""
        self.send("click", line=line)
        return self.hear("clicked")["sentences"]

    def file(self, what, path, place="laptop", **more):
        self.send(what, id=1, place=place, path=path, **more)
        return self.hear("reply")["result"]

    @property
    def sites(self):
        return urllib.parse.urljoin(self.url, ask(self.url + "about")[1]["sites"])

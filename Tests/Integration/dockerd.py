"""A real Docker of a test's own: its socket, its data root and its network go with it. Needs root, dockerd and a static busybox."""

import contextlib
import fcntl
import io
import os
import shlex
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time

from lab import Node

CANNOT_RUN = 77
# An address for documentation (RFC 5737), which plays the internet.
OUTSIDE = "203.0.113.1"
HAS_CONTAINERD_STORE = os.environ.get("SWARMLAB_IMAGE_STORE") == "containerd"
# The tool `machines` makes the files of this image, and names their folder.
NODE_IMAGE = "test-node"
MACHINE_FILES = os.environ.get("SWARMLAB_MACHINE_FILES")


def skip(why):
    print(f"no Docker can run here: {why}")
    sys.exit(CANNOT_RUN)


def isolate():
    """Goes on with a network of loopback alone, and with mounts and processes that end with this one."""
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    if sys.argv[-1] != "isolated":
        if not all(map(shutil.which, ["dockerd", "busybox", "unshare"])) or not os.path.exists("/dev/net/tun"):
            skip("it takes the packages docker.io and busybox-static, and /dev/net/tun")
        unshare = ["unshare", "--net", "--pid", "--mount-proc", "--kill-child"]
        if subprocess.run(unshare + ["true"], capture_output=True).returncode:
            skip("it takes root")
        # The shell stays as the first process, which has to bury orphans.
        os.execvp("unshare", unshare + ["sh", "-c", '"$@"; exit $?', "sh", sys.executable, *sys.argv, "isolated"])
    sys.argv.pop()
    for words in ["mount -t tmpfs tmpfs /run", "ip link set lo up", f"ip address add {OUTSIDE}/32 dev lo"]:
        subprocess.run(["busybox", *words.split()], check=True)


def busybox():
    """The files of an image with busybox and nothing else."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", dereference=True) as archive:
        archive.add(shutil.which("busybox"), "bin/busybox")
        for name in set(subprocess.check_output(["busybox", "--list"], text=True).split()) - {"busybox"}:
            link = tarfile.TarInfo("bin/" + name)
            link.type, link.linkname = tarfile.SYMTYPE, "busybox"
            archive.addfile(link)
    return packed.getvalue()


def data_with_node_image():
    """Returns an archive of an engine's data with `NODE_IMAGE`. An import takes ten times as long as unpacking that."""
    version = subprocess.check_output(["dockerd", "--version"], text=True).split()[2].rstrip(",")
    path = f"{MACHINE_FILES}/data-{version}-{'containerd' if HAS_CONTAINERD_STORE else 'classic'}.tar"
    with open(path + ".lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(path):
            with Dockerd(has_node_image=False) as engine:
                engine.import_node_image()
                engine.ask("DELETE", "/containers/stranger")
                engine.ask("DELETE", "/images/busybox")
            subprocess.run(["tar", "-cf", path + ".part", "-C", engine.root, "--exclude=data/network", "data"], check=True)
            os.rename(path + ".part", path)
            shutil.rmtree(engine.root)
    return path


class Dockerd:
    """An engine that has the image `busybox`, and has shown that it can run it. Its real labs get `NODE_IMAGE`."""

    def __init__(self, enter=(), flags=(), parent="/run", has_node_image=True):
        """`enter` are the words of a command that runs dockerd, `flags` more for dockerd itself, and `parent` gets its folder."""
        self.enter, self.flags, self.parent = list(enter), list(flags), parent
        self.has_node_image = has_node_image and MACHINE_FILES is not None

    def __enter__(self):
        # The default folder is in memory: overlays need a file system below them that is no overlay.
        self.root = tempfile.mkdtemp(dir=self.parent)
        self.socket = self.root + "/docker.sock"
        self.host = "unix://" + self.socket
        with open(self.root + "/daemon.json", "w") as file:
            file.write('{"features": {"containerd-snapshotter": %s}}' % str(HAS_CONTAINERD_STORE).lower())
        if self.has_node_image:
            subprocess.run(["tar", "-xf", data_with_node_image(), "-C", self.root], check=True)
            os.environ["SWARMLAB_NODE_IMAGE"] = NODE_IMAGE
        self.start()
        if HAS_CONTAINERD_STORE and "snapshotter" not in str(self.ask("GET", "/info")["DriverStatus"]):
            skip("this Docker has no containerd image store")
        loading = Node(self.socket)
        loading.request("POST", "/images/create?fromSrc=-&repo=busybox", busybox(), {"Content-Type": "application/x-tar"})
        loading.getresponse().read()
        self.ask("POST", "/containers/create?name=stranger", {"Image": "busybox", "Cmd": ["true"]})
        refusal = self.ask("POST", "/containers/stranger/start")
        if refusal or self.ask("POST", "/containers/stranger/wait")["StatusCode"]:
            skip(f"busybox does not run in a container: {refusal or 'it is not static'}")
        # The wait can end before the list of containers shows the exit, and tests compare with that list.
        for _ in range(100):
            if not self.ask("GET", "/containers/json"):
                break
            time.sleep(0.1)
        return self

    def import_node_image(self):
        archive = MACHINE_FILES + "/image.tar.gz"
        connection = Node(self.socket, version="")
        connection.connect()
        connection.sock.settimeout(600)
        with open(archive, "rb") as body:
            headers = {"Content-Type": "application/x-tar", "Content-Length": str(os.path.getsize(archive))}
            connection.request("POST", f"/images/create?fromSrc=-&repo={NODE_IMAGE}", body, headers)
        answer = connection.getresponse().read()
        assert b"sha256:" in answer, answer

    @property
    def lab_options(self):
        """The options of `up` for a real lab on this engine."""
        return ["--real", "--context", self.host]

    def start(self):
        places = {"data-root": "data", "exec-root": "exec", "pidfile": "pid", "config-file": "daemon.json"}
        words = ["dockerd", "-H", self.host, "--iptables=false", "--ip6tables=false"] + [f"--{k}={self.root}/{v}" for k, v in places.items()]
        words = self.enter + words + self.flags
        # For whoever kills it and wants it back.
        with open(self.root + "/start", "w") as script:
            script.write("exec " + shlex.join(words))
        with open(self.root + "/log", "w+") as log:
            self.process = subprocess.Popen(words, stdout=log, stderr=log)
            for _ in range(600):
                with contextlib.suppress(OSError):
                    return self.ask("GET", "/version")
                if self.process.poll() is not None:
                    break
                time.sleep(0.1)
            log.seek(0)
            skip(log.read()[-300:])

    def ask(self, method, path, body=None):
        return Node(self.socket, version="").ask(method, path, body)[1]

    def buildkit_step(self, command, flags=""):
        """Returns a RUN step that only BuildKit accepts. Docker 20.10 has no here-documents, so it gets a mount."""
        if self.ask("GET", "/version")["Version"].startswith("20."):
            return f"RUN --mount=type=tmpfs,target=/t {flags} {command}\n"
        return f"RUN {flags} <<END\n{command}\nEND\n"

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait(60)

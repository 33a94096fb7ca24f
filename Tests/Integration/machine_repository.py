"""A repository for the apt of the tests' machines. The tool `machines` fetches its packages."""

import contextlib
import functools
import hashlib
import http.server
import subprocess
import threading
from pathlib import Path

from dockerd import MACHINE_FILES, OUTSIDE


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


@contextlib.contextmanager
def repository():
    """Serves the packages at the address that plays the internet, and yields the command that makes apt use them."""
    folder = Path(MACHINE_FILES, "repository")
    entries = []
    for package in sorted(folder.glob("*.deb")):
        control = subprocess.check_output(["dpkg-deb", "--field", package], text=True).rstrip()
        digest = hashlib.sha256(package.read_bytes()).hexdigest()
        entries.append(f"{control}\nFilename: {package.name}\nSize: {package.stat().st_size}\nSHA256: {digest}\n")
    (folder / "Packages").write_text("\n".join(entries))
    with http.server.ThreadingHTTPServer((OUTSIDE, 80), functools.partial(QuietHandler, directory=folder)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"echo 'deb [trusted=yes] http://{OUTSIDE}/ ./' >/etc/apt/sources.list && apt-get -qq update"
        server.shutdown()

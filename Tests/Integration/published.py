#!/usr/bin/env python3
"""Asks a published nginx with wrk, on 50 connections for ten seconds, and prints requests a second or bytes of memory (PSS).

    python3 Tests/Integration/published.py SWARMLAB lab|real rate|memory

`lab` is a service of four replicas behind the mesh of four nodes. `real` is nginx with one worker and a log line a request,
behind haproxy with one thread as a TCP proxy. Needs wrk, nginx and haproxy.
"""

import contextlib
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import time

from lab import Lab


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def simulated(port, cleanup):
    """Starts the lab, and gives the IDs of its processes."""
    lab = Lab(sys.argv[1], "--seed", "1")
    cleanup.callback(lab.remove)
    lab.node().ask("POST", "/services/create", {
        "Name": "web", "TaskTemplate": {"ContainerSpec": {"Image": "nginx"}}, "Mode": {"Replicated": {"Replicas": 4}},
        "EndpointSpec": {"Ports": [{"TargetPort": 80, "PublishedPort": port}]}})
    lab.verb("clock", "advance", "30s")
    return [lab.pid]


def real(port, cleanup):
    """Starts server and proxy, and gives their IDs."""
    folder, inner = pathlib.Path(cleanup.enter_context(tempfile.TemporaryDirectory())), free_port()
    (folder / "index.html").write_text("x" * 615)  # as long as nginx's own page
    (folder / "nginx.conf").write_text(
        f"daemon off; master_process off; pid pid; error_log errors; events {{}} "
        f"http {{ access_log log; server {{ listen 127.0.0.1:{inner}; root .; }} }}")
    (folder / "haproxy.cfg").write_text(
        f"global\n nbthread 1\n maxconn 200\nlisten web\n bind 127.0.0.1:{port}\n server nginx 127.0.0.1:{inner}\n")
    commands = [["nginx", "-p", folder, "-c", "nginx.conf"], ["haproxy", "-q", "-f", folder / "haproxy.cfg"]]
    processes = [cleanup.enter_context(subprocess.Popen(words)) for words in commands]
    for process in processes:
        cleanup.callback(process.terminate)
    return [process.pid for process in processes]


with contextlib.ExitStack() as cleanup:
    port = free_port()
    pids = (simulated if sys.argv[2] == "lab" else real)(port, cleanup)
    time.sleep(1)
    report = subprocess.check_output(["wrk", "-t1", "-c50", "-d10s", f"http://127.0.0.1:{port}/"], text=True)
    if "Non-2xx" in report or "Socket errors" in report:
        raise SystemExit(report)
    if sys.argv[3] == "rate":
        print(re.search(r"Requests/sec: *([\d.]+)", report)[1])
    else:
        texts = [pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text() for pid in pids]
        print(sum(1024 * int(re.search(r"Pss: *(\d+)", text)[1]) for text in texts))

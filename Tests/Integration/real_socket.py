"""real_socket.py BINARY: a container's Docker socket and files, on an engine that sees none of the lab's files."""

import os
import socket
import sys
import tempfile

from dockerd import Dockerd, isolate
from lab import Node
from lab_commands import LabCommands, eventually, expect, run_checks

LAB_FOLDER = "/run/lab"
FILE_BYTES = 3_000_000


def connect(engine):
    """Connects to the socket as the container `agent` has it."""
    row = next(row for row in engine.ask("GET", "/containers/json") if row["Command"] == "sleep 9999")
    pid = engine.ask("GET", f"/containers/{row['Id']}/json")["State"]["Pid"]
    return Node(f"/proc/{pid}/root/agent.sock")


def files_pass_in_both_directions(lab, engine):
    lab.shell("echo hello >/srv/site/page; docker exec agent cp /www/page /www/copy")
    expect(lab.shell("cat /srv/site/copy"), "hello")


def many_clients_get_their_own_answers(lab, engine):
    clients = {f"missing{number}": connect(engine) for number in range(50)}
    for name, client in clients.items():
        client.request("GET", f"/containers/{name}/json")
    for name, client in clients.items():
        expect(client.getresponse().read().split()[-1], name.encode() + b'"}')
        client.close()


def a_stalled_reader_holds_up_no_other(lab, engine):
    lab.shell(f"docker exec agent sh -c 'yes Z | head -c {FILE_BYTES} >/large'")
    stalled = connect(engine)
    stalled.request("GET", "/containers/agent/archive?path=/large")
    response = stalled.getresponse()
    for _ in range(20):
        expect(connect(engine).ask("GET", "/info")[1]["Name"], "manager1")
    expect(response.read().count(b"Z\n"), FILE_BYTES // 2)


def the_end_of_the_input_passes(lab, engine):
    client = connect(engine)
    process = {"Cmd": ["wc", "-c"], "AttachStdin": True, "AttachStdout": True}
    _, made = client.ask("POST", "/containers/agent/exec", process)
    headers = {"Content-Type": "application/json", "Connection": "Upgrade", "Upgrade": "tcp"}
    client.request("POST", f"/exec/{made['Id']}/start", "{}", headers)
    expect(client.getresponse().status, 101)
    client.sock.sendall(bytes(300_000))
    client.sock.shutdown(socket.SHUT_WR)
    expect(client.sock.makefile("rb").read()[8:], b"300000\n")


def the_socket_returns_after_a_killed_server(lab, engine):
    lab.kill_and_wait()
    lab.check("up")
    eventually(lambda: lab.shell("docker start agent") == "agent")
    expect(connect(engine).ask("GET", "/info")[1]["Name"], "manager1")


def main():
    isolate()
    os.mkdir(LAB_FOLDER)
    tempfile.tempdir = LAB_FOLDER
    hide = 'for folder in "$0" "$1"; do busybox mount -t tmpfs none "$folder" || exit; done; shift; exec "$@"'
    folders = [LAB_FOLDER, os.path.dirname(os.path.realpath(sys.argv[1]))]
    with Dockerd(enter=["unshare", "--mount", "sh", "-c", hide, *folders]) as engine:
        with LabCommands(sys.argv[1], "--workers", "0", *engine.lab_options) as lab:
            flags = "--stop-signal KILL -v /var/run/docker.sock:/agent.sock -v /srv/site:/www"
            lab.check(*f"exec manager1 docker run -d --name agent {flags} busybox sleep 9999".split())
            checks = [
                files_pass_in_both_directions, many_clients_get_their_own_answers, a_stalled_reader_holds_up_no_other,
                the_end_of_the_input_passes, the_socket_returns_after_a_killed_server]
            run_checks(checks, lab, engine)
        expect([row["Names"] for row in engine.ask("GET", "/containers/json?all=1")], [["/stranger"]])
        assert not engine.ask("GET", "/volumes")["Volumes"]


if __name__ == "__main__":
    main()

"""real_network.py BINARY: packets between real containers, and flow control on their other streams."""

import json
import os
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

from dockerd import Dockerd, isolate
from lab_commands import LabCommands, eventually, expect, expect_within, run_checks

MEGABYTE = 1 << 20
# Answers with the caller's address, as the server sees it.
WHO = '#!/bin/sh\necho\necho $REMOTE_ADDR | tr -d "[]:f"'
SERVER = f"mkdir /cgi-bin; echo '{WHO}' >/cgi-bin/who; chmod +x /cgi-bin/who; exec httpd -f -p 80 -h /"


def client(lab, script):
    return lab.run("exec", "manager1", "docker", "exec", "client", "sh", "-c", script).stdout.strip()


def server(lab, script):
    name = lab.shell("docker ps -qf name=web", on="worker1")
    return lab.run("exec", "worker1", "docker", "exec", name, "sh", "-c", script).stdout.strip()


def addresses(lab):
    own = lab.shell("docker inspect -f '{{.NetworkSettings.Networks.net.IPAddress}}' client")
    expect(client(lab, "wget -qO- tasks.web/cgi-bin/who"), own)
    for network, target in [("net", "web"), ("ingress", "192.168.99.100:8080")]:
        endpoints = json.loads(lab.shell(f"docker network inspect -f '{{{{json .Containers}}}}' {network}"))
        balancer = next(row["IPv4Address"] for row in endpoints.values() if row["Name"] == network + "-endpoint")
        expect(client(lab, f"wget -qO- {target}/cgi-bin/who"), balancer.split("/")[0])
    expect_within(client(lab, "nc web 81"), "Connection refused")


def payload_stays_out_of_the_lab(lab):
    digest = server(lab, "head -c 30000000 /dev/urandom | tee /large | md5sum")
    before = lab.stored_bytes
    expect(client(lab, "wget -qO- --header X-Password:plum$((6 * 7))tree web/large | md5sum"), digest)
    assert lab.stored_bytes - before < MEGABYTE
    assert not any(b"plum42tree" in path.read_bytes() for path in Path(lab.root, "labs").rglob("*") if path.is_file())
    eventually(lambda: "MB /" in lab.shell("docker stats --no-stream --format '{{.NetIO}}' client"))


def open_connection_meets_a_fault(lab):
    server(lab, "nc -l -p 900 -e dd of=/lines bs=1 >/dev/null 2>&1 &")
    client(lab, "touch /out; tail -f /out | nc tasks.web 900 >/dev/null 2>&1 &")
    client(lab, "echo before >>/out")
    eventually(lambda: server(lab, "cat /lines") == "before")
    lab.check("chaos", "block", "manager1", "worker1")
    client(lab, "echo during >>/out; sleep 2")
    expect(server(lab, "cat /lines"), "before")
    lab.check("chaos", "heal", "all")
    eventually(lambda: server(lab, "cat /lines") == "before\nduring")


def datagrams_are_lost_on_a_blocked_path(lab):
    def arrived():
        return server(lab, "awk '/^Udp: [0-9]/ { print $3 }' /proc/net/snmp")

    address = client(lab, "nslookup -type=a tasks.web | awk '/^Address: 10/ { print $2 }'")
    lab.check("chaos", "block", "manager1", "worker1")
    client(lab, f"timeout 1 tftp -g -r file {address} 514")
    lab.check("chaos", "heal", "all")
    client(lab, "sleep 3")
    expect(arrived(), "0")
    client(lab, f"timeout 1 tftp -g -r file {address} 514")
    assert int(arrived()) > 0


def only_a_dropped_packet_counts_as_an_effect(lab):
    lab.check("chaos", "mtu", "worker1", "1000")
    expect_within(client(lab, "wget -qO- web/cgi-bin/who"), "10.")
    expect_within(lab.check("chaos", "ls"), "0 packets were too large")
    client(lab, "timeout 1 wget -qO /dev/null web/large")
    eventually(lambda: "1 packets were too large" in lab.check("chaos", "ls"))
    lab.check("chaos", "heal", "all")


def a_stuck_sidecar_is_reported(lab):
    # This test's own namespace has only its own sidecars.
    sidecars = [int(pid) for pid in subprocess.check_output(["busybox", "pidof", "swarmlab-plug"]).split()]
    client(lab, "echo granted >>/out")
    eventually(lambda: server(lab, "tail -1 /lines") == "granted")
    for pid in sidecars:
        os.kill(pid, signal.SIGSTOP)
    said = lab.check("chaos", "block", "manager1", "worker1", "--for", "1s")
    for pid in sidecars:
        os.kill(pid, signal.SIGCONT)
    expect_within(said, "may not have reached")


def send_until_blocked(connection, limit):
    """Returns how many bytes a connection has taken when it has been full for two seconds."""
    connection.settimeout(2)
    count = 0
    try:
        while count < limit:
            count += connection.send(bytes(MEGABYTE))
    except TimeoutError:
        pass
    connection.settimeout(None)
    return count


def connect_to_published_port(lab):
    block = json.loads(Path(lab.root, "labs/own/lab.json").read_text())["block"]
    return socket.create_connection((f"127.{block}.0.1", 9001))


def slow_container_makes_a_client_wait(lab):
    server(lab, "nc -l -p 901 -e sh -c 'until [ -e /go ]; do sleep 1; done; wc -c >/count' >/dev/null 2>&1 &")
    with connect_to_published_port(lab) as connection:
        count = send_until_blocked(connection, 100 * MEGABYTE)
        assert count < 50 * MEGABYTE, f"the lab took {count} bytes that nobody read"
        server(lab, "touch /go")
        connection.shutdown(socket.SHUT_WR)
        eventually(lambda: server(lab, "cat /count") == str(count))


def slow_client_makes_a_container_wait(lab):
    server(lab, "nc -l -p 901 -e sh -c 'dd if=/dev/zero bs=1M count=24 2>/dev/null; touch /sent' >/dev/null 2>&1 &")
    with connect_to_published_port(lab) as connection:
        # The kernel's own count of the bytes that wait shows when the sender has stopped.
        queues = [None]
        script = "netstat -tn | awk '/:901 .*EST/ { print $3 }'"
        while (queue := server(lab, script)) != queues[-1] or queue in ["", "0"]:
            expect(server(lab, "ls /sent 2>/dev/null"), "")
            queues.append(queue)
            time.sleep(1)
        expect(len(connection.makefile("rb").read()), 24 * MEGABYTE)


def dead_peer(lab):
    def connections():
        return client(lab, "netstat -tn | grep -c ':900 .*ESTABLISHED'")

    lab.check("chaos", "power-cut", "worker1")
    client(lab, "echo after >>/out")
    eventually(lambda: "Down" in lab.shell("docker node ls"))
    expect(connections(), "1")
    expect_within(lab.check("replay"), "inputs replayed")


def main():
    isolate()
    with Dockerd() as engine, LabCommands(sys.argv[1], "--workers", "1", *engine.lab_options) as lab:
        lab.shell("docker network create -d overlay --attachable net")
        lab.shell("docker run -d --name client --network net --stop-signal KILL busybox sleep 9999")
        lab.check(
            "exec", "manager1", "docker", "service", "create", "-q", "-d", "--name", "web", "--network", "net",
            "--constraint", "node.role==worker", "-p", "8080:80", "-p", "9001:901", "busybox", "sh", "-c", SERVER)
        eventually(lambda: "10." in client(lab, "wget -qO- web/cgi-bin/who 2>/dev/null"))
        checks = [
            addresses, payload_stays_out_of_the_lab, open_connection_meets_a_fault,
            datagrams_are_lost_on_a_blocked_path, only_a_dropped_packet_counts_as_an_effect,
            a_stuck_sidecar_is_reported, slow_container_makes_a_client_wait, slow_client_makes_a_container_wait,
            dead_peer]
        run_checks(checks, lab)


if __name__ == "__main__":
    main()

"""fault_contract.py BINARY simulated|real [WAY...]: a fault does the same in each kind of lab, or says so.

A client on manager1 asks a service on worker1 for a page. The outages take the ways in of contract.py in turn. A lab
file and the terminal inject their fault too, while a node has no `swarmlab` for that.
"""

import contextlib
import itertools
import re
import shlex
import sys

from contract import WAYS, in_terminal, through_labfile
from dockerd import Dockerd, isolate
from lab_commands import LabCommands, eventually, expect, expect_within, run_checks

PAGE_BYTES = 2000
# The server is a child of the main process, as the workers of most servers are.
SERVER = f"mkdir /www; head -c {PAGE_BYTES} /dev/zero >/www/index.html; httpd -f -p 80 -h /www; echo ended"
IN_CLIENT = "docker exec $(docker ps -qf name=client) "
# Each of these keeps the page from the client until its remedy.
OUTAGES = [
    ("cut worker1", "heal worker1"),
    ("block manager1 worker1", "unblock manager1 worker1"),
    ("block client page", "unblock client page"),
    ("block-one-way manager1 worker1", "heal all"),
    ("partition manager1 | worker1", "heal all"),
    ("block-port worker1 4789/udp", "unblock-port worker1 4789/udp"),
    ("reject-port worker1 4789/udp", "heal all"),
    ("mtu worker1 1000", "heal all"),
    ("lossy worker1 99%", "heal all"),
    ("lossy-link manager1 worker1 99%", "heal all"),
    ("lossy-link client page 99%", "heal page"),
    ("freeze worker1", "thaw worker1"),
    ("hang page.1", "heal all"),
    ("kill worker1", "restart worker1"),
    ("power-cut worker1", "restart worker1"),
    ("stop worker1", "restart worker1"),
]


class FaultLab(LabCommands):
    """Remembers which kinds of fault have been tried."""

    is_real = False
    tried = set()

    def chaos(self, line, way="shell"):
        self.tried.add(line.split()[0])
        command = "swarmlab chaos " + shlex.join(line.split())
        if way == "labfile":
            return through_labfile(self, "true", laptop_script=command)
        if way == "terminal":
            return in_terminal(self, command, "laptop")
        return self.check("chaos", *line.split())

    def has_page(self, way="shell"):
        return int(WAYS[way](self, IN_CLIENT + "timeout 1 wget -qO- page 2>/dev/null | wc -c")) == PAGE_BYTES

    def task(self):
        return self.shell("docker ps -q -f name=page -f health=healthy", on="worker1")

    def has_running_task(self):
        """A fault finds its task through the manager, which learns of a new container after the clients may."""
        states = self.shell("docker service ps page -f desired-state=running --format '{{.CurrentState}}'")
        return states.startswith("Running")

    def wait_for_page(self):
        eventually(lambda: self.has_running_task() and self.task() and self.has_page())


def outages(lab):
    ways = sys.argv[3:] or ["shell"]
    for way in ways:
        eventually(lambda own=way: lab.has_page(own))
    for (fault, remedy), way in zip(OUTAGES, itertools.cycle(ways)):
        lab.chaos(fault, way)
        if fault.startswith("stop"):
            eventually(lambda: lab.run("exec", "worker1", "true").returncode)
        assert not lab.has_page(way), f"the page passes `{fault}`, through the {way}"
        lab.chaos(remedy, way)
        lab.wait_for_page()


def a_freeze_fails_no_health_check(lab):
    lab.shell("docker run -d --name busy --stop-signal KILL --health-cmd true --health-interval 1ms "
              "--health-retries 1 busybox sleep 9999", on="worker1")
    for _ in range(8):
        lab.chaos("freeze worker1")
        lab.chaos("thaw worker1")
    eventually(lambda: lab.shell("docker ps -q -f name=busy -f health=healthy", on="worker1"))
    expect(lab.shell("docker events --since 1h --until 0s -f container=busy | grep unhealthy", on="worker1"), "")
    lab.shell("docker rm -f busy", on="worker1")
    lab.wait_for_page()


def delays(lab):
    for fault in ["slow worker1 250ms", "slow-link manager1 worker1 250ms", "slow-link client page 250ms"]:
        lab.chaos(fault)
        # The handshake and the request each take a round trip.
        assert not lab.has_page(), f"the page is not delayed by `{fault}`"
        expect(lab.shell(IN_CLIENT + "wget -qO- page | wc -c"), str(PAGE_BYTES))
        lab.chaos("heal all")
    lab.chaos("slow-disk manager1 1s")
    lab.wait_for_page()
    lab.chaos("heal all")


def task_faults(lab):
    lab.chaos("hang page.1")
    expect(lab.shell(f"docker exec {lab.task()} echo alive", on="worker1"), "alive")
    lab.chaos("heal all")
    for fault, reason in [("kill-task", "(137)"), ("oom", "(137)"), ("unhealthy", "unhealthy container")]:
        before = lab.task()
        lab.chaos(fault + " page.1")
        eventually(lambda old=before: lab.task() not in ["", old])
        expect_within(lab.shell("docker service ps page --no-trunc --format '{{.Error}}' | sed -n 2p"), reason)
        lab.wait_for_page()


def registries(lab):
    for fault, message in [("registry-down", "503"), ("registry-limit", "toomanyrequests")]:
        lab.chaos(fault)
        expect_within(lab.shell("docker pull busybox"), message)
        lab.chaos("heal all")


def partial_faults(lab):
    """These reach a simulated program. For a real one, the command and `status` say that they do not."""
    tomorrow = int(lab.shell(IN_CLIENT + "date +%s")) + 86400
    probes = [
        ("skew manager1 48h", f"[ $(date +%s) -lt {tomorrow} ]"),
        ("fill-disk manager1", "echo more >/file"), ("fill-raft manager1", "echo more >/file")]
    for fault, script in probes:
        said = lab.chaos(fault)
        is_missed = lab.run("exec", "manager1", "sh", "-c", f"{IN_CLIENT} sh -c '{script}'").returncode == 0
        named = ["real programs" in text for text in [said, lab.check("status"), lab.check("chaos", "ls")]]
        expect([is_missed, *named], [lab.is_real] * 4)
        lab.chaos("heal all")


def wipe(lab):
    lab.chaos("wipe worker1")
    assert not lab.has_page()
    lab.chaos("restart worker1")
    expect(lab.shell("docker ps -aq", on="worker1"), "")


def every_fault_was_tried(lab):
    listed = lab.check("chaos", "--help").split("Faults:")[1].split("\n\n")[0]
    expect(lab.tried, set(re.findall(r"^  ([a-z-]+) ", listed, re.MULTILINE)))


def main():
    FaultLab.is_real = sys.argv[2] != "simulated"
    if FaultLab.is_real:
        isolate()
    with contextlib.ExitStack() as stack:
        options = stack.enter_context(Dockerd()).lab_options if FaultLab.is_real else []
        lab = stack.enter_context(FaultLab(sys.argv[1], "--workers", "1", "--seed", "1", *options))
        if not lab.is_real:
            lab.check("clock", "speed", "10")
        lab.shell("docker network create -d overlay net")
        lab.shell(
            "docker service create -d --name client --network net --constraint node.role==manager "
            "--stop-signal KILL busybox sleep 9999")
        eventually(lambda: lab.shell("docker ps -qf name=client"))
        lab.shell(
            "docker service create -d --name page --network net --constraint node.role==worker --restart-delay 0s "
            f"--stop-signal KILL --health-cmd true --health-interval 1s --health-retries 1 busybox sh -c '{SERVER}'")
        lab.wait_for_page()
        if lab.is_real:
            run_checks([a_freeze_fails_no_health_check], lab)
        run_checks([outages, delays, task_faults, registries, partial_faults, wipe, every_fault_was_tried], lab)


if __name__ == "__main__":
    main()

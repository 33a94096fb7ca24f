"""contract.py BINARY simulated|real WAY...: each kind of lab gives contract.txt's results, from each way in.

The ways are socket, shell, ssh, labfile and terminal. The last needs the package `websockets`.
"""

import contextlib
import difflib
import itertools
import shlex
import sys
import time
from pathlib import Path

from dockerd import Dockerd, isolate
from lab_commands import LabCommands

LESSON_SECTION = """
## Step {}

```console
$ eval "$(ssh manager1 cat /root/laptop.sh)" >/dev/null 2>&1
[root@manager1 ~]# sh /root/steps.sh >/root/output 2>&1
```
"""
next_sections = itertools.count(2)


def read_contract(way):
    """Returns the script for a way in, and the output that it must have."""
    commands, expected = [], []
    is_skipped = False
    for line in Path(__file__).with_name("contract.txt").read_text().replace("WAY", way).splitlines():
        if line.startswith("## "):
            is_skipped = way == "socket" and line.endswith(": node")
            commands.append("echo " + shlex.quote(line))
            expected.append(line)
        elif line and not line.startswith("#") and not is_skipped:
            if line.startswith("$ "):
                commands.append(line[2:])
            else:
                expected.append(line)
    return "\n".join(commands) + "\n", expected


def through_socket(lab, script):
    return lab.run("shell", "manager1", "-c", script).stdout


def through_shell(lab, script):
    return lab.shell(script)


def through_ssh(lab, script):
    return lab.run("shell", "--only-nodes", "-c", "ssh manager1 " + shlex.quote(script)).stdout


def through_labfile(lab, script, laptop_script="true"):
    """A lab follows one lesson, so each of its sections runs the scripts that it then finds on the node."""
    workers = lab.shell("docker node ls").count("worker")
    sections = "".join(LESSON_SECTION.format(number) for number in range(1, 100))
    Path(lab.folder, "steps.lab.md").write_text(f"# Steps\nnodes: {{managers: 1, workers: {workers}}}\n{sections}")
    lab.shell("cat >/root/steps.sh", text=script)
    lab.shell("cat >/root/laptop.sh", text=laptop_script)
    lab.check("lab", "goto", "steps.lab.md", str(next(next_sections)))
    return lab.shell("cat /root/output; rm /root/output")


def in_terminal(lab, command, place):
    from classroom import Student

    with contextlib.closing(Student(lab.check("dashboard"))) as page:
        return page.run(command, place)


def through_terminal(lab, script):
    lab.shell("cat >/root/steps.sh", text=script)
    return in_terminal(lab, "sh /root/steps.sh", "manager1")


WAYS = {
    "socket": through_socket, "shell": through_shell, "ssh": through_ssh, "labfile": through_labfile,
    "terminal": through_terminal}


def check(lab, way):
    script, expected = read_contract(way)
    began = time.monotonic()
    found = WAYS[way](lab, script).splitlines()
    difference = list(difflib.unified_diff(expected, found, "expected", way, lineterm=""))
    print("\n".join(difference) or f"{way}: agrees, {time.monotonic() - began:.0f} s", flush=True)
    return not difference


def main():
    is_real = sys.argv[2] != "simulated"
    if is_real:
        isolate()
    binary, _, *ways = sys.argv[1:]
    with contextlib.ExitStack() as stack:
        options = stack.enter_context(Dockerd()).lab_options if is_real else []
        lab = stack.enter_context(LabCommands(binary, "--workers", "0", "--seed", "1", *options))
        if not is_real:
            lab.check("clock", "speed", "10")
        lab.check("exec", "manager1", "docker", "pull", "-q", "busybox")
        results = [check(lab, way) for way in ways]
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()

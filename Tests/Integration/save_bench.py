"""save_bench.py BINARY [MEGABYTES]: the memory and the time of saving and restoring a real lab with a large volume."""

import os
import re
import subprocess
import sys
import time
from pathlib import Path

from dockerd import Dockerd, isolate
from lab_commands import LabCommands, expect

RUN = "docker run -q --rm -v data:/data busybox sh -c"


def servers_peak_megabytes(lab):
    return int(re.findall(r"VmHWM:\s+(\d+)", Path(f"/proc/{lab.pid}/status").read_text())[0]) // 1000


def measure(lab, title, *words):
    began = time.monotonic()
    quiet = subprocess.DEVNULL
    command = subprocess.Popen([lab.binary, *words], env=lab.environment, cwd=lab.folder, stdout=quiet, stderr=quiet)
    _, status, usage = os.wait4(command.pid, 0)
    expect(status, 0)
    peaks = f"{usage.ru_maxrss // 1000} MB in the command, and {servers_peak_megabytes(lab)} MB in the server"
    print(f"{title}: {time.monotonic() - began:.1f} s, at most {peaks}", flush=True)


def main():
    isolate()
    megabytes = int(sys.argv[2]) if sys.argv[2:] else 1000
    with Dockerd() as engine, LabCommands(sys.argv[1], *engine.lab_options) as lab:
        for size in [0, megabytes]:
            lab.shell(f"{RUN} 'dd if=/dev/urandom of=/data/table bs=1MB count={size}'")
            digest = lab.shell(f"{RUN} 'md5sum /data/table'")
            measure(lab, f"save with {size} MB", "save", "file")
        lab.check("down")
        measure(lab, f"up --from with {megabytes} MB", "up", "--real", "--from", "file", "--context", engine.host)
        expect(lab.shell(f"{RUN} 'md5sum /data/table'"), digest)


if __name__ == "__main__":
    main()

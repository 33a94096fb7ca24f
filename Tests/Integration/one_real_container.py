"""one_real_container.py BINARY: an installed swarmlab runs a real container and machine without the checkout."""

import sys
from pathlib import Path

from dockerd import Dockerd, isolate
from lab_commands import LabCommands, expect

# Only a real container has this computer's boot ID. A node's `cat` would show the node's own.
BOOT_ID = "/proc/sys/kernel/random/boot_id"


def main():
    isolate()
    with Dockerd() as engine, LabCommands(sys.argv[1], *engine.lab_options) as lab:
        expect(lab.check("exec", "manager1", "head", BOOT_ID).strip(), Path(BOOT_ID).read_text().strip())
        expect(lab.shell(f"docker run --rm busybox cat {BOOT_ID} 2>/dev/null"), Path(BOOT_ID).read_text().strip())


if __name__ == "__main__":
    main()

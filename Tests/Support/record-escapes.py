#!/usr/bin/env python3
"""Writes Tests/Data/Sentences/escapes.txt: each backslash escape in each place of sed, grep, tr and awk.

Run it on Debian, with busybox, gawk and mawk in PATH. A row has the family of tools, the command, its input and its
output, or `fails`. The last two are percent-encoded.
"""

import os
import shlex
import subprocess
from pathlib import Path
from urllib.parse import quote

CORPUS = Path(__file__).resolve().parent.parent / "Data/Sentences/escapes.txt"
ESCAPES = [*"abdefnrstvwxBSUW.-\\&]<'1", "x41", "xEF", "101", "033", "o101", "d065", "cA"]
# The arguments, in which @ is the escape.
PLACES = [
    ["sed", "s/@/_/"],
    ["sed", "s/[@]/_/g"],
    ["sed", "s/A/<@z>/"],
    ["sed", "y/A/@/"],
    ["sed", "a <@>"],
    ["grep", "-o", "@"],
    ["grep", "-o", "[@]"],
    ["tr", "-d", "@"],
    ["tr", "A5", "@"],
    ["awk", '{ sub(/@/, "_") } 1'],
    ["awk", '{ gsub(/[@]/, "_") } 1'],
    ["awk", '{ sub("\\@", "_") } 1'],
    ["awk", '{ print "<@>" }'],
]
# Debian's BusyBox leaves these to glibc's regular expressions. The lab follows Alpine's, which has musl's.
OF_THE_LIBRARY = ["a", "d", "e", "f", "n", "r", "t", "x", "'", "x41", "xEF", "d065"]


def run(command: list[str], text: bytes) -> str:
    environment = {**os.environ, "LC_ALL": "C"}
    result = subprocess.run(command, input=text, capture_output=True, env=environment, timeout=10, check=False)
    has_failed = result.returncode > (1 if "grep" in command else 0)
    return "fails" if has_failed else quote(result.stdout)


def record(place: list[str], escape: str) -> list[list[str]]:
    command = [word.replace("@", "\\" + escape) for word in place]
    text = b"\x01\a\b\t\v\f\r\x1b A.5\\" + escape.encode() + b"\n"
    results = {"gnu": run(command, text), "busybox": run(["busybox", *command], text)}
    if place[0] == "awk":
        # The lab has the strings of mawk and BusyBox, and the regular expressions of gawk.
        results["gnu"] = run(["mawk" if "print" in place[1] else "gawk", *command[1:]], text)
        if "print" not in place[1] and results["busybox"] != results["gnu"]:
            del results["busybox"]
    elif place[-1] in ("@", "s/@/_/") and place[0] != "tr" and escape in OF_THE_LIBRARY:
        del results["busybox"]
    elif place[1].startswith("y") and results["busybox"] != results["gnu"]:
        # BusyBox does not compare the lengths of the two strings.
        del results["busybox"]
    # The lab's awk and its test read UTF-8.
    return [[name, shlex.join(command), quote(text), out] for name, out in results.items() if "%EF" not in out]


def main() -> None:
    rows = [row for place in PLACES for escape in ESCAPES for row in record(place, escape)]
    CORPUS.write_text("".join("\t".join(row) + "\n" for row in rows))


if __name__ == "__main__":
    main()

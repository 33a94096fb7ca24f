"""Reads the list of generated uses that fail today, and keeps it from growing."""
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from corpus import FOLDER

NAME = "known-failures.txt"

# The first failing check of a use, by its family and seed.
KnownFailures = dict[tuple[str, int], str]


def parse(text: str) -> KnownFailures:
    known: KnownFailures = {}
    for line in map(str.strip, text.removeprefix("\ufeff").splitlines()):
        if not line or line.startswith("#"):
            continue
        entry = re.fullmatch(r"(\S+) (\d+): (.+)", line)
        if entry is None:
            sys.exit(f"{NAME}: write a line as `FAMILY SEED: CHECK`, and not: {line}")
        known[entry[1], int(entry[2])] = entry[3]
    return known


def read() -> KnownFailures:
    return parse((FOLDER / NAME).read_text())


def find_additions(known: KnownFailures, folder: Path = FOLDER) -> Iterator[str]:
    """Reports each use that some committed version of the list lacks."""
    def git(*arguments: str) -> str:
        return subprocess.run(["git", *arguments], cwd=folder, capture_output=True, text=True, check=False).stdout

    commits = git("log", "--format=%h", "--", NAME).split()
    if not commits:
        print(f"Git has no earlier version of {NAME} here, so it is not checked that the list has only shrunk.")
    versions = {commit: parse(git("show", f"{commit}:./{NAME}")) for commit in commits}
    for family, seed in known:
        lacking = [commit for commit, version in versions.items() if (family, seed) not in version]
        if lacking:
            yield f"{NAME} may only shrink, and {lacking[0]} did not have {family} {seed}. Make that use work."

"""Compares a build with the releases, on a corpus of ordinary use and on generated uses.

Tests/Compatibility/README.md describes both.
"""
import argparse
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import corpus
import differences
import generated
import neighbours
import recordings
import session
from corpus import FOLDER, RELEASES
from families import FAMILIES

ROOT = FOLDER.parents[1]
FILES = {file.stem: file for file in sorted(FOLDER.glob("corpus/*.txt"))}
GROUPS: dict[str, list[str]] = {
    "simulated": [name for name in FILES if not corpus.needs_engine(name)],
    "real": [name for name in FILES if corpus.needs_engine(name)],
    "generated": list(FAMILIES),
}
NAMES = [*GROUPS, *FAMILIES, *FILES]
assert len(set(NAMES)) == len(NAMES), "a file of the corpus has the name of a family or a group"
# The exit status of a suite that cannot run on this machine.
CANNOT_RUN = 77
NO_ENGINE = "The uses of real containers were not run."


def main() -> None:
    options = parse_options()
    # Each part spends much of its time waiting for labs, so they run side by side.
    with ThreadPoolExecutor() as pool:
        results = pool.map(lambda part: list(part(options)), (run_corpus, run_families, run_with_engine))
        problems = [problem for result in results for problem in result]
    for problem in problems:
        print(problem)
    if problems == [NO_ENGINE]:
        sys.exit(CANNOT_RUN)
    sys.exit(1 if problems else 0)


def run_corpus(options: argparse.Namespace) -> Iterator[str]:
    names = [name for name in options.files if not lacks_engine(name)]
    if not names:
        return
    if options.action == "check":
        yield from check_corpus(names, options.binary, options.releases)
        return
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        list(pool.map(lambda name: recordings.record(FILES[name], options.binary, options.release), names))


def check_corpus(names: list[str], binary: Path, releases: list[str]) -> list[str]:
    recorded = {
        f"{release} {name}": recordings.read_recording(file, release)
        for release in RELEASES for name, file in FILES.items()
    }
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = pool.map(lambda name: recordings.check(FILES[name], binary, releases), names)
        found = [difference for result in results for difference in result]
    corrections = differences.read_corrections(FOLDER / "differences.ini")
    changelog = (ROOT / "CHANGELOG.md").read_text()
    compared = [f"{release} {name}" for release in releases for name in names]
    problems = list(differences.find_problems(found, corrections, changelog, compared)) + find_unused_verbs()
    for correction in corrections:
        problems += neighbours.find_problems(correction, recorded, found)
    if problems:
        advice = "Restore the released results, or show in Tests/Compatibility/differences.ini that they were wrong."
        return [*problems, advice]
    print(f"compatibility: {len(found)} results of {len(names)} files differ from a release, each with a proof.")
    return []


def find_unused_verbs() -> list[str]:
    text = "".join(file.read_text() for file in FILES.values())
    verbs = re.findall(r"^#+ (swarmlab .+)$", (ROOT / "docs/reference/commands.md").read_text(), re.MULTILINE)
    return [f"The corpus never runs `{verb}`." for verb in verbs if not re.search(verb + r"\b", text)]


def run_families(options: argparse.Namespace) -> Iterator[str]:
    if not options.families:
        return
    releases = [release for release in options.releases if corpus.is_since(release, generated.FIRST_RELEASE)]
    if not releases:
        print(f"The generated uses are skipped, as they begin with {generated.FIRST_RELEASE}.")
        return
    if options.action == "check":
        yield from generated.check(options.families, options.binary, releases, options.third)
        return
    for family in options.families:
        if options.action == "record":
            generated.record(family, options.binary, options.release)
        elif options.action == "compare":
            yield from generated.compare(family, options.binary, options.against, options.seeds)
        else:
            yield from generated.replay(family, options.binary, options.seeds)


def lacks_engine(name: str) -> bool:
    return corpus.needs_engine(name) and not session.TEST_ENGINE


def run_with_engine(options: argparse.Namespace) -> Iterator[str]:
    """Runs this program again beside a real engine, for the files that need one."""
    names = [name for name in options.files if lacks_engine(name)]
    names = [name for name in names if corpus.read_lines(FILES[name], options.releases[-1])]
    if not names:
        return
    command = [sys.executable, "-B", Path(__file__).resolve().parent, options.action, options.binary, *names]
    if options.release:
        command += ["--release", options.release]
    print(f"compatibility: starting an engine for {', '.join(names)}", flush=True)
    status = subprocess.call([sys.executable, "-B", ROOT / "Tests/Integration/with_engine.py", *command])
    if status == CANNOT_RUN:
        # A missing or stale recording is an error even where no engine can run.
        for name in names:
            recordings.read_recording(FILES[name], options.releases[-1])
        yield NO_ENGINE
    elif status:
        yield "The uses of real containers have failed."


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="compatibility", description=__doc__)
    parser.add_argument("action", choices=["record", "check", "compare", "replay"])
    parser.add_argument("binary", type=program_path)
    parser.add_argument("names", nargs="*", help=f"files of the corpus, families, or {', '.join(GROUPS)}")
    parser.add_argument("--release", choices=RELEASES, help="the release to record, or the only one to check against")
    parser.add_argument("--against", type=program_path, help="for compare: the earlier binary")
    parser.add_argument("--seeds", type=seed_range, help="for compare and replay: a seed, or FIRST-LAST")
    parser.add_argument("--third", action="store_true", help="for check: only the first third of each family")
    options = parser.parse_intermixed_args()
    takes_seeds = options.action in ("compare", "replay")
    known = ["generated", *FAMILIES] if takes_seeds else NAMES
    names = options.names or known
    if not set(names) <= set(known):
        parser.error(f"{options.action} takes " + ", ".join(known))
    if options.action == "record" and not options.release:
        parser.error("say with --release which release this binary is")
    if takes_seeds != bool(options.seeds):
        parser.error("compare and replay need --seeds, and the other actions take none")
    if (options.action == "compare") != bool(options.against):
        parser.error("compare needs --against, and the other actions take none")
    chosen = {member for name in names for member in GROUPS.get(name, [name])}
    options.files = [name for name in FILES if name in chosen]
    options.families = [name for name in FAMILIES if name in chosen]
    options.releases = [options.release] if options.release else RELEASES
    return options


def program_path(text: str) -> Path:
    if not os.path.isfile(text) or not os.access(text, os.X_OK):
        raise argparse.ArgumentTypeError(f"{text} is no program")
    return Path(text).resolve()


def seed_range(text: str) -> range:
    first, _, last = text.partition("-")
    seeds = range(int(first), int(last or first) + 1)
    if not seeds:
        raise argparse.ArgumentTypeError("write the smaller seed first")
    return seeds


main()

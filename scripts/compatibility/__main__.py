"""Records what a release does with a corpus of ordinary use, or checks a build against that recording.

Tests/Compatibility/README.md describes the corpus.
"""
import argparse
import json
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import differences
import facts
import session
from session import Results

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "Tests/Compatibility"
# A fact is recorded only if all these seeds agree on it. A check uses the first.
SEEDS = (1, 12, 23, 34)


def record(file: Path, binary: Path, recordings: Path) -> None:
    first, *others = [session.run(file, binary, seed) for seed in SEEDS]
    agreed: Results = {
        command: {key: value for key, value in found.items() if all(run[command].get(key) == value for run in others)}
        for command, found in first.items()
    }
    version = subprocess.check_output([binary, "--version"], text=True).splitlines()[:2]
    recordings.mkdir(exist_ok=True)
    text = json.dumps({"build": ", ".join(version), "commands": agreed}, indent=1, ensure_ascii=False)
    (recordings / f"{file.stem}.json").write_text(text + "\n")
    kept = sum(map(len, agreed.values()))
    print(f"{file.stem}: {kept} facts of {len(agreed)} commands; chance decides {sum(map(len, first.values())) - kept}")


def check(file: Path, binary: Path, recordings: Path) -> list[str]:
    path = recordings / f"{file.stem}.json"
    recorded: Results = json.loads(path.read_text())["commands"] if path.exists() else {}
    commands: list[str] = []
    for _, command in session.read_lines(file):
        commands.append(facts.numbered(command, commands))
    if commands != list(recorded):
        sys.exit(f"{file.name} has changed since it was recorded. Run `make record-release ARGS={file.stem}`.")
    return list(differences.compare(file.stem, recorded, session.run(file, binary, SEEDS[0])))


def find_unused_verbs() -> list[str]:
    corpus = "".join(file.read_text() for file in FOLDER.glob("corpus/*.txt"))
    verbs = re.findall(r"^#+ (swarmlab .+)$", (ROOT / "docs/reference/commands.md").read_text(), re.MULTILINE)
    return [f"The corpus never runs `{verb}`." for verb in verbs if not re.search(verb + r"\b", corpus)]


def main() -> None:
    parser = argparse.ArgumentParser(prog="compatibility", description=__doc__)
    parser.add_argument("action", choices=["record", "check"])
    parser.add_argument("binary", type=lambda text: Path(text).resolve())
    parser.add_argument("names", nargs="*", help="files of the corpus, without .txt (default: all)")
    parser.add_argument("--recordings", type=Path, default=FOLDER / "recorded", help="the folder of the recording")
    options = parser.parse_args()
    known = sorted(file.stem for file in FOLDER.glob("corpus/*.txt"))
    names = options.names or known
    if not set(names) <= set(known):
        parser.error("the corpus has " + ", ".join(known))
    if not os.access(options.binary, os.X_OK):
        parser.error(f"{options.binary} is no program")
    files = [FOLDER / f"corpus/{name}.txt" for name in names]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        if options.action == "record":
            list(pool.map(lambda file: record(file, options.binary, options.recordings), files))
            return
        results = pool.map(lambda file: check(file, options.binary, options.recordings), files)
        found = [difference for result in results for difference in result]
    reasons = differences.read_reasons(FOLDER / "differences.ini")
    changelog = (ROOT / "CHANGELOG.md").read_text()
    problems = list(differences.find_problems(found, reasons, changelog, names)) + find_unused_verbs()
    if problems:
        print("\n".join(problems))
        sys.exit("Restore the released results, or state the reasons in Tests/Compatibility/differences.ini.")
    print(f"compatibility: {len(found)} results differ from the release, each for a stated reason.")


main()

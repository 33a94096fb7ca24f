"""Records a release's results for a file of the corpus, and compares a build with them."""
import json
import sys
from pathlib import Path

import corpus
import differences
import facts
import session
from corpus import FOLDER
from session import Results

# A fact is recorded only if all these seeds agree on it. A check uses the first.
SEEDS = (1, 12, 23, 34)


def recording_path(file: Path, release: str) -> Path:
    return FOLDER / f"recorded/{release}/{file.stem}.json"


def record(file: Path, binary: Path, release: str) -> None:
    lines = corpus.read_lines(file, release)
    if not lines:
        return
    first, *others = [session.run(lines, binary, seed) for seed in SEEDS]
    agreed: Results = {
        command: {key: value for key, value in found.items() if all(run[command].get(key) == value for run in others)}
        for command, found in first.items()
    }
    path = recording_path(file, release)
    path.parent.mkdir(exist_ok=True)
    recording = {"build": session.build_name(binary), "commands": agreed}
    path.write_text(json.dumps(recording, indent=1, ensure_ascii=False) + "\n")
    kept = sum(map(len, agreed.values()))
    print(f"{file.stem}: {kept} facts of {len(agreed)} commands; chance decides {sum(map(len, first.values())) - kept}")
    for command, found in agreed.items():
        if "status" not in found:
            print(f"{file.stem}: the seeds disagree on the exit status of: {command}")


def read_recording(file: Path, release: str) -> Results:
    path = recording_path(file, release)
    recorded: Results = json.loads(path.read_text())["commands"] if path.exists() else {}
    commands: list[str] = []
    for line in corpus.read_lines(file, release):
        commands.append(facts.numbered(line.command, commands))
    if commands != list(recorded):
        sys.exit(f"{file.name} has changed since {release} was recorded. Run `make record-release ARGS={file.stem}`.")
    return recorded


def check(file: Path, binary: Path, releases: list[str]) -> list[str]:
    recordings = {release: read_recording(file, release) for release in releases}
    found = session.run(corpus.read_lines(file), binary, SEEDS[0])
    return [
        difference
        for release, recorded in recordings.items()
        for difference in differences.compare(f"{release} {file.stem}", recorded, found)
    ]

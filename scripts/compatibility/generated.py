"""Runs generated uses, and finds the checks that a release passed and a build fails."""
import json
import os
import subprocess
import sys
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import session
from corpus import FOLDER
from families import FAMILIES, generate
from use import PASSED, Use, digest

FIRST_RELEASE = "1.1.0"
SHOWN_OUTPUT_LINES = 12

# How many checks the use of each seed has passed. A use ends at its first failure.
PassCounts = dict[int, int]


@dataclass
class Outcome:
    use: Use
    pass_count: int
    output: str


def run(use: Use, binary: Path) -> Outcome:
    with session.new_home(binary) as home:
        try:
            _, output = session.run_command("exec 2>&1; set -x\n" + use.script, home, use.seed)
        except subprocess.TimeoutExpired:
            sys.exit(f"{use.family} {use.seed} did not end on {binary}.\n{use.script}{replay_line(use, binary)}")
    lines = output.splitlines()
    return Outcome(use, sum(PASSED + name in lines for name in use.checks), output)


def run_all(uses: Iterable[Use], binary: Path) -> list[Outcome]:
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        return list(pool.map(lambda use: run(use, binary), uses))


def recorded_uses(family: str) -> dict[str, Use]:
    """Returns a family's uses by their keys in a recording, which change with the script."""
    uses = [generate(family, seed) for seed in range(1, FAMILIES[family].last_seed + 1)]
    return {f"{use.seed} {digest(use.script)}": use for use in uses}


def recording_path(family: str, release: str) -> Path:
    return FOLDER / f"recorded/{release}/generated/{family}.json"


def load(family: str, release: str) -> dict[str, int]:
    path = recording_path(family, release)
    return dict(json.loads(path.read_text())["passedChecks"]) if path.exists() else {}


def record(family: str, binary: Path, release: str) -> None:
    """Runs the uses that the recording lacks."""
    uses = recorded_uses(family)
    counts = load(family, release)
    new = {key: use for key, use in uses.items() if key not in counts}
    for key, outcome in zip(new, run_all(new.values(), binary), strict=True):
        counts[key] = outcome.pass_count
    path = recording_path(family, release)
    path.parent.mkdir(parents=True, exist_ok=True)
    recording = {"build": session.build_name(binary), "passedChecks": {key: counts[key] for key in uses}}
    path.write_text(json.dumps(recording, indent=1) + "\n")
    total = sum(len(use.checks) for use in uses.values())
    print(f"{family}: {len(uses)} uses pass {sum(counts[key] for key in uses)} of {total} checks")


def read_recording(family: str, release: str) -> PassCounts:
    uses = recorded_uses(family)
    counts = load(family, release)
    if list(counts) != list(uses):
        sys.exit(f"{family} has changed since {release} was recorded. Run `make record-release ARGS={family}`.")
    return {use.seed: counts[key] for key, use in uses.items()}


def check(family: str, binary: Path, releases: list[str], only_third: bool = False) -> Iterator[str]:
    last_seed = FAMILIES[family].last_seed // (3 if only_third else 1)
    released = {
        release: {seed: count for seed, count in read_recording(family, release).items() if seed <= last_seed}
        for release in releases
    }
    return find_problems(family, binary, released)


def compare(family: str, binary: Path, earlier_binary: Path, seeds: range) -> Iterator[str]:
    outcomes = run_all([generate(family, seed) for seed in seeds], earlier_binary)
    counts = {outcome.use.seed: outcome.pass_count for outcome in outcomes}
    return find_problems(family, binary, {str(earlier_binary): counts})


def find_problems(family: str, binary: Path, released: dict[str, PassCounts]) -> Iterator[str]:
    for release, counts in released.items():
        if not any(counts.values()):
            yield f"No use of the family {family} succeeds on {release}, so nothing is compared."
    seeds = {seed for counts in released.values() for seed, count in counts.items() if count}
    broken_count = 0
    for outcome in run_all([generate(family, seed) for seed in sorted(seeds)], binary):
        better = [release for release, counts in released.items() if counts[outcome.use.seed] > outcome.pass_count]
        if better:
            broken_count += 1
            yield describe_break(outcome, better, binary)
    print(f"{family}: {len(seeds) - broken_count} of {len(seeds)} generated uses still work.", flush=True)


def describe_break(outcome: Outcome, releases: list[str], binary: Path) -> str:
    use = outcome.use
    return "\n".join([
        f'# {use.family} {use.seed}: "{use.checks[outcome.pass_count]}" passed on {" and ".join(releases)}, and fails.',
        "# " + "; ".join(f"{name}: {option}" for name, option in use.choices.items()),
        use.script + "# Its output ends with:",
        *(f"#   {line}" for line in outcome.output.splitlines()[-SHOWN_OUTPUT_LINES:]),
        replay_line(use, binary),
        "",
    ])


def replay_line(use: Use, binary: Path) -> str:
    return f"# Replay: python3 -B scripts/compatibility replay {binary} {use.family} --seeds {use.seed}"


def replay(family: str, binary: Path, seeds: range) -> Iterator[str]:
    """Prints each use's commands with their output, and returns the failed checks."""
    for outcome in run_all([generate(family, seed) for seed in seeds], binary):
        use = outcome.use
        print(outcome.output)
        if outcome.pass_count < len(use.checks):
            yield f'{family} {use.seed}: "{use.checks[outcome.pass_count]}" fails.'

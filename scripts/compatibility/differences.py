"""Compares a build's results with a recording, and each difference with the proven corrections."""
import configparser
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from session import Results

# A proof says where the released result was shown to be wrong, and quotes the command or the source file.
PROOF = re.compile(r"(engine|source|lab): .*`.+`.*", re.DOTALL)


@dataclass
class Correction:
    title: str
    patterns: list[str]
    proof: str
    upgrade_step: str
    neighbours: list[str]


def compare(name: str, recorded: Results, found: Results) -> Iterator[str]:
    """Returns a line for each recorded fact that has changed or gone. A new key is no difference."""
    for command, facts in recorded.items():
        changed: list[str] = []
        for key, before in facts.items():
            after = found[command].get(key)
            # The line of a list stands for the items that it has lost.
            if after == before or after is None and any(key.startswith(other + "[") for other in changed):
                continue
            changed.append(key)
            change = f"{before or 'empty'} -> {'gone' if after is None else after or 'empty'}"
            yield f"{name}: {command} :: {key} :: {change}".replace("\n", "\\n")


def read_corrections(file: Path) -> list[Correction]:
    parser = configparser.ConfigParser(interpolation=None)
    parser.read_string(file.read_text(), str(file))
    return [
        Correction(title, parser[title].get("differences", "").strip().splitlines(), parser[title].get("proof", ""),
                   parser[title].get("upgrade", ""), parser[title].get("neighbours", "").strip().splitlines())
        for title in parser.sections()
    ]


def matches(pattern: str, difference: str) -> bool:
    return re.fullmatch(".*".join(map(re.escape, pattern.split("*"))), difference) is not None


def find_problems(
    differences: list[str], corrections: list[Correction], changelog: str, compared: list[str]
) -> Iterator[str]:
    """Returns the differences that are no correction, and the faults of the corrections.

    `compared` has an entry such as `1.0.0 explain` for each recording that was compared.
    """
    for difference in differences:
        if not any(matches(pattern, difference) for correction in corrections for pattern in correction.patterns):
            yield difference
    for correction in corrections:
        if not PROOF.fullmatch(correction.proof):
            yield (
                f"[{correction.title}] needs a proof that the released result was wrong. It begins with `engine:`, "
                "`source:` or `lab:`, and quotes a command or a source file."
            )
        if " ".join(correction.upgrade_step.split()) not in " ".join(changelog.split()):
            yield f"[{correction.title}] has an upgrade step that is not in CHANGELOG.md."
        for pattern in correction.patterns:
            recording = pattern.partition(":")[0]
            if not re.fullmatch(r"[\d.]+ [\w-]+", recording):
                yield f"[{correction.title}] has a pattern that names no release and file: {pattern}"
            elif recording in compared and not any(matches(pattern, line) for line in differences):
                yield f"[{correction.title}] explains a difference that is not there: {pattern}"

"""Compares a build's results with the recording, and each difference with the stated reasons."""
import configparser
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from session import Results


@dataclass
class Reason:
    title: str
    patterns: list[str]
    text: str
    upgrade_step: str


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


def read_reasons(file: Path) -> list[Reason]:
    parser = configparser.ConfigParser(interpolation=None)
    parser.read_string(file.read_text(), str(file))
    return [
        Reason(title, parser[title].get("differences", "").strip().splitlines(), parser[title].get("reason", ""),
               parser[title].get("upgrade", ""))
        for title in parser.sections()
    ]


def matches(pattern: str, difference: str) -> bool:
    return re.fullmatch(".*".join(map(re.escape, pattern.split("*"))), difference) is not None


def find_problems(differences: list[str], reasons: list[Reason], changelog: str, names: list[str]) -> Iterator[str]:
    """Returns the differences without a reason, and the faults of the reasons. `names` are the files that ran."""
    for difference in differences:
        if not any(matches(pattern, difference) for reason in reasons for pattern in reason.patterns):
            yield difference
    for reason in reasons:
        step = " ".join(reason.upgrade_step.split())
        if not reason.text or not step:
            yield f"[{reason.title}] needs a reason, and an upgrade step or `upgrade = none`."
        elif step != "none" and step not in " ".join(changelog.split()):
            yield f"[{reason.title}] has an upgrade step that is not in CHANGELOG.md."
        for pattern in reason.patterns:
            if pattern.partition(":")[0] in names and not any(matches(pattern, line) for line in differences):
                yield f"[{reason.title}] explains a difference that is not there: {pattern}"

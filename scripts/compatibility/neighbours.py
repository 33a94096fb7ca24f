"""Checks that a correction names healthy lines of the corpus, whose results its rule has left alone."""
from collections.abc import Iterator

import corpus
from differences import Correction, matches
from session import Results

REQUIRED_COUNT = 3
# A correction that only earlier releases need is part of this one, whose recording already holds all that it changed.
FIRST_RELEASE = "1.2.0"


def find_problems(correction: Correction, recordings: dict[str, Results], differences: list[str]) -> Iterator[str]:
    """`recordings` has keys such as `1.2.0 explain`."""
    lines = {f"{name}: {command}": facts for name, results in recordings.items() for command, facts in results.items()}
    distinct = set()
    for pattern in correction.neighbours:
        found = [line for line in lines if matches(pattern, line)]
        if len(found) != 1:
            yield f"[{correction.title}] has a neighbour that matches {len(found)} recorded lines, not one: {pattern}"
            continue
        line = found[0]
        # The same line of two releases is one neighbour.
        distinct.add(line.partition(" ")[2])
        if lines[line].get("status") != "0":
            yield f"[{correction.title}] has a neighbour that did not succeed on the release: {line}"
        if any(difference.startswith(f"{line} :: ") for difference in differences):
            yield f"[{correction.title}] has a neighbour whose result has changed: {line}"
    is_required = any(corpus.is_since(pattern.partition(" ")[0], FIRST_RELEASE) for pattern in correction.patterns)
    if is_required and len(distinct) < REQUIRED_COUNT:
        yield (
            f"[{correction.title}] needs {REQUIRED_COUNT} different `neighbours`: lines of the corpus that resemble "
            "the corrected one, succeeded on the release, and keep their result."
        )

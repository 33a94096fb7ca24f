"""Runs a generated use, and finds the check at which it fails."""
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from families import FAMILIES
from home import new_home, run_command
from use import PASSED, Use

SHOWN_OUTPUT_LINES = 12


@dataclass
class Outcome:
    use: Use
    output: str
    # A use ends at its first failure.
    failed_check: str | None
    # Whether the lab says that a model stands in for what that check asks.
    has_named_gap: bool = False

    @property
    def ends_in_allowed_gap(self) -> bool:
        return self.has_named_gap and FAMILIES[self.use.family].allows_gap(self.use.seed)


def run(use: Use, binary: Path) -> Outcome:
    with new_home(binary) as home:
        try:
            output = run_command("set -x\n" + use.script, home).stdout
        except subprocess.TimeoutExpired:
            sys.exit(f"{use.family} {use.seed} did not end.\n{use.script}{replay_line(use, binary)}")
        lines = output.splitlines()
        outcome = Outcome(use, output, next((name for name in use.checks if PASSED + name not in lines), None))
        if outcome.failed_check in use.gap_tests:
            outcome.has_named_gap = run_command(use.gap_tests[outcome.failed_check], home).returncode == 0
    return outcome


def describe_failure(outcome: Outcome, binary: Path) -> str:
    use = outcome.use
    reason = ", as a stand-in answers for a program that the lab must read" if outcome.has_named_gap else ""
    return "\n".join([
        f'# {use.family} {use.seed}: "{outcome.failed_check}" fails{reason}.',
        "# " + "; ".join(f"{name}: {option}" for name, option in use.choices.items()),
        use.script + "# Its output ends with:",
        *(f"#   {line}" for line in outcome.output.splitlines()[-SHOWN_OUTPUT_LINES:]),
        replay_line(use, binary),
        "",
    ])


def replay_line(use: Use, binary: Path) -> str:
    return f"# Replay: python3 -B Tests/GeneratedUses {binary} {use.family} --seeds {use.seed} --verbose"

"""Tests the rules of the check itself. It needs no swarmlab."""
import unittest
from pathlib import Path
from unittest import mock

import generated
import neighbours
from differences import Correction
from families import FAMILIES, Family, generate
from use import Use

RESULTS = {
    "one": {"status": "0"}, "two": {"status": "0"}, "three": {"status": "0"},
    "changed": {"status": "0"}, "failed": {"status": "1"}, "by chance": {},
}
FAILING_BINARY = Path("/usr/bin/false")


class NeighbourTests(unittest.TestCase):
    def problems(self, release: str, lines: list[str]) -> str:
        difference = f"{release} a: changed :: status :: 0 -> 1"
        correction = Correction("title", [difference], "", "", lines)
        return "\n".join(neighbours.find_problems(correction, {"1.1.0 a": RESULTS, "1.2.0 a": RESULTS}, [difference]))

    def test_three_healthy_lines_pass(self) -> None:
        self.assertEqual(self.problems("1.2.0", ["1.2.0 a: one", "1.2.0 a: two", "1.2.0 a: th*"]), "")

    def test_only_corrections_of_early_releases_need_none(self) -> None:
        self.assertEqual(self.problems("1.1.0", []), "")
        self.assertIn("needs 3", self.problems("1.2.0", []))

    def test_each_unfit_line_is_refused(self) -> None:
        for line, reason in {
            "1.2.0 a: absent": "matches 0", "1.2.0 a: t*": "matches 2", "1.1.0 a: one": "needs 3",
            "1.2.0 a: failed": "did not succeed", "1.2.0 a: by chance": "did not succeed",
            "1.2.0 a: changed": "has changed",
        }.items():
            self.assertIn(reason, self.problems("1.2.0", ["1.2.0 a: one", "1.2.0 a: two", line]))


class GeneratorTests(unittest.TestCase):
    def test_consecutive_seeds_cover_every_option(self) -> None:
        self.assertEqual({Use("a", seed).choose("letter", "abcde") for seed in range(1, 6)}, set("abcde"))

    def test_unrecorded_seeds_give_uses_with_checks(self) -> None:
        for family in FAMILIES:
            for seed in range(100, 200):
                self.assertTrue(generate(family, seed).checks)

    def test_a_break_is_printed_with_its_script_and_replay(self) -> None:
        [problem] = generated.find_problems("go", FAILING_BINARY, {"1.1.0": {1: 1, 2: 0}})
        self.assertIn(generate("go", 1).script, problem)
        self.assertIn(f"replay {FAILING_BINARY} go --seeds 1", problem)

    def test_a_family_that_never_succeeds_is_an_error(self) -> None:
        [problem] = generated.compare("go", FAILING_BINARY, FAILING_BINARY, range(1, 3))
        self.assertIn("No use of the family go succeeds", problem)

    def test_a_changed_script_makes_the_recording_stale(self) -> None:
        changed = Family(lambda use: use.check("other", "true"), FAMILIES["go"].last_seed)
        with mock.patch.dict(FAMILIES, go=changed), self.assertRaisesRegex(SystemExit, "record-release ARGS=go"):
            generated.read_recording("go", "1.2.0")


unittest.main(buffer=True, verbosity=0)

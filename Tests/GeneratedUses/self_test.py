"""Tests the generator and its runner. It needs no swarmlab."""
import unittest
from pathlib import Path

import runner
from families import FAMILIES, generate
from use import Use

FAILING_BINARY = Path("/usr/bin/false")


class GeneratorTests(unittest.TestCase):
    def test_consecutive_seeds_cover_every_option(self) -> None:
        self.assertEqual({Use("a", seed).choose("letter", "abcde") for seed in range(1, 6)}, set("abcde"))

    def test_later_seeds_give_uses_with_checks(self) -> None:
        for family in FAMILIES:
            for seed in range(100, 200):
                self.assertTrue(generate(family, seed).checks)


class RunnerTests(unittest.TestCase):
    def run_check(self, command: str, seed: int = 1, gap_test: str | None = None) -> runner.Outcome:
        use = Use("go", seed)
        use.check("first", "true")
        use.check("second", command, gap_test=gap_test)
        use.check("third", "true")
        return runner.run(use, FAILING_BINARY)

    def test_a_use_ends_at_its_first_failed_check(self) -> None:
        self.assertIsNone(self.run_check("true").failed_check)
        self.assertEqual(self.run_check("false").failed_check, "second")

    def test_a_gap_must_be_named_by_the_lab_and_allowed_for_the_seed(self) -> None:
        self.assertTrue(self.run_check("false", seed=2, gap_test="true").ends_in_allowed_gap)
        self.assertFalse(self.run_check("false", seed=2, gap_test="false").ends_in_allowed_gap)
        self.assertFalse(self.run_check("false", seed=1, gap_test="true").ends_in_allowed_gap)

    def test_a_failure_is_printed_with_its_script_and_replay(self) -> None:
        use = generate("go", 1)
        text = runner.describe_failure(runner.run(use, FAILING_BINARY), FAILING_BINARY)
        self.assertIn(use.script, text)
        self.assertIn(f"{FAILING_BINARY} go --seeds 1", text)


unittest.main(buffer=True, verbosity=0)

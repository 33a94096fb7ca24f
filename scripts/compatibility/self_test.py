"""Tests the rules of the check itself. It needs no swarmlab."""
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import generated
import known_failures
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

    def test_a_family_that_never_succeeds_is_an_error(self) -> None:
        [problem] = generated.compare("go", FAILING_BINARY, FAILING_BINARY, range(1, 3))
        self.assertIn("No use of the family go succeeds", problem)

    def test_a_changed_script_makes_the_recording_stale(self) -> None:
        changed = Family(lambda use: use.check("other", "true"), FAMILIES["go"].last_seed)
        with mock.patch.dict(FAMILIES, go=changed), self.assertRaisesRegex(SystemExit, "record-release ARGS=go"):
            generated.read_recording("go", "1.2.0")


class KnownFailureTests(unittest.TestCase):
    def judge(self, pass_count: int, listed_check: str | None) -> str | None:
        use = Use("go", 1)
        for name in ("first", "second", "third"):
            use.check(name, "true")
        known = {("go", 1): listed_check} if listed_check else {}
        return generated.judge(generated.Outcome(use, pass_count, ""), known, FAILING_BINARY)

    def test_a_use_must_pass_every_check_or_fail_the_listed_one(self) -> None:
        self.assertIsNone(self.judge(3, None))
        self.assertIsNone(self.judge(1, "second"))
        self.assertIn('"third" fails', self.judge(2, None) or "")
        self.assertIn('"first" fails', self.judge(0, "second") or "")

    def test_progress_must_be_written_into_the_list(self) -> None:
        self.assertIn("Remove it", self.judge(3, "second") or "")
        self.assertIn('Write "third"', self.judge(2, "second") or "")

    def test_each_use_runs_and_a_failure_is_printed_with_its_script_and_replay(self) -> None:
        with mock.patch.object(known_failures, "read", return_value={}):
            problems = list(generated.check(["go"], FAILING_BINARY, ["1.2.0"]))
        self.assertEqual(len(problems), FAMILIES["go"].last_seed)
        self.assertIn(generate("go", 1).script, problems[0])
        self.assertIn(f"replay {FAILING_BINARY} go --seeds 1", problems[0])

    def test_a_check_that_a_release_passed_cannot_be_listed(self) -> None:
        seed = next(seed for seed, count in generated.read_recording("go", "1.2.0").items() if count)
        for entry, check, reason in [
            (("go", seed), generate("go", seed).checks[0], "must pass now"),
            (("go", seed), "absent", "no recorded use"), (("go", 999), "absent", "no recorded use"),
            (("absent", 1), "absent", "no recorded use"),
        ]:
            [problem] = generated.find_false_entries({entry: check}, ["1.2.0"])
            self.assertIn(reason, problem)

    def test_a_use_that_has_left_the_list_cannot_return_even_in_a_commit(self) -> None:
        with tempfile.TemporaryDirectory() as name:
            git = ["git", "-C", name, "-c", "user.name=test", "-c", "user.email=test"]
            subprocess.run([*git, "init", "-q"], check=True)
            for text in ("go 1: a\ngo 2: a\n", "go 1: a\n", "go 1: b\ngo 2: a\n"):
                Path(name, known_failures.NAME).write_text(text)
                subprocess.run([*git, "add", "."], check=True)
                subprocess.run([*git, "commit", "-qm", "list"], check=True)
            [problem] = known_failures.find_additions(known_failures.parse(text), Path(name))
        self.assertIn("did not have go 2", problem)


unittest.main(buffer=True, verbosity=0)

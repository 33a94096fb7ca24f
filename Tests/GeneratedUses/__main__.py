"""Runs generated uses of swarmlab, each of which must work on real Docker. README.md describes them."""
import argparse
import os
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import runner
from families import FAMILIES, generate


def main() -> None:
    options = parse_options()
    uses = [generate(family, seed) for family in options.families or FAMILIES for seed in seeds_of(family, options)]
    failure_count = gap_count = 0
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for outcome in pool.map(lambda use: runner.run(use, options.binary), uses):
            if options.verbose:
                print(outcome.output)
            if outcome.ends_in_allowed_gap:
                gap_count += 1
            elif outcome.failed_check is not None:
                failure_count += 1
                print(runner.describe_failure(outcome, options.binary), flush=True)
    print(
        f"Of {len(uses)} generated uses, {len(uses) - gap_count - failure_count} pass every check, "
        f"{gap_count} end in a named gap, and {failure_count} fail.")
    sys.exit(1 if failure_count else 0)


def seeds_of(family: str, options: argparse.Namespace) -> range:
    last_seed = FAMILIES[family].last_seed
    return options.seeds or range(1, (last_seed // 3 if options.third else last_seed) + 1)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="GeneratedUses", description=__doc__)
    parser.add_argument("binary", type=program_path)
    parser.add_argument("families", nargs="*", help=f"some of {', '.join(FAMILIES)}; all by default")
    seeds = parser.add_mutually_exclusive_group()
    seeds.add_argument("--seeds", type=seed_range, help="a seed, or FIRST-LAST, in place of each family's own")
    seeds.add_argument("--third", action="store_true", help="only the first third of each family's seeds")
    parser.add_argument("--verbose", action="store_true", help="print each command with its output")
    options = parser.parse_intermixed_args()
    if not set(options.families) <= set(FAMILIES):
        parser.error("the families are " + ", ".join(FAMILIES))
    return options


def program_path(text: str) -> Path:
    if not os.path.isfile(text) or not os.access(text, os.X_OK):
        raise argparse.ArgumentTypeError(f"{text} is no program")
    return Path(text).resolve()


def seed_range(text: str) -> range:
    first, _, last = text.partition("-")
    seeds = range(int(first), int(last or first) + 1)
    if not seeds:
        raise argparse.ArgumentTypeError("write the smaller seed first")
    return seeds


main()

"""A generated use: a shell script that is composed from a seed's choices."""
import hashlib
import shlex
from collections.abc import Mapping, Sequence
from typing import TypeVar

Option = TypeVar("Option")

# A script prints this before the name of each check that it has passed.
PASSED = "passed: "


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def on(node: str, command: str) -> str:
    """Returns the line that runs a command in a node's shell."""
    return f"swarmlab exec {node} sh -ec {shlex.quote(command)}"


class Use:
    def __init__(self, family: str, seed: int) -> None:
        self.family = family
        self.seed = seed
        self.choices: dict[str, str] = {}
        self.checks: list[str] = []
        self.lines = ["set -e"]
        self.last_lines: list[str] = []

    @property
    def script(self) -> str:
        return "\n".join(self.lines + self.last_lines) + "\n"

    def choose(self, name: str, options: Sequence[Option]) -> Option:
        """Deals the options to consecutive seeds like shuffled cards, so that few seeds cover them all.

        Each name is shuffled separately, so a new choice moves no other.
        """
        assert name not in self.choices, name
        deck, position = divmod(self.seed - 1, len(options))
        order = sorted(range(len(options)), key=lambda index: digest(f"{self.family} {name} {deck} {index}"))
        option = options[order[position]]
        self.choices[name] = str(option)
        return option

    def choose_named(self, name: str, options: Mapping[str, Option]) -> Option:
        return options[self.choose(name, list(options))]

    def maybe(self, name: str) -> bool:
        return self.choose(name, [False, True])

    def run(self, *lines: str) -> None:
        self.lines += lines

    def write(self, path: str, text: str) -> None:
        folder = path.rpartition("/")[0]
        if folder and f"mkdir -p {folder}" not in self.lines:
            self.run(f"mkdir -p {folder}")
        self.run(f"cat >{path} <<'END'", text.strip("\n"), "END")

    def start_lab(self, options: str) -> None:
        self.run(f"swarmlab up {options} --seed {self.seed} --speed 50")

    def enter_shell(self) -> None:
        """Makes the rest of the script run with the lab's ssh, scp and docker-machine."""
        self.run("cat >steps.sh <<'STEPS'")
        self.last_lines = ["STEPS", "swarmlab shell --only-nodes -c 'sh -ex steps.sh'"]

    def settle(self) -> None:
        self.run("swarmlab clock advance 2m")

    def check(self, name: str, command: str, prints: str | None = None) -> None:
        """Adds a command whose success is recorded."""
        assert name not in self.checks, name
        self.checks.append(name)
        if prints is None:
            self.run(command)
        else:
            self.run(f"output=$({command})", f'test "$output" = {shlex.quote(prints)}')
        self.run("echo " + shlex.quote(PASSED + name))

"""Runs commands in a folder and with labs of their own."""
import os
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import facts
from corpus import FOLDER, Line
from facts import Facts

# The facts of each command.
Results = dict[str, Facts]

# A line's first word says what is kept beside the exit status.
READERS: dict[str, Callable[[str], Facts]] = {
    "status": lambda _: {}, "text": facts.of_text, "json": facts.of_json, "lab": facts.of_lab_file,
}
DEADLINE_SECONDS = 600
# Tests/Integration/with_engine.py sets this.
TEST_ENGINE = os.environ.get("SWARMLAB_TEST_ENGINE")
REMOVE_LABS = 'for lab in $(ls "$SWARMLAB_HOME"); do swarmlab down --name "$lab"; done'


def link_system_tools() -> tempfile.TemporaryDirectory[str]:
    """Leaves out Docker's programs, which `swarmlab shell` would use in place of its own."""
    links = tempfile.TemporaryDirectory()
    tools = {tool.name: tool for folder in os.defpath.split(":") for tool in Path(folder).iterdir()}
    for name, tool in tools.items():
        if not name.startswith("docker"):
            Path(links.name, name).symlink_to(tool)
    return links


SYSTEM_TOOLS = link_system_tools()


def run(lines: list[Line], binary: Path, seed: int) -> Results:
    results: Results = {}
    with new_home(binary) as home:
        shutil.copytree(FOLDER / "files", home / "files", dirs_exist_ok=True)
        try:
            for line in lines:
                status, output = run_command(line.command, home, seed)
                name = facts.numbered(line.command, list(results))
                results[name] = {"status": str(status)} | READERS[line.kind](output)
        finally:
            run_command("swarmlab class down", home, seed)
    return results


@contextmanager
def new_home(binary: Path) -> Iterator[Path]:
    """Makes a home for `run_command`, and removes it with its labs."""
    # A socket's path must be short.
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        home = Path(name)
        for folder in ("bin", "run", "files"):
            (home / folder).mkdir(mode=0o700)
        (home / "bin/swarmlab").symlink_to(binary)
        try:
            yield home
        finally:
            run_command(REMOVE_LABS, home, seed=0)


def build_name(binary: Path) -> str:
    return ", ".join(subprocess.check_output([binary, "--version"], text=True).splitlines()[:2])


def run_command(command: str, home: Path, seed: int) -> tuple[int, str]:
    environment = {
        "HOME": str(home), "PATH": f"{home}/bin:{SYSTEM_TOOLS.name}", "SWARMLAB_HOME": f"{home}/labs",
        "SEED": str(seed), "XDG_RUNTIME_DIR": f"{home}/run", "DOCKER_HOST": f"unix://{home}/none.sock",
    }
    if TEST_ENGINE:
        environment["ENGINE"] = TEST_ENGINE
    finished = subprocess.run(
        ["sh", "-c", command], cwd=home / "files", env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL, text=True, timeout=DEADLINE_SECONDS, check=False)
    output = finished.stdout.replace(str(home), "~")
    if TEST_ENGINE:
        output = output.replace(TEST_ENGINE.removeprefix("unix://"), "/engine.sock")
    return finished.returncode, output

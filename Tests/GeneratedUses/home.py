"""Runs commands in a folder and with labs of their own."""
import os
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

DEADLINE_SECONDS = 600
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
            run_command(REMOVE_LABS, home)


def run_command(command: str, home: Path) -> subprocess.CompletedProcess[str]:
    """The result's `stdout` has both streams."""
    environment = {
        "HOME": str(home), "PATH": f"{home}/bin:{SYSTEM_TOOLS.name}", "SWARMLAB_HOME": f"{home}/labs",
        "XDG_RUNTIME_DIR": f"{home}/run", "DOCKER_HOST": f"unix://{home}/none.sock",
    }
    return subprocess.run(
        ["sh", "-c", command], cwd=home / "files", env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT, text=True, timeout=DEADLINE_SECONDS, check=False)

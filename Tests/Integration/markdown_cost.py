"""Prints the CPU seconds and exit status of commands that read large Markdown.

Usage: markdown_cost.py BINARY KILOBYTES [SHAPE...]
"""

import itertools
import os
import subprocess
import sys
import tempfile
from pathlib import Path

CPU_LIMIT_SECONDS = 10
FENCE = "```console\n"
# Each shape has a beginning, a part that is repeated with its number in place of NUMBER, and an end.
SHAPES = {
    "prose": ("", "A swarm has *managers* and `workers`, as [the manual](https://example.com) says.\n\n", ""),
    "short-lines": ("", "a\n", ""),
    "nested-list": ("", "".join("  " * depth + "- item\n" for depth in range(20)), ""),
    "deep-list": ("", "".join("  " * depth + "- item\n" for depth in range(300)), ""),
    "indented": ("", "    some indented text, which is 100% prose\n", ""),
    "quotes": ("", "> " * 40 + "text\n", ""),
    "brackets": ("", "[![a](<", ""),
    "emphasis": ("", "*a **b _c ", ""),
    "long-line": ("", "word ", ""),
    "folds": ("", "<details>a</details>", ""),
    "anchors": ("", "## Part NUMBER\n\nFor the details of this step, see [that](#part-NUMBER).\n\n", ""),
    "commands": ("", FENCE + "$ echo NUMBER\nNUMBER\n```\n", ""),
    "output": (FENCE + "$ true\n", "line NUMBER of a log, with 5% of its text\n", "```\n"),
    "here-document": (FENCE + "$ cat >file <<EOF\n", 'key-NUMBER: "a value of some length"\n', "EOF\n```\n"),
    "open-loop": (FENCE + "$ for a in b; do\n", "echo the line NUMBER of a loop\n", "```\n"),
    "long-command": (FENCE + "$ echo ", "word ", "\n```\n"),
}


def make_text(shape: str, size: int) -> str:
    start, part, end = SHAPES[shape]
    parts = (part.replace("NUMBER", f"{number:06}") for number in itertools.count())
    body = "".join(itertools.islice(parts, max(1, size // len(part))))
    return f"# Large\n\n{FENCE}$ true\n```\n\n{start}{body}{end}\n"


def measure(*words: str) -> str:
    command = ["sh", "-c", f'ulimit -t {CPU_LIMIT_SECONDS}; exec "$@"', "sh", sys.argv[1], "lab", *words]
    process = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    _, status, usage = os.wait4(process.pid, 0)
    return f"{words[0]} {usage.ru_utime + usage.ru_stime:5.2f} ({os.waitstatus_to_exitcode(status)})"


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        file = f"{folder}/large.md"
        for name in sys.argv[3:] or SHAPES:
            Path(file).write_text(make_text(name, int(sys.argv[2]) * 1000))
            results = [
                measure("import", "--force", file, folder), measure("ls", file), measure("test", "--seeds=1", file)]
            print(f"{name:14}", *results, sep="   ", flush=True)

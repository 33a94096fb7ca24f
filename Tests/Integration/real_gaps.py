"""real_gaps.py BINARY PREFIX [SEED COUNT]: grades small projects, sound and broken, simulated and with real programs.

Wherever the two verdicts differ, the simulated one must name a gap.
The real programs come from the conda environment PREFIX.
"""

import json
import os
import random
import sys
from collections import Counter
from dataclasses import dataclass, replace
from pathlib import Path

from dockerd import Dockerd, isolate
from lab_commands import LabCommands, expect
from real_lessons import import_images

# A task in a crash loop runs for a moment too, so `runs` asks that it is the only one so far.
ASSIGNMENT = """---
nodes: {managers: 1, workers: 0}
submission: {run: sh run.sh, wait: 12s}
---

```check runs
[root@manager1 ~]# docker service ps site --format '{{.CurrentState}}' | cut -d' ' -f1
Running
else: The service does not run.
```

```check greets
[root@manager1 ~]# curl -s -m 2 127.0.0.1:8000/
Good day
else: The page is missing.
```
"""

FLASK = """{imports}
from flask import Flask
app = Flask(__name__)
{start}

@app.route("{route}")
def greet():
    return {answer}

app.run(host="{host}", port={port})
"""


@dataclass(frozen=True)
class Project:
    """The parts of a project that works. A flaw or a variation replaces some of them."""

    language: str
    imports: str = "import os"
    start: str = ""
    route: str = "/"
    answer: str = '"Good day\\n"'
    host: str = "0.0.0.0"
    port: int = 80
    build_step: str = "true"
    page: str = "Good day"
    first_command: str = "true"

    def files(self):
        if self.language == "python":
            base, command = "python:3.12-alpine", "python app.py"
            source = {"app.py": FLASK.format(**vars(self))}
        else:
            base, command = "busybox", f"httpd -f -p {self.port} -h /app"
            source = {"index.html": self.page + "\n"}
        start = json.dumps(["sh", "-ec", f"{self.first_command}; exec {command}"])
        return source | {
            "Dockerfile": f"FROM {base}\nWORKDIR /app\nCOPY . .\nRUN {self.build_step}\nCMD {start}\n",
            "run.sh": "set -e\ndocker build -t site .\ndocker service create -d --name site -p 8000:80 site\n",
        }


# The changes that either kind of project can have. Some break it, and some only lead past what the lab models.
COMMON_CHANGES = [
    {}, {"port": 81}, {"build_step": "cat forgotten.txt"}, {"first_command": "cat /app/forgotten.txt"},
    {"first_command": "echo 'order 7: not found'"},
]
CHANGES = {
    "python": [
        *COMMON_CHANGES, {"host": "127.0.0.1"}, {"route": "/greeting"}, {"imports": "import no_such_package"},
        {"start": 'key = os.environ["API_KEY"]'}, {"start": "share = 1 / len([])"}, {"answer": "greeting"},
        {"answer": '" ".join(reversed(["day\\n", "Good"]))'}, {"build_step": "python -c 'raise SystemExit(1)'"},
        {"build_step": "python -m compileall app.py"}, {"first_command": "python -c 'import no_such_package'"},
    ],
    "busybox": [
        *COMMON_CHANGES, {"page": "Good night"},
        {"page": "yad dooG", "build_step": "rev index.html >x && mv x index.html"},
        {"build_step": "cmp index.html Dockerfile"}, {"first_command": "no-such-tool"},
    ],
}
BATCH_SIZE = 4
WELL_MODELLED = {"run.sh": "docker service create -d --name site -p 8000:80 nginx:alpine\n"}


def make_projects(seed, count):
    """Returns the files of each project by a name that says what was changed."""
    changes = [(language, change) for language, options in CHANGES.items() for change in options]
    chosen = random.Random(seed).sample(changes, min(count, len(changes)))
    return {
        f"p{number}-{language}-{'-'.join(change) or 'sound'}": replace(Project(language), **change).files()
        for number, (language, change) in enumerate(chosen)
    }


def grade(lab, names, *options):
    output = lab.run("lab", "grade", "homework.lab.md", *names, "--json", "--force", *options).stdout
    lines = [line for line in output.splitlines() if line.startswith("[{")]
    assert lines, output
    return {grade["student"]: grade["exercises"] for grade in json.loads(lines[0])}


def classify(simulated, real):
    if simulated["result"] == real["result"]:
        return "same, with a gap" if simulated["gaps"] else "same"
    if not simulated["gaps"]:
        return "different without a gap"
    return "undecided" if simulated["result"] == "undecided" else "different, with a gap"


def main():
    isolate()
    binary, prefix = sys.argv[1], Path(sys.argv[2])
    seed, count = map(int, sys.argv[3:] or [1, 8])
    os.environ["PATH"] = f"{prefix}/bin:{os.environ['PATH']}"
    projects = make_projects(seed, count)
    with Dockerd() as engine, LabCommands(binary, "--workers", "0") as lab:
        import_images(engine, prefix)
        (lab.folder / "homework.lab.md").write_text(ASSIGNMENT)
        for name, files in (projects | {"nginx": WELL_MODELLED}).items():
            (lab.folder / name).mkdir()
            for path, text in files.items():
                (lab.folder / name / path).write_text(text)
        simulated = grade(lab, [*projects, "nginx"])
        lab.environment["DOCKER_HOST"] = engine.host
        real = {}
        # All projects in one command would outlast its deadline.
        for start in range(0, len(projects), BATCH_SIZE):
            real |= grade(lab, list(projects)[start:start + BATCH_SIZE], "--containers", "real", "--jobs", "2")
    expect([(row["result"], row["gaps"]) for row in simulated["nginx"]], [("passed", []), ("failed", [])])
    pairs = [(name, *pair) for name in projects for pair in zip(simulated[name], real[name], strict=True)]
    print(f"Seed {seed}, {len(pairs)} verdicts:", dict(Counter(classify(model, truth) for _, model, truth in pairs)))
    expect([pair for pair in pairs if classify(*pair[1:]) == "different without a gap"], [])
    expect([(name, truth) for name, _, truth in pairs if truth["gaps"]], [])
    expect({truth["result"] for _, _, truth in pairs}, {"passed", "failed"})


if __name__ == "__main__":
    main()

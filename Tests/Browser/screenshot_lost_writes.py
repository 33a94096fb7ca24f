"""screenshot_lost_writes.py PREFIX: takes the README's picture of lost writes.

Redis comes from the conda environment PREFIX.
"""

import os
import subprocess
import sys
import tempfile

from stage import ROOT, browser

# isort: split
from dockerd import Dockerd, isolate
from real_images import add_folder, add_program, import_image


def fill_redis(archive):
    add_folder(archive, "tmp")
    for program in ["redis-server", "redis-cli", "getent"]:
        add_program(archive, program)


def main():
    isolate()
    programs = sys.argv[1] + "/bin"
    os.environ["PATH"] += ":" + programs
    with Dockerd() as engine, tempfile.TemporaryDirectory() as folder:
        import_image(engine, "redis:7", fill_redis, ["WORKDIR /data"], search_path=f"/bin:/usr/bin:{programs}")
        report = folder + "/report.html"
        command = ["experiment", "sentinel.experiment.yml", "--containers", "real", "--html", report]
        environment = dict(os.environ, SWARMLAB_HOME=folder + "/labs", XDG_RUNTIME_DIR=folder, DOCKER_HOST=engine.host)
        done = subprocess.run([os.environ["SWARMLAB"], *command], cwd=ROOT / "labs", env=environment, check=False)
        assert done.returncode == 1, "the experiment has lost no write"
        page = browser().new_page(viewport={"width": 1200, "height": 860})
        page.goto("file://" + report)
        page.locator(".writes").screenshot(path=ROOT / "docs/pictures/lost-writes.png")


if __name__ == "__main__":
    main()

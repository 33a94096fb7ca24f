"""Runs the files of the guide "Test a deploy script" with pytest and the real docker CLI: deploy_guide.py SWARMLAB"""

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

GUIDE = Path(__file__).resolve().parents[2] / "docs/guides/test-a-deploy-script.md"
TITLED_BLOCK = re.compile(r'^```\w+ title="(.+?)"\n(.*?)^```$', re.MULTILINE | re.DOTALL)

with tempfile.TemporaryDirectory() as folder:
    for name, text in TITLED_BLOCK.findall(GUIDE.read_text()):
        Path(folder, name).write_text(text)
    Path(folder, "bin").mkdir()
    Path(folder, "bin/swarmlab").symlink_to(Path(sys.argv[1]).resolve())
    environment = {
        "PATH": f"{folder}/bin:{os.environ['PATH']}",
        "HOME": folder,
        "XDG_RUNTIME_DIR": folder,
        "DOCKER_HOST": f"unix://{folder}/none.sock",
    }
    subprocess.run([sys.executable, "-B", "-m", "pytest", "-q"], cwd=folder, env=environment, timeout=900, check=True)

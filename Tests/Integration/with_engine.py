"""with_engine.py COMMAND...: the part of scripts/with-engine that starts the engine."""

import os
import subprocess
import sys

from dockerd import Dockerd, isolate

isolate()
with Dockerd() as engine:
    sys.exit(subprocess.call(sys.argv[1:], env=dict(os.environ, SWARMLAB_TEST_ENGINE=engine.host)))

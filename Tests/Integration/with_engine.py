"""with_engine.py COMMAND...: runs a command beside a Docker of its own, which $SWARMLAB_TEST_ENGINE names."""

import os
import subprocess
import sys

from dockerd import Dockerd, isolate

isolate()
with Dockerd() as engine:
    sys.exit(subprocess.call(sys.argv[1:], env=dict(os.environ, SWARMLAB_TEST_ENGINE=engine.host)))

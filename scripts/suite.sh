# shellcheck shell=sh
# What the suites of `make test-all` share. Sourced from the repository's root.

# The binary under test.
SWARMLAB=${SWARMLAB:-$PWD/.build/quick/debug/swarmlab}
export SWARMLAB

# Ends a suite that cannot run here. In CI that is a failure.
skip() {
  if [ "${CI:-}" = true ]; then
    echo "${0##*/}: cannot run, as $1" >&2
    exit 1
  fi
  echo "${0##*/}: skipped, as $1"
  exit 0
}

# Succeeds if the folder $tools was set up with exactly these packages.
has_packages() { [ "$(cat "$tools/packages" 2>/dev/null)" = "$*" ]; }

# use_conda NAME PACKAGE...: installs programs from conda-forge into .build/tools/NAME, and puts them on the PATH.
use_conda() {
  tools=$PWD/.build/tools/$1
  shift
  if ! has_packages "$@"; then
    command -v micromamba >/dev/null || skip "micromamba is not on the PATH"
    micromamba create -q -y -p "$tools" -c conda-forge "$@" || skip "conda-forge did not provide $*"
    echo "$*" >"$tools/packages"
  fi
  PATH=$tools/bin:$PATH
}

# use_python NAME REQUIREMENT...: the same for a virtual environment with packages from PyPI.
use_python() {
  tools=$PWD/.build/tools/$1
  shift
  if ! has_packages "$@"; then
    python3 -m venv "$tools" || skip "there is no python3 with venv"
    "$tools/bin/pip" install -q --disable-pip-version-check "$@" || skip "PyPI did not provide $*"
    echo "$*" >"$tools/packages"
  fi
  PATH=$tools/bin:$PATH
}

# Makes sure that a test can start a Docker of its own. In CI, Debian's is unpacked beside the build: an installed one
# would start a daemon for the whole machine.
use_dockerd() {
  tools=$PWD/.build/tools/docker
  PATH=$tools/usr/sbin:$tools/usr/bin:$tools/bin:$PATH
  if [ "${CI:-}" = true ] && ! command -v dockerd >/dev/null; then
    mkdir -p "$tools"
    (
      cd "$tools" && apt-get -qq update && apt-get -qq download docker.io containerd runc busybox-static &&
        for package in *.deb; do dpkg -x "$package" .; done
    ) || skip "Debian's Docker could not be fetched"
  fi
  python3 -B Tests/Integration/real.py "$SWARMLAB" probe ||
    skip "no Docker can run here; it takes root, python3, docker.io and busybox-static"
}

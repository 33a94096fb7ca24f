# shellcheck shell=sh
# The outside programs that suites need. Sourced from the repository's root.

# The binary under test.
SWARMLAB=${SWARMLAB:-$PWD/.build/quick/debug/swarmlab}
export SWARMLAB

# The exit status of a suite that cannot run on this machine.
cannot_run=77

skip() {
  echo "This cannot run here, as $1." >&2
  exit "$cannot_run"
}

# use_tool NAME: installs a tool under .build/tools/NAME unless it is there, and puts it on the PATH.
use_tool() {
  tools=$PWD/.build/tools/$1
  case $1 in
    browser) use_browser ;;
    buildx) use_conda docker-buildx ;;
    clients)
      use_conda docker-cli=28 docker-buildx fish curl
      PATH=$PATH:$tools/libexec/docker/cli-plugins
      ;;
    databases) use_conda redis-server=8 postgresql=18 ;;
    docker-29) use_conda docker-cli=29 ;;
    docker-py) use_python docker==7.1.0 websockets==17.4 pytest==8.4.2 ;;
    dockerd) use_dockerd ;;
    # This Python is for an image, and stays off the PATH.
    lessons) (use_conda python=3.12 pip flask redis-py redis-server) ;;
    linters) use_conda shellcheck=0.11 actionlint=1.7 ruff=0.16 mypy=2.3 biome=2.4 ;;
    registry) unpack_debian_packages docker-registry libcurl4-openssl-dev ;;
    traefik) use_conda traefik=3.7 postgresql=18 ;;
    typescript)
      use_conda typescript=5.9
      # The tsc of conda-forge finds its files through this variable.
      export CONDA_PREFIX="$tools"
      ;;
    websockets) use_python websockets==17.4 ;;
    zig) use_python ziglang==0.16.0 ;;
    *) command -v "$1" >/dev/null || skip "$1 is not on the PATH" ;;
  esac
}

# Succeeds if the folder $tools was set up with exactly these packages.
has_packages() { [ "$(cat "$tools/packages" 2>/dev/null)" = "$*" ]; }

# use_conda PACKAGE...: installs programs from conda-forge.
use_conda() {
  if ! has_packages "$@"; then
    command -v micromamba >/dev/null || skip "micromamba is not on the PATH"
    micromamba create -q -y -p "$tools" -c conda-forge "$@" || skip "conda-forge did not provide $*"
    echo "$*" >"$tools/packages"
  fi
  PATH=$tools/bin:$PATH
}

# use_python REQUIREMENT...: installs a virtual environment with packages from PyPI.
use_python() {
  if ! has_packages "$@"; then
    python3 -c 'import ensurepip' 2>/dev/null || install_debian_packages python3-venv || true
    python3 -m venv "$tools" || skip "there is no python3 with venv"
    "$tools/bin/pip" install -q --disable-pip-version-check "$@" || skip "PyPI did not provide $*"
    echo "$*" >"$tools/packages"
  fi
  PATH=$tools/bin:$PATH
}

# Servers are unpacked and not installed, because an installed one would start a daemon for the whole machine.
unpack_debian_packages() {
  if has_packages "$@"; then return; fi
  mkdir -p "$tools"
  (
    cd "$tools" && { apt-get -qq download "$@" || { apt-get -qq update && apt-get -qq download "$@"; }; } &&
      for package in *.deb; do dpkg -x "$package" .; done
  ) || skip "Debian's $* could not be fetched"
  echo "$*" >"$tools/packages"
}

install_debian_packages() {
  [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null && echo "Installing $*" >&2 && apt-get -qq update &&
    DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$@" >/dev/null
}

# Only CI fetches Docker. A test finds out for itself whether an engine can run, and exits with $cannot_run otherwise.
use_dockerd() {
  PATH=$tools/usr/sbin:$tools/usr/bin:$tools/bin:$PATH
  if [ "${CI:-}" = true ] && [ "$(uname)" = Linux ] && ! command -v dockerd >/dev/null; then
    unpack_debian_packages docker.io containerd runc busybox-static
  fi
}

use_browser() {
  if [ -z "${CHROMIUM:-}" ]; then
    command -v chromium >/dev/null || install_debian_packages chromium fonts-dejavu-core ||
      skip "Debian's chromium cannot be installed. Install it, or name a Chrome in \$CHROMIUM"
    CHROMIUM=$(command -v chromium) || skip "the package chromium has no program of that name. Name one in \$CHROMIUM"
  fi
  "$CHROMIUM" --version >/dev/null 2>&1 || skip "$CHROMIUM does not start"
  export CHROMIUM
  # shellcheck disable=SC2046 # Each line is one word.
  use_python $(cat Tests/Browser/requirements.txt)
}

# shellcheck shell=sh
# Remembers the suites that have passed, by a hash of all that decides their result. Sourced after table.sh.

memory=.build/suites/passed

# A repository of its own holds the hashes of the files, so that the checkout needs none, and its index stays as it is.
snapshot_git() {
  GIT_INDEX_FILE=.build/suites/git/index git --git-dir=.build/suites/git --work-tree=. \
    -c core.excludesFile=/dev/null -c core.looseCompression=0 "$@"
}

# Records the files as they are now. What is in the environment counts for every suite, and so does the toolchain.
take_snapshot() {
  mkdir -p "$memory"
  [ -d .build/suites/git ] || git init --quiet --bare .build/suites/git
  rm -f .build/suites/git/index.lock
  snapshot_git add --all
  {
    swift --version 2>/dev/null
    uname -sm
    env | grep -E '^(ARGS|CI|CHROMIUM|SWARMLAB_[A-Z0-9_]*)=' | grep -v '^SWARMLAB_LAB=' | sort
  } >.build/suites/surroundings
}

# inputs_of SUITE: prints git's pathspecs for all that a suite reads.
inputs_of() {
  echo scripts
  for input in $(field "$1" inputs); do
    case $input in
      program) echo Sources Plugins Package.swift labs docker-compose.lab.yml ;;
      *) echo "$input" ;;
    esac
  done
}

# shellcheck disable=SC2046 # The inputs are a list of words.
pass_file() {
  inputs=$(snapshot_git ls-files --stage --error-unmatch -- $(inputs_of "$1")) || return
  hash=$({
    echo "$inputs"
    for key in needs tools command; do field "$1" "$key"; done
    cat .build/suites/surroundings
  } | snapshot_git hash-object --stdin)
  echo "$memory/$1-$hash"
}

# A suite without inputs always runs. So does every suite on a binary that $SWARMLAB names, whose sources are unknown.
can_be_remembered() { [ -n "$(field "$1" inputs)" ] && [ -z "${SWARMLAB:-}" ]; }

has_passed() {
  can_be_remembered "$1" || return
  pass=$(pass_file "$1") || exit
  [ -f "$pass" ]
}

# shellcheck disable=SC2046 # The inputs are a list of words.
remember_pass() {
  can_be_remembered "$1" || return 0
  # If a file was saved since the snapshot, it is unknown which version has passed.
  edited=$(snapshot_git ls-files --modified --others --exclude-standard -- $(inputs_of "$1"))
  [ -n "$edited" ] || touch "$(pass_file "$1")"
}

forget_pass() {
  can_be_remembered "$1" || return 0
  rm -f "$(pass_file "$1")"
}

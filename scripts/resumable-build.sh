# shellcheck shell=sh
# Lets an interrupted build go on where it stopped. SwiftPM records its progress only when a build ends by itself, so
# a stand-in for the compiler notes each finished module, and skips it the next time.

# prepare_resumption FOLDER DESCRIPTION: writes the stand-in, FOLDER/bin/swift-frontend.
# Its notes are kept only if the description of the build is the same, and no source has changed since they began.
prepare_resumption() {
  if [ "$(cat "$1/build" 2>/dev/null)" != "$2" ] || [ -n "$(find Sources Plugins Package.swift -newer "$1/build")" ]; then
    rm -rf "$1"
  fi
  [ ! -f "$1/build" ] || return 0
  mkdir -p "$1/bin" "$1/finished"
  # The compiler's driver looks for Swift's libraries beside the compiler.
  resources=$(swiftc -print-target-info | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')
  ln -s "${resources%/*}" "$1/lib"
  cat >"$1/bin/swift-frontend" <<'END'
#!/bin/sh
module='' previous=''
for argument in "$@"; do
  [ "$previous" != -module-name ] || module=$argument
  previous=$argument
done
if [ "$1 $2" != '-frontend -c' ] || [ -z "$module" ]; then exec swiftc "$@"; fi
note=${0%/bin/*}/finished/$module
[ -f "$note" ] || { swiftc "$@" && touch "$note"; }
END
  chmod +x "$1/bin/swift-frontend"
  echo "$2" >"$1/build"
}

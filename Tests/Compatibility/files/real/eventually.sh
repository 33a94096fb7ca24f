#!/bin/sh
# eventually.sh TEXT COMMAND...: waits until the command prints that text, since real programs take real time.
wanted=$1
shift
deadline=$(($(date +%s) + 240))
until [ "$("$@")" = "$wanted" ]; do
  [ "$(date +%s)" -lt "$deadline" ] || exit 1
  sleep 1
done

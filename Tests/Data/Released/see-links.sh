#!/bin/sh
# Prints what must be in a `links` sample after `up`, for the lab that SWARMLAB_LAB names.
unset DOCKER_HOST
swarmlab() { "$SWARMLAB" "$@" </dev/null; }

swarmlab clock advance 1m >/dev/null
swarmlab chaos ls | awk -F '  +' 'NR > 1 { print $1, $2 }'
task=$(swarmlab exec manager1 docker ps -qf name=web)
for service in api db; do
  swarmlab exec manager1 docker exec "$task" curl -s -o /dev/null -m 1 "$service"
  echo "web asks $service: status $?"
done

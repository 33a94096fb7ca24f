#!/bin/sh
# Prints what must be in a `homes` sample after `up`, for the lab that SWARMLAB_LAB names.
unset DOCKER_HOST
swarmlab() { "$SWARMLAB" "$@" </dev/null; }

swarmlab clock advance 1m >/dev/null
for user in root prod staging; do
  for name in stack.yml app/page gone shared; do
    echo "$user has $name: $(swarmlab shell --only-nodes -c "ssh $user@manager1 cat $name" 2>/dev/null)"
  done
done
swarmlab lab goto end >/dev/null
echo "the lesson has run: $(swarmlab exec manager1 cat /srv/ran)"
swarmlab lab check

#!/bin/sh
# Prints what must be in a `program` sample after `up`, for the lab that SWARMLAB_LAB names.
# It changes the lab, so run it once for each unpacking.
export LC_ALL=C
unset DOCKER_HOST
swarmlab() { "$SWARMLAB" "$@" </dev/null; }
on() { swarmlab exec "$1" sh -ec "$2"; }
succeeds() { if on "$@" >/dev/null 2>&1; then echo yes; else echo no; fi; }

swarmlab clock advance 3m >/dev/null

echo "# a program that was read from its source, and its counter in redis"
on manager1 'curl -s -w "%{http_code}\n" 127.0.0.1:18782/ 127.0.0.1:18782/rooms/7'

echo "# an image that was not pushed"
for node in manager1 worker1; do
  echo "$node runs it: $(succeeds "$node" 'docker run --rm sample/local:1 true')"
done

echo "# worker2 has a wrong data path address, and worker3 a wrong advertised one"
probe='docker run --rm --network back alpine'
for node in worker1 worker2 worker3; do
  echo "$node resolves: $(succeeds manager1 "$probe nslookup tasks.on-$node")"
  echo "$node answers: $(succeeds manager1 "$probe wget -qO- -T 3 on-$node")"
done

echo "# saved iptables rules"
on worker1 'iptables -S INPUT' 2>&1 | grep '^-'

echo "# a home that was a link to /root"
on manager1 'cat /home/deploy/note /root/note'

echo "# a full Raft log"
swarmlab chaos ls | grep -o 'fill-raft manager3'
on manager1 'docker node inspect -f "{{.ManagerStatus.Reachability}}" manager3'

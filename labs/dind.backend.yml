# The nodes of docker-compose.lab.yml, on a real Docker. docs/reference/real-swarm.md explains the format.
#
#   docker compose -f docker-compose.lab.yml up -d
#   swarmlab lab run --backend labs/dind.backend.yml my.lab.md
nodes:
  manager:
    command: docker exec -i manager docker system dial-stdio
  worker01:
    command: docker exec -i worker01 docker system dial-stdio
  worker02:
    command: docker exec -i worker02 docker system dial-stdio
  worker03:
    command: docker exec -i worker03 docker system dial-stdio

faults:
  kill:
    inject: docker kill {node}
    undo: docker start {node}
  freeze:
    inject: docker pause {node}
    undo: docker unpause {node}
  cut:
    inject: docker exec {node} sh -c 'iptables -t raw -I PREROUTING -i eth0 -j DROP && iptables -t mangle -I POSTROUTING -o eth0 -j DROP'
    undo: docker exec {node} sh -c 'iptables -t raw -D PREROUTING -i eth0 -j DROP && iptables -t mangle -D POSTROUTING -o eth0 -j DROP'
  block:
    inject: docker exec {node} ip route add blackhole {other-address}
    undo: docker exec {node} ip route del blackhole {other-address}

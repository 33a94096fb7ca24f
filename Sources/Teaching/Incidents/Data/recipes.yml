# The built-in recipes of `swarmlab lab incident`. docs/reference/incidents.md describes the keys.
# The Korean was written by a language model.

# Nodes

- name: forgotten-drain
  cause: node-unavailable
  level: 1
  break: |
    [root@<manager> ~]# docker node update --availability drain <worker>
  repair: |
    [root@<manager> ~]# docker node update --availability active <worker>
  look: |
    [root@<manager> ~]# docker node ls
  hint:
    en: A node can be `Ready`, and still take no tasks.
    ko: 노드가 `Ready`여도 태스크를 받지 않을 수 있습니다.
  story:
    en: <worker> was drained for maintenance, and never made active again.
    ko: 점검을 위해 <worker> 노드를 drain한 뒤 다시 active로 바꾸지 않았습니다.

- name: engine-stopped
  cause: engine-stopped
  level: 1
  break: |
    [root@<worker> ~]# systemctl stop docker
  repair: |
    [root@<worker> ~]# systemctl start docker
  look: |
    [root@<manager> ~]# docker node ls
    [root@<worker> ~]# systemctl status docker
  hint:
    en: A node is `Down` when its engine is silent. The machine may still be running.
    ko: 엔진이 응답하지 않으면 노드는 `Down`이 됩니다. 머신은 켜져 있을 수도 있습니다.
  story:
    en: Docker was stopped on <worker>, and nobody started it again.
    ko: <worker>에서 Docker를 중지한 뒤 아무도 다시 시작하지 않았습니다.

- name: machine-off
  cause: node-off
  level: 1
  break: |
    $ swarmlab chaos stop <worker>
  repair: |
    $ swarmlab chaos restart <worker>
  look: |
    [root@<manager> ~]# docker node ls
    [root@<manager> ~]# ping -c 1 <worker>
  hint:
    en: Does every machine answer a ping? `swarmlab chaos restart NODE` is the power button.
    ko: 모든 머신이 ping에 응답하나요? `swarmlab chaos restart NODE`가 전원 버튼입니다.
  story:
    en: <worker> was shut down instead of rebooted.
    ko: <worker> 머신을 재부팅하려다 종료했습니다.

- name: comma-in-daemon-json
  cause: engine-stopped
  level: 2
  values: {size: [10m, 20m, 50m]}
  break: |
    [root@<worker> ~]# mkdir -p /etc/docker && printf '{\n  "log-opts": {"max-size": "<size>"},\n}\n' > /etc/docker/daemon.json
    [root@<worker> ~]# systemctl restart docker || true
  repair: |
    [root@<worker> ~]# echo '{"log-opts": {"max-size": "<size>"}}' > /etc/docker/daemon.json && systemctl start docker
  look: |
    [root@<manager> ~]# docker node ls
    [root@<worker> ~]# journalctl -u docker -n 20
  hint:
    en: An engine that does not start says why in its journal. Keep the setting that your colleague meant to make.
    ko: 시작되지 않는 엔진은 저널에 이유를 남깁니다. 동료가 적용하려던 설정은 유지하세요.
  story:
    en: A colleague limited the size of the logs on <worker>. A stray comma in `daemon.json` kept the engine from starting.
    ko: 동료가 <worker>의 로그 크기를 제한했습니다. `daemon.json`의 불필요한 쉼표 때문에 엔진이 시작되지 않았습니다.

- name: live-restore
  cause: engine-stopped
  level: 2
  break: |
    [root@<worker> ~]# mkdir -p /etc/docker && echo '{"live-restore": true}' > /etc/docker/daemon.json
    [root@<worker> ~]# systemctl restart docker || true
  repair: |
    [root@<worker> ~]# echo '{}' > /etc/docker/daemon.json && systemctl start docker
  look: |
    [root@<manager> ~]# docker node ls
    [root@<worker> ~]# journalctl -u docker -n 20
  hint:
    en: An engine that does not start says why in its journal. Not every option goes with swarm mode.
    ko: 시작되지 않는 엔진은 저널에 이유를 남깁니다. 스웜 모드와 함께 쓸 수 없는 옵션도 있습니다.
  story:
    en: A hardening guide recommended `live-restore` for <worker>. An engine in a swarm does not start with it.
    ko: 보안 가이드에 따라 <worker>에 `live-restore`를 설정했습니다. 스웜에 속한 엔진은 이 옵션으로 시작되지 않습니다.

- name: left-the-swarm
  cause: not-in-swarm
  level: 2
  break: |
    [root@<worker> ~]# docker swarm leave
  repair: |
    [root@<manager> ~]# docker node rm --force <worker>
    $ docker -H ssh://root@<worker> swarm join --token $(docker -H ssh://root@<manager> swarm join-token -q worker) <manager-address>:2377
  look: |
    [root@<manager> ~]# docker node ls
    [root@<worker> ~]# docker info --format '{{.Swarm.LocalNodeState}}'
  hint:
    en: The managers think that a node is `Down`. What does the node think of itself?
    ko: 매니저는 노드가 `Down`이라고 봅니다. 그 노드는 자신을 어떻게 보고 있나요?
  story:
    en: Somebody ran `docker swarm leave` in the wrong terminal, on <worker>.
    ko: 누군가 터미널을 착각해 <worker>에서 `docker swarm leave`를 실행했습니다.

- name: interface-down
  cause: nodes-cut-off
  level: 2
  break: |
    [root@<worker> ~]# ip link set eth0 down
  repair: |
    [root@<worker> ~]# ip link set eth0 up
  look: |
    [root@<manager> ~]# ping -c 1 <worker>
    [root@<worker> ~]# ip addr
  hint:
    en: A node's terminal is its console, and works without a network. Can the node reach anything?
    ko: 노드의 터미널은 콘솔이므로 네트워크 없이도 동작합니다. 그 노드에서 다른 곳에 접속할 수 있나요?
  story:
    en: A network script took `eth0` of <worker> down, and failed before it brought it up again.
    ko: 네트워크 스크립트가 <worker>의 `eth0`을 내린 뒤, 다시 올리기 전에 실패했습니다.

- name: locked-manager
  cause: node-locked
  level: 2
  claims: [quorum]
  break: |
    [root@<manager> ~]# docker swarm update --autolock=true && docker swarm unlock-key -q > unlock.key
    $ swarmlab clock advance 5s
    [root@<follower> ~]# systemctl restart docker
  repair: |
    $ docker -H ssh://root@<manager> swarm unlock-key -q | docker -H ssh://root@<follower> swarm unlock
  look: |
    [root@<manager> ~]# docker node ls
    [root@<follower> ~]# docker node ls
  keep:
    goal: |
      [root@<manager> ~]# docker swarm unlock-key -q 2>&1 | grep -i 'no unlock key' | wc -l
      0
    else:
      en: Autolock was on, and must stay on.
      ko: autolock은 켜져 있어야 합니다.
  hint:
    en: Run any swarm command on the manager that is missing. The other managers have what it asks for.
    ko: 빠진 매니저에서 아무 스웜 명령이나 실행해 보세요. 필요한 것은 다른 매니저가 가지고 있습니다.
  story:
    en: The swarm has autolock. <follower> restarted, and waited for its key.
    ko: 스웜에 autolock이 켜져 있습니다. <follower> 매니저가 재시작된 뒤 키를 기다리고 있었습니다.

- name: managers-patched-together
  cause: lost-quorum
  level: 3
  claims: [quorum, <services>, mesh]
  break: |
    [root@<follower> ~]# systemctl stop docker
    [root@<second-follower> ~]# systemctl stop docker
  repair: |
    [root@<follower> ~]# systemctl start docker
    [root@<second-follower> ~]# systemctl start docker
  look: |
    [root@<manager> ~]# docker node ls
    [root@<follower> ~]# systemctl status docker
  hint:
    en: No data is lost, so you do not need `--force-new-cluster`. Visit each manager.
    ko: 데이터는 그대로이므로 `--force-new-cluster`는 필요 없습니다. 각 매니저를 살펴보세요.
  story:
    en: A patch job stopped Docker on <follower> and <second-follower> at the same time, and the swarm lost its quorum.
    ko: 패치 작업이 <follower>, <second-follower>의 Docker를 동시에 중지해 스웜이 쿼럼을 잃었습니다.

- name: disk-full
  cause: disk-full
  level: 2
  break: |
    [root@<worker> ~]# docker pull -q golang:1.23
    $ swarmlab chaos fill-disk <worker>
    [root@<worker> ~]# docker ps -q | xargs -r docker kill
  repair: |
    [root@<worker> ~]# docker image prune --all --force
  look: |
    [root@<manager> ~]# docker node ps --no-trunc <worker>
    [root@<worker> ~]# df -h
    [root@<worker> ~]# docker system df
  hint:
    en: Tasks fail on one node only. Their error names what it has run out of.
    ko: 한 노드에서만 태스크가 실패합니다. 무엇이 바닥났는지 오류에 나와 있습니다.
  story:
    en: Unused images filled the disk of <worker>, so it could create no container.
    ko: 쓰지 않는 이미지가 <worker>의 디스크를 가득 채워 컨테이너를 만들 수 없었습니다.

# Firewalls

- name: cluster-port-closed
  cause: port-closed
  level: 2
  claims: [quorum]
  break: |
    [root@<follower> ~]# ufw delete allow 2377/tcp && systemctl restart docker
  repair: |
    [root@<follower> ~]# ufw allow 2377/tcp
  look: |
    [root@<manager> ~]# docker node ls
    [root@<manager> ~]# nc -zv -w 1 <follower> 2377
    [root@<follower> ~]# ufw status
  hint:
    en: A manager runs, but the others cannot reach it. On which port do managers talk?
    ko: 매니저가 실행 중인데 다른 매니저가 접속하지 못합니다. 매니저끼리는 어느 포트로 통신하나요?
  story:
    en: An audit removed the rule for 2377/tcp from the firewall of <follower>.
    ko: 보안 감사 중에 <follower>의 방화벽에서 2377/tcp 규칙을 지웠습니다.

- name: vxlan-as-tcp
  cause: port-closed
  level: 3
  claims: [mesh]
  break: |
    [root@<worker> ~]# ufw delete allow 4789/udp && ufw allow 4789/tcp
  repair: |
    [root@<worker> ~]# ufw allow 4789/udp
  look: |
    [root@<manager> ~]# monitor
    [root@<worker> ~]# ufw status
  hint:
    en: Requests between containers time out, and one node is always involved. What carries overlay traffic?
    ko: 컨테이너 사이의 요청이 시간 초과되고, 늘 같은 노드가 관련됩니다. 오버레이 트래픽은 무엇으로 전달되나요?
  story:
    en: The firewall of <worker> allowed 4789/tcp. Overlay networks use 4789/udp.
    ko: <worker>의 방화벽이 4789/tcp를 허용했습니다. 오버레이 네트워크는 4789/udp를 사용합니다.

- name: gossip-port-closed
  cause: port-closed
  level: 3
  claims: [mesh]
  break: |
    [root@<manager> ~]# ufw delete allow 7946/tcp
    [root@<follower> ~]# ufw delete allow 7946/tcp
    [root@<second-follower> ~]# ufw delete allow 7946/tcp
    [root@<worker> ~]# systemctl restart docker
  repair: |
    [root@<manager> ~]# ufw allow 7946/tcp
    [root@<follower> ~]# ufw allow 7946/tcp
    [root@<second-follower> ~]# ufw allow 7946/tcp
  look: |
    [root@<worker> ~]# journalctl -u docker -n 20
    [root@<worker> ~]# nc -zv -w 1 <manager> 7946
    [root@<manager> ~]# ufw status
  hint:
    en: One node does not know where the tasks of the others are. Whom does it ask when its engine starts?
    ko: 한 노드가 다른 노드의 태스크 위치를 모릅니다. 엔진이 시작될 때 누구에게 물어보나요?
  story:
    en: The managers' firewalls closed 7946/tcp. After a restart, <worker> could not join the gossip that says where tasks run.
    ko: 매니저의 방화벽이 7946/tcp를 막았습니다. 재시작한 <worker> 노드는 태스크 위치를 알리는 가십에 참여하지 못했습니다.

# Placement

- name: reservation-in-gigabytes
  cause: insufficient-resources
  level: 1
  values: {amount: [64, 128, 256]}
  break: |
    [root@<manager> ~]# docker service update -d --reserve-memory <amount>G <service>
  repair: |
    [root@<manager> ~]# docker service update -d --reserve-memory <amount>M <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: A task is `Pending`. Compare what it asks for with what a node has.
    ko: 태스크가 `Pending`입니다. 요구하는 자원과 노드가 가진 자원을 비교하세요.
  story:
    en: "`<service>` reserved <amount>G of memory instead of <amount>M, and no node has that much."
    ko: "`<service>` 서비스가 메모리를 <amount>M이 아닌 <amount>G로 예약했는데, 그만큼 가진 노드가 없습니다."

- name: constraint-without-node
  cause: unsatisfied-constraints
  level: 1
  values: {rule: [node.labels.env==staging, node.hostname==docker-07, node.labels.zone==eu-west-1c]}
  break: |
    [root@<manager> ~]# docker service update -d --constraint-add <rule> <service>
  repair: |
    [root@<manager> ~]# docker service update -d --constraint-rm <rule> <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: A task is `Pending`. Which node meets all of its constraints?
    ko: 태스크가 `Pending`입니다. 모든 제약 조건을 만족하는 노드가 있나요?
  story:
    en: "`<service>` got the constraint `<rule>`, which was copied from another swarm and fits no node here."
    ko: 다른 스웜에서 복사한 제약 조건 `<rule>`이 `<service>`에 추가되었는데, 여기에는 맞는 노드가 없습니다.

- name: label-removed
  cause: unsatisfied-constraints
  level: 2
  roles: [database]
  values: {label: [disk=ssd, storage-type=ssd]}
  break: |
    [root@<manager> ~]# docker node update --label-rm storage --label-add <label> <home>
  repair: |
    [root@<manager> ~]# docker node update --label-add storage=ssd <home>
    $ swarmlab clock advance 30s
    [root@<manager> ~]# docker service update -d --force <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
    [root@<manager> ~]# docker node inspect --format '{{.Spec.Labels}}' <home>
  hint:
    en: A service has not changed, and yet no node fits it any more. It must run where its data is.
    ko: 서비스는 바뀌지 않았는데 맞는 노드가 없어졌습니다. 데이터가 있는 노드에서 실행되어야 합니다.
  story:
    en: The label `storage=ssd` of <home> was replaced by `<label>`, and `<service>` depends on the old one.
    ko: <home>의 레이블 `storage=ssd`가 `<label>`로 바뀌었는데, `<service>` 서비스는 예전 레이블이 필요합니다.

- name: pinned-for-debugging
  cause: max-replicas-per-node
  level: 2
  roles: [app]
  break: |
    [root@<manager> ~]# docker service update -d --constraint-add node.hostname==<worker> <service>
  repair: |
    [root@<manager> ~]# docker service update -d --constraint-rm node.hostname==<worker> <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: Two placement rules are harmless alone, and contradict each other.
    ko: 따로는 문제없는 배치 규칙 두 개가 서로 충돌합니다.
  story:
    en: "`<service>` was pinned to <worker> for debugging, and may have only one replica on each node."
    ko: 디버깅을 위해 `<service>` 서비스를 <worker>에 고정했는데, 노드마다 레플리카를 하나만 둘 수 있습니다.

- name: host-mode-port
  cause: host-port-in-use
  level: 2
  roles: [proxy]
  values: {debug-port: [8443, 9080]}
  break: |
    [root@<manager> ~]# docker service update -d --force --constraint-add node.hostname==<manager> --publish-add mode=host,published=<debug-port>,target=<target> <service>
  repair: |
    [root@<manager> ~]# docker service update -d --constraint-rm node.hostname==<manager> --publish-rm mode=host,published=<debug-port>,target=<target> <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: A port that is published in host mode exists once on each node.
    ko: host 모드로 게시한 포트는 노드마다 하나뿐입니다.
  story:
    en: To see clients' addresses, `<service>` was pinned to <manager> with port <debug-port> in host mode. Only one task can have that port.
    ko: 클라이언트 주소를 보려고 `<service>` 서비스를 <manager>에 고정하고 <debug-port>번 포트를 host 모드로 게시했습니다. 그 포트는 태스크 하나만 쓸 수 있습니다.

- name: log-plugin-missing
  cause: missing-plugin
  level: 1
  values: {driver: [loki, sumologic]}
  break: |
    [root@<manager> ~]# docker service update -d --log-driver <driver> <service>
  repair: |
    [root@<manager> ~]# docker service update -d --log-driver json-file <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker info --format '{{.Plugins.Log}}'
  hint:
    en: A task is `Pending`, because it needs something that no engine has installed.
    ko: 태스크가 `Pending`입니다. 어느 엔진에도 설치되지 않은 것을 필요로 합니다.
  story:
    en: "`<service>` was switched to the log driver `<driver>`, whose plugin no node has."
    ko: "`<service>`의 로그 드라이버를 `<driver>`로 바꿨는데, 그 플러그인이 있는 노드가 없습니다."

- name: subnet-too-small
  cause: no-address
  level: 3
  roles: [app]
  values: {octet: [20, 30, 40]}
  break: |
    [root@<manager> ~]# docker network create -d overlay --subnet 10.<octet>.0.0/29 metrics
    [root@<manager> ~]# docker service update -d --network-add metrics <service>
  repair: |
    [root@<manager> ~]# docker service update -d --network-rm metrics <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker network inspect metrics
    [root@<manager> ~]# journalctl -u docker -n 20
  hint:
    en: A task stays `New`, so it has not even reached the scheduler. What must it get before that?
    ko: 태스크가 `New`에 머물러 스케줄러까지 가지도 못했습니다. 그 전에 무엇을 받아야 하나요?
  story:
    en: "`<service>` joined the network `metrics`, whose /29 has too few addresses for its tasks, its virtual IP and one for each node."
    ko: "`<service>` 서비스가 `metrics` 네트워크에 연결되었는데, /29 서브넷에는 태스크, 가상 IP, 노드별 주소가 모두 들어가지 않습니다."

- name: scaled-to-zero
  cause: scaled-to-zero
  level: 1
  roles: [app, stand-in]
  break: |
    [root@<manager> ~]# docker service scale -d <service>=0
  repair: |
    [root@<manager> ~]# docker service scale -d <service>=<replicas>
  look: |
    [root@<manager> ~]# docker service ls
  hint:
    en: Swarm is content with `0/0`. Are you?
    ko: 스웜은 `0/0`을 정상으로 봅니다. 정말 정상인가요?
  story:
    en: "`<service>` was scaled to 0 for a migration, and never scaled up again."
    ko: 마이그레이션을 위해 `<service>`의 레플리카를 0으로 줄인 뒤 다시 늘리지 않았습니다.

# Tasks. A drill's stand-in may have any tag, file, user or port, so some of these leave it out by their roles.

- name: typo-in-tag
  cause: missing-image
  level: 1
  roles: [proxy, app, cache, database]
  values: {tag: [lastest, alpnie, stabel]}
  break: |
    [root@<manager> ~]# docker service update -d --image <repository>:<tag> <service>
  repair: |
    [root@<manager> ~]# docker service update -d --image <image> <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
  hint:
    en: Tasks are `Rejected`. Read the name of their image letter by letter.
    ko: 태스크가 `Rejected`됩니다. 이미지 이름을 한 글자씩 읽어 보세요.
  story:
    en: "`<service>` was updated to the tag `<tag>`, which does not exist."
    ko: "`<service>` 서비스를 존재하지 않는 태그 `<tag>`로 업데이트했습니다."

- name: bind-source-missing
  cause: missing-bind-source
  level: 1
  values: {folder: [/home/dana/uploads, /srv/exports, /opt/certs]}
  break: |
    [root@<manager> ~]# docker service update -d --mount-add type=bind,src=<folder>,dst=/mnt/shared <service>
  repair: |
    [root@<manager> ~]# docker service update -d --mount-rm /mnt/shared <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: Unlike `docker run -v`, a service creates no folder on its node.
    ko: "`docker run -v`와 달리 서비스는 노드에 폴더를 만들어 주지 않습니다."
  story:
    en: "`<service>` got a bind mount of `<folder>`, which exists only on a developer's machine."
    ko: "`<service>`에 `<folder>` 바인드 마운트를 추가했는데, 그 폴더는 개발자 PC에만 있습니다."

- name: file-server-gone
  cause: mount-failed
  level: 2
  values: {server: [192.168.99.20, 192.168.99.31]}
  break: |
    [root@<manager> ~]# docker service update -d --mount-add type=volume,src=archive,dst=/mnt/archive,volume-opt=type=nfs,volume-opt=o=addr=<server>,volume-opt=device=:/archive <service>
  repair: |
    [root@<manager> ~]# docker service update -d --mount-rm /mnt/archive <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: A task cannot start without all of its volumes. Where does each come from, and does the service need it?
    ko: 태스크는 모든 볼륨이 있어야 시작됩니다. 각 볼륨은 어디에서 오며, 서비스에 꼭 필요한가요?
  story:
    en: "`<service>` got an NFS volume from <server>, a file server that has been retired."
    ko: "`<service>`에 이미 폐기된 파일 서버 <server>의 NFS 볼륨을 추가했습니다."

- name: log-option-misspelled
  cause: logging-driver
  level: 2
  values: {option: [max_size, maxsize]}
  break: |
    [root@<manager> ~]# docker service update -d --log-driver json-file --log-opt <option>=10m <service>
  repair: |
    [root@<manager> ~]# docker service update -d --log-driver json-file --log-opt max-size=10m <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
  hint:
    en: The manager accepts any log option. Only the engine that creates the container checks it.
    ko: 매니저는 어떤 로그 옵션이든 받아들입니다. 컨테이너를 만드는 엔진만 이를 검사합니다.
  story:
    en: "`<service>` got the log option `<option>`, which is spelled `max-size`."
    ko: "`<service>`에 로그 옵션 `<option>`을 설정했는데, 올바른 이름은 `max-size`입니다."

- name: health-check-wrong-port
  cause: unhealthy
  level: 2
  roles: [proxy, app, cache, database]
  values: {wrong-port: [3001, 8081, 9001]}
  break: |
    [root@<manager> ~]# docker service update -d --health-cmd 'wget -qO- 127.0.0.1:<wrong-port>/health' <service>
  repair: |
    [root@<manager> ~]# docker service update -d --health-cmd '<health>' <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Healthcheck.Test}}' <service>
  hint:
    en: The program starts well, and is stopped half a minute later. Who decides that it is unwell?
    ko: 프로그램은 잘 시작되지만 30초쯤 뒤에 중지됩니다. 비정상이라고 판단하는 것은 무엇인가요?
  story:
    en: The health check of `<service>` asked port <wrong-port>, on which nothing listens.
    ko: "`<service>`의 헬스 체크가 아무것도 수신하지 않는 <wrong-port>번 포트를 확인했습니다."

- name: entrypoint-missing
  cause: start-error
  level: 1
  roles: [proxy, app, cache, database]
  values: {script: [/wait-for-it.sh, /app/start.sh]}
  break: |
    [root@<manager> ~]# docker service update -d --entrypoint <script> <service>
  repair: |
    [root@<manager> ~]# docker service update -d --entrypoint '' <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: The container has no log, because its program never began. The error is in the task.
    ko: 프로그램이 시작조차 못 해서 컨테이너 로그가 없습니다. 오류는 태스크에 있습니다.
  story:
    en: "`<service>` got the entrypoint `<script>`, which is not in its image."
    ko: "`<service>`의 엔트리포인트를 이미지에 없는 `<script>`로 지정했습니다."

- name: user-missing
  cause: start-error
  level: 2
  roles: [proxy, app, cache, database]
  values: {user: [appuser, deploy]}
  break: |
    [root@<manager> ~]# docker service update -d --user <user> <service>
  repair: |
    [root@<manager> ~]# docker service update -d --user root <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: The container has no log, because its program never began. As whom should it run?
    ko: 프로그램이 시작조차 못 해서 컨테이너 로그가 없습니다. 어느 사용자로 실행되나요?
  story:
    en: "`<service>` was told to run as `<user>`, a user that its image does not have."
    ko: "`<service>` 서비스를 이미지에 없는 사용자 `<user>`로 실행하도록 했습니다."

- name: command-ends
  cause: program-ends
  level: 2
  roles: [app]
  break: |
    [root@<manager> ~]# docker service update -d --args 'httpd -v' <service>
  repair: |
    [root@<manager> ~]# docker service update -d --args httpd-foreground <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service logs --tail 5 <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: Tasks are `Complete`, without an error. A service needs a program that stays in the foreground.
    ko: 태스크가 오류 없이 `Complete`됩니다. 서비스에는 포그라운드에 계속 남는 프로그램이 필요합니다.
  story:
    en: The command of `<service>` was replaced by one that prints a version and ends.
    ko: "`<service>`의 명령이 버전만 출력하고 끝나는 명령으로 바뀌었습니다."

- name: secret-rotated
  cause: non-zero-exit
  level: 2
  roles: [database]
  values: {version: [v2, 2024, new]}
  break: |
    [root@<manager> ~]# echo n3w | docker secret create db-password-<version> -
    [root@<manager> ~]# docker service update -d --secret-rm db-password --secret-add db-password-<version> <service>
  repair: |
    [root@<manager> ~]# docker service update -d --secret-rm db-password-<version> --secret-add source=db-password-<version>,target=db-password <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service logs --tail 5 <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: "A program exits with an error. Its log names a file: where should that come from?"
    ko: 프로그램이 오류로 종료됩니다. 로그에 나오는 파일은 어디에서 와야 하나요?
  story:
    en: The secret of `<service>` was rotated without `target=`, so its file got a new name.
    ko: "`<service>`의 시크릿을 `target=` 없이 교체해서 파일 이름이 바뀌었습니다."

- name: restart-condition-none
  cause: killed
  level: 3
  break: |
    [root@<manager> ~]# docker service update -d --restart-condition none <service>
    $ swarmlab clock advance 90s
    $ swarmlab chaos kill-task <service>
  repair: |
    [root@<manager> ~]# docker service update -d --restart-condition any --force <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: A task has died, which happens. Why has no other taken its place?
    ko: 태스크가 죽는 일은 흔합니다. 왜 새 태스크가 그 자리를 채우지 않았나요?
  story:
    en: "`<service>` had the restart condition `none`, so its killed tasks were not replaced."
    ko: "`<service>`의 재시작 조건이 `none`이어서 종료된 태스크가 교체되지 않았습니다."

- name: hang-without-health-check
  cause: hang-unnoticed
  level: 3
  roles: [app]
  claims: [<front>]
  break: |
    [root@<manager> ~]# docker service update -d --no-healthcheck <service>
    $ swarmlab clock advance 90s
    $ swarmlab chaos hang <service>
  repair: |
    [root@<manager> ~]# docker service update -d --health-cmd '<health>' <health-timing> <service>
  look: |
    [root@<manager> ~]# docker service logs --tail 5 <front>
    [root@<manager> ~]# docker service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Healthcheck.Test}}' <service>
  hint:
    en: "`Running` means that a process exists. What would notice that it no longer answers?"
    ko: "`Running`은 프로세스가 있다는 뜻일 뿐입니다. 응답하지 않는 것은 무엇이 알아채나요?"
  story:
    en: The health check of `<service>` had been switched off, so nothing noticed when its programs hung.
    ko: "`<service>`의 헬스 체크가 꺼져 있어서 프로그램이 멈춰도 아무것도 알아채지 못했습니다."

# Requests

- name: wrong-target-port
  cause: wrong-port
  level: 2
  roles: [proxy]
  claims: [mesh]
  values: {wrong-port: [3000, 5000, 8081]}
  break: |
    [root@<manager> ~]# docker service update -d --publish-rm <target> --publish-add <published>:<wrong-port> <service>
  repair: |
    [root@<manager> ~]# docker service update -d --publish-rm <wrong-port> --publish-add <published>:<target> <service>
  look: |
    [root@<manager> ~]# docker service ls
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: Every node refuses the connection, although the tasks are healthy. Where does the published port lead?
    ko: 태스크는 정상인데 모든 노드가 연결을 거부합니다. 게시된 포트는 어디로 연결되나요?
  story:
    en: Port <published> of `<service>` led to port <wrong-port> of its containers, which listen on <target>.
    ko: "`<service>`의 <published>번 포트가 컨테이너의 <wrong-port>번 포트로 연결되었는데, 컨테이너는 <target>번에서 수신합니다."

- name: similar-network
  cause: no-shared-network
  level: 2
  roles: [app]
  claims: [<front>]
  break: |
    [root@<manager> ~]# docker network create -d overlay <net>_default
    [root@<manager> ~]# docker service update -d --network-rm <net> --network-add <net>_default <service>
  repair: |
    [root@<manager> ~]# docker service update -d --network-add <net> <service>
  look: |
    [root@<manager> ~]# docker service logs --tail 5 <front>
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint:
    en: A service's name resolves only for containers that share a network with it.
    ko: 서비스 이름은 같은 네트워크에 있는 컨테이너에서만 조회됩니다.
  story:
    en: "`<service>` was moved to the network `<net>_default`, and `<front>` is on `<net>`."
    ko: "`<service>` 서비스를 `<net>_default` 네트워크로 옮겼는데, `<front>` 서비스는 `<net>`에 있습니다."

- name: semicolon-missing
  cause: non-zero-exit
  level: 1
  roles: [proxy]
  break: |
    [root@<manager> ~]# docker config inspect --format '{{printf "%s" .Spec.Data}}' site-1 | sed 's/backend;/backend/' | docker config create site-2 -
    [root@<manager> ~]# docker service update -d --config-rm site-1 --config-add source=site-2,target=/etc/nginx/conf.d/default.conf <service>
  repair: |
    [root@<manager> ~]# docker service update -d --config-rm site-2 --config-add source=site-1,target=/etc/nginx/conf.d/default.conf <service>
  look: |
    [root@<manager> ~]# docker service ps --no-trunc <service>
    [root@<manager> ~]# docker service logs --tail 5 <service>
    [root@<manager> ~]# docker config inspect --pretty site-2
  hint:
    en: A program exits with an error. The task knows only the exit code; the service's log has the reason.
    ko: 프로그램이 오류로 종료됩니다. 태스크에는 종료 코드만 있고, 이유는 서비스 로그에 있습니다.
  story:
    en: The new config of `<service>` lacked a semicolon, so nginx did not start.
    ko: "`<service>`의 새 설정에 세미콜론이 빠져 nginx가 시작되지 않았습니다."

- name: backend-misnamed
  cause: unknown-name
  level: 3
  roles: [proxy]
  values: {name: [shop_<api>, <api>-v2]}
  break: |
    [root@<manager> ~]# docker config inspect --format '{{printf "%s" .Spec.Data}}' site-1 | sed 's|//<api>:|//<name>:|' | docker config create site-2 -
    [root@<manager> ~]# docker service update -d --config-rm site-1 --config-add source=site-2,target=/etc/nginx/conf.d/default.conf <service>
  repair: |
    [root@<manager> ~]# docker service update -d --config-rm site-2 --config-add source=site-1,target=/etc/nginx/conf.d/default.conf <service>
  look: |
    [root@<manager> ~]# docker service logs --tail 5 <service>
    [root@<manager> ~]# docker config inspect --pretty site-2
  hint:
    en: The error page comes from the proxy, so requests get that far. Its log says what it tried next.
    ko: 오류 페이지는 프록시가 보낸 것이므로 요청은 거기까지 도착합니다. 그다음에 무엇을 시도했는지는 로그에 있습니다.
  story:
    en: The new config of `<service>` passed requests to `<name>`, and the service is called `<api>`.
    ko: "`<service>`의 새 설정이 요청을 `<name>`에 전달했는데, 서비스 이름은 `<api>`입니다."

- name: backend-port-wrong
  cause: requests-fail
  level: 3
  roles: [proxy]
  claims: [<api>]
  values: {wrong-port: [3000, 8000, 8080]}
  break: |
    [root@<manager> ~]# docker config inspect --format '{{printf "%s" .Spec.Data}}' site-1 | sed 's|<api>:80|<api>:<wrong-port>|' | docker config create site-2 -
    [root@<manager> ~]# docker service update -d --config-rm site-1 --config-add source=site-2,target=/etc/nginx/conf.d/default.conf <service>
  repair: |
    [root@<manager> ~]# docker service update -d --config-rm site-2 --config-add source=site-1,target=/etc/nginx/conf.d/default.conf <service>
  look: |
    [root@<manager> ~]# docker service logs --tail 5 <service>
    [root@<manager> ~]# docker config inspect --pretty site-2
  hint:
    en: The proxy finds its backend, and the connection is refused. On which port does the backend listen?
    ko: 프록시가 백엔드를 찾았지만 연결이 거부됩니다. 백엔드는 어느 포트에서 수신하나요?
  story:
    en: The new config of `<service>` used port <wrong-port> of `<api>`, which listens on 80.
    ko: "`<service>`의 새 설정이 `<api>`의 <wrong-port>번 포트를 사용했는데, 실제로는 80번에서 수신합니다."

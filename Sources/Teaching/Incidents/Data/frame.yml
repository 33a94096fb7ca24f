# What all incidents share: the built-in application, the lab file around the recipes, and its sentences.
# `<name>` is replaced by a value. IncidentApplication.swift and Incident.swift supply those that are not defined here.

application:
  values:
    front: [front, web, gateway, edge]
    api: [api, orders, catalog, booking]
    db: [db, postgres, ledger]
    cache: [cache, sessions, redis]
    net: [backend, shop-net, internal]
    port: [80, 8000, 8080, 8088]
    db-node: [worker1, worker2, worker3]
  services:
    - {service: <front>, role: proxy, image: "nginx:1.27-alpine", replicas: 2, network: <net>, published: <port>, target: 80,
       health: "wget -qO- 127.0.0.1/healthz"}
    - {service: <api>, role: app, image: "httpd:2.4-alpine", replicas: 3, network: <net>, health: "wget -qO- 127.0.0.1"}
    - {service: <cache>, role: cache, image: "redis:7-alpine", replicas: 1, network: <net>, health: "redis-cli ping"}
    - {service: <db>, role: database, image: "postgres:17", replicas: 1, network: <net>, home: <db-node>}
  setup: |
    [root@<manager> ~]# docker network create --driver overlay <net>
    [root@<manager> ~]# docker node update --label-add storage=ssd <db-node>
    [root@<manager> ~]# echo s3cret | docker secret create db-password -
    [root@<manager> ~]# cat > /tmp/site.conf <<'END'
    server {
      listen 80;
      resolver 127.0.0.11 valid=5s;
      location /healthz { return 200 "ok\n"; }
      location / {
        set $backend http://<api>:80;
        proxy_pass $backend;
      }
    }
    END
    [root@<manager> ~]# docker config create site-1 /tmp/site.conf && rm /tmp/site.conf
    [root@<manager> ~]# docker service create -d --name <db> --network <net> --constraint node.labels.storage==ssd --mount src=data,dst=/var/lib/postgresql/data --secret db-password --env POSTGRES_PASSWORD_FILE=/run/secrets/db-password postgres:17
    [root@<manager> ~]# docker service create -d --name <cache> --network <net> --constraint node.role==manager --health-cmd 'redis-cli ping' <health-timing> redis:7-alpine
    [root@<manager> ~]# docker service create -d --name <api> --network <net> --replicas 3 --replicas-max-per-node 1 --constraint node.role==worker --health-cmd 'wget -qO- 127.0.0.1' <health-timing> httpd:2.4-alpine
    [root@<manager> ~]# docker service create -d --name <front> --network <net> --replicas 2 --constraint node.role==manager --publish <port>:80 --config source=site-1,target=/etc/nginx/conf.d/default.conf --health-cmd 'wget -qO- 127.0.0.1/healthz' <health-timing> nginx:1.27-alpine
  trials: |
    try: <try-without-backend>
    [root@<manager> ~]# docker service scale -d <api>=0
    $ swarmlab clock advance 30s
    [root@<manager> ~]# curl -fs -m 2 127.0.0.1:<port> | wc -l
    0
    else: <else-not-from-backend>

values:
  health-timing: --health-interval 10s --health-timeout 3s
  firewall: for port in 22/tcp 2376/tcp 2377/tcp 7946/tcp 7946/udp 4789/udp; do ufw allow $port; done && ufw --force enable
  # Each probe prints what is wrong, or nothing.
  probe-site: >-
    for url in <urls>; do for try in 1 2 3; do curl -fs -m 2 -o /dev/null $url || { echo $url; break; }; done; done
  # `service ls` would also count the old tasks of a node that is down.
  probe-replicas: >-
    for wanted in <wanted>; do states=$(docker service ps -f desired-state=running --format '{{.CurrentState}}' ${wanted%=*} 2>/dev/null);
    [ $(echo "$states" | grep -c ^Running) -ge ${wanted#*=} ] && ! echo "$states" | grep -qv ^Running || echo ${wanted%=*}; done
  probe-nodes: >-
    list=$(docker node ls --format '{{.Hostname}} {{.Status}} {{.Availability}} {{.ManagerStatus}}.' 2>/dev/null);
    for node in <managers>; do echo "$list" | grep -qE "^$node Ready Active (Leader|Reachable)" || echo $node; done;
    for node in <workers>; do echo "$list" | grep -qE "^$node Ready Active " || echo $node; done

lab: |
  ---
  title: "<title>"
  nodes: <node-list>
  seed: <seed>
  causes: [<causes>]
  ---

  # <title>

  ```setup
  <firewalls>
  <application-setup>
  [root@<manager> ~]# cat > /usr/local/bin/monitor <<'END' && chmod +x /usr/local/bin/monitor
  #!/bin/sh
  report() { if [ -z "$2" ]; then echo "OK    $1"; else echo "ALERT $1:" $2; status=1; fi; }
  status=0
  report site "$(<probe-site>)"
  if docker node ls >/dev/null 2>&1; then
    report replicas "$(<probe-replicas>)"
    report nodes "$(<probe-nodes>)"
  else
    report swarm "the managers do not answer"
  fi
  exit $status
  END
  $ swarmlab clock advance 60s
  [root@<manager> ~]# monitor
  ```

  ```setup
  <breaks>
  $ swarmlab clock advance 60s
  [root@<manager> ~]# docker run -d --name customers --restart always alpine sh -c 'urls="<customer-urls>"; sent=0; lost=0; [ -f /counts ] && . /counts; while [ -n "$urls" ]; do for url in $urls; do wget -qT 2 -O /dev/null $url 2>/dev/null || lost=$((lost + 1)); sent=$((sent + 1)); echo "sent=$sent lost=$lost" > /counts; echo "requests: $sent sent, $lost lost"; sleep 5; done; done; sleep 1000d'
  ```

  <application-text> <shared-text>

  ## <symptom-heading>

  <symptom-text>

  ```console
  [root@<manager> ~]# monitor   # always
  ...
  ALERT <symptom>: ...
  ...
  [exit 1]
  ```

  ## <repair-heading>

  <task-text>

  <service-table>

  ```check repaired
  [root@<manager> ~]# <probe-nodes>
  else: <else-nodes>
  [root@<manager> ~]# <probe-replicas>
  else: <else-replicas>
  [root@<manager> ~]# <probe-site>
  else: <else-site>
  [root@<manager> ~]# for wanted in <images>; do docker service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Image}}' ${wanted%=*} 2>/dev/null | grep -qE "(^|/)${wanted#*=}([:@]|\$)" || echo ${wanted%=*}; done
  else: <else-images>
  [root@<manager> ~]# for wanted in <homes>; do docker service ps -f desired-state=running --format '{{.Node}}' ${wanted%=*} 2>/dev/null | grep -qx ${wanted#*=} || echo ${wanted%=*}; done
  else: <else-homes>
  <kept-goals>
  try: <try-strangers>
  $ for node in <probed-nodes>; do for port in 5432 9100; do nc -zv -w 1 $node $port 2>&1 | grep -q refused && echo $node:$port; done; done; true
  else: <else-firewall>
  try: <try-killed>
  $ for service in <services>; do swarmlab chaos kill-task $service; done
  $ swarmlab clock advance 2m
  [root@<manager> ~]# <probe-replicas>
  else: <else-replicas-after>
  [root@<manager> ~]# <probe-site>
  else: <else-site-after>
  try: <try-hung>
  [root@<manager> ~]# hung=$(docker service ps -q -f desired-state=running <checked-services>)
  $ for service in <checked-services>; do swarmlab chaos hang $service; done
  $ swarmlab clock advance 4m
  [root@<manager> ~]# docker service ps -f desired-state=running --format '{{.ID}} {{.Name}}' <checked-services> | while read id name; do echo $hung | grep -q $id && echo $name; done; true
  else: <else-health>
  <application-trials>
  ```

  <hints>

  ```solution repaired
  <repairs>
  ```

  <partial-repairs>

  ```wrong repaired
  <repairs>
  [root@<manager> ~]# docker service rm <some-service>
  ```

  ```wrong repaired
  <repairs>
  [root@<manager> ~]# docker service update -d --no-healthcheck <some-service>
  $ swarmlab clock advance 3m
  ```

  ```wrong repaired
  <repairs>
  [root@<some-node> ~]# ufw disable
  ```

  <details open>
  <summary><debrief-heading></summary>

  <stories>

  </details>

texts:
  title: {en: "Incident, level <level>", ko: "장애, 난이도 <level>"}
  built-in-text:
    en: You are on call for a shop. The proxy `<front>` takes requests on port <port> of every node, and passes them to `<api>`.
    ko: 쇼핑몰의 당직 근무 중입니다. 프록시 `<front>`는 모든 노드의 <port>번 포트에서 요청을 받아 `<api>`에 전달합니다.
  drill-text:
    en: This is a drill on a copy of your swarm. Each program is a stand-in that answers on its ports, and needs no other service.
    ko: 여러분의 스웜을 본뜬 훈련입니다. 각 프로그램은 자기 포트에서 응답하는 대역이며, 다른 서비스를 필요로 하지 않습니다.
  shared-text:
    en: On <manager>, `monitor` shows the alerts, and the container `customers` sends a request every five seconds.
    ko: <manager>에서 `monitor`를 실행하면 경보를 볼 수 있고, `customers` 컨테이너는 5초마다 요청을 보냅니다.
  symptom-heading: {en: The symptom, ko: 증상}
  symptom-site: {en: Customers report that requests fail., ko: 요청이 실패한다는 고객 신고가 들어왔습니다.}
  symptom-swarm: {en: "No customer has noticed, but nobody can deploy.", ko: "고객은 아직 모르지만, 아무도 배포할 수 없습니다."}
  symptom-replicas: {en: "No customer has noticed yet, but a service lacks replicas.", ko: "고객은 아직 모르지만, 서비스의 레플리카가 부족합니다."}
  symptom-nodes: {en: "No customer has noticed yet, but a node is out of service.", ko: "고객은 아직 모르지만, 노드가 제 역할을 하지 못합니다."}
  hint-site:
    en: Follow one request. Does it fail on every node, or on some? Is it refused, does it time out, or does it get an error page?
    ko: 요청 하나를 따라가 보세요. 모든 노드에서 실패하나요, 일부에서만 실패하나요? 거부되나요, 시간이 초과되나요, 오류 페이지가 오나요?
  hint-swarm:
    en: A leader needs a majority of the managers. Run `docker node ls` on each of them, and compare the errors.
    ko: 리더를 뽑으려면 매니저의 과반수가 필요합니다. 각 매니저에서 `docker node ls`를 실행하고 오류를 비교하세요.
  hint-replicas:
    en: Ask the tasks first, with `docker service ps --no-trunc`. Do they wait for a node, or do they start and fail?
    ko: 먼저 `docker service ps --no-trunc`로 태스크를 살펴보세요. 노드를 기다리고 있나요, 시작했다가 실패하나요?
  hint-nodes:
    en: In `docker node ls`, read every column. Then go to the node itself.
    ko: "`docker node ls`의 모든 열을 읽으세요. 그런 다음 그 노드에 직접 접속하세요."
  hint-commands: {en: "Read what these commands print:", ko: "다음 명령의 출력을 읽어 보세요."}
  repair-heading: {en: Repair it, ko: 복구하기}
  task-text:
    en: >-
      Bring the swarm back to the state below, with every node `Ready` and `Active`. The repair must last when tasks are replaced.
      Keep the health checks, and every node's firewall. There may be more than one cause.
    ko: >-
      모든 노드가 `Ready`, `Active`가 되도록 하고, 스웜을 아래 상태로 되돌리세요. 태스크가 교체되어도 복구가 유지되어야 합니다.
      헬스 체크와 각 노드의 방화벽은 그대로 두세요. 원인은 여러 개일 수 있습니다.
  table-heading:
    en: "| Service | Replicas | Image | Health | Data on |"
    ko: "| 서비스 | 레플리카 | 이미지 | 헬스 체크 | 데이터 위치 |"
  else-nodes: {en: "These nodes are not ready, active and in their old role: {output}.", ko: "다음 노드가 Ready, Active 상태가 아니거나 역할이 바뀌었습니다: {output}."}
  else-replicas: {en: "These services lack replicas: {output}.", ko: "다음 서비스의 레플리카가 부족합니다: {output}."}
  else-site: {en: "Requests to these addresses fail: {output}.", ko: "다음 주소로 보낸 요청이 실패합니다: {output}."}
  else-images: {en: "These services do not run their own image: {output}.", ko: "다음 서비스가 원래 이미지로 실행되지 않습니다: {output}."}
  else-homes: {en: "These services do not run where their data is: {output}.", ko: "다음 서비스가 데이터가 있는 노드에서 실행되지 않습니다: {output}."}
  try-strangers: {en: "When a stranger tried unused ports,", ko: "외부에서 쓰지 않는 포트에 접속해 보니,"}
  else-firewall: {en: "no firewall stopped these: {output}.", ko: "방화벽이 다음 접속을 막지 않았습니다: {output}."}
  try-killed: {en: "Two minutes after every task was killed,", ko: "모든 태스크를 강제 종료하고 2분 뒤,"}
  else-replicas-after: {en: "these services lacked replicas: {output}.", ko: "다음 서비스의 레플리카가 부족했습니다: {output}."}
  else-site-after: {en: "requests to these addresses failed: {output}.", ko: "다음 주소로 보낸 요청이 실패했습니다: {output}."}
  try-hung: {en: "Four minutes after their programs hung,", ko: "프로그램이 멈추고 4분 뒤,"}
  else-health: {en: "no health check had replaced these tasks: {output}.", ko: "헬스 체크가 다음 태스크를 교체하지 않았습니다: {output}."}
  try-without-backend: {en: "With <api> scaled to 0,", ko: "<api>의 레플리카를 0으로 줄여도"}
  else-not-from-backend: {en: "the site still answered, so its answers do not come from <api>.", ko: "사이트가 응답했습니다. 응답이 <api>에서 오지 않습니다."}
  debrief-heading: {en: What happened, ko: 무슨 일이 있었나}
  debrief-commands: {en: "These commands would have shown it:", ko: "다음 명령으로 확인할 수 있었습니다."}

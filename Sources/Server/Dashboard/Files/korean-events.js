// Korean for the sentences of the event feed (Sources/Cluster/Timeline). The first template that matches is used.
// {text} matches any text and keeps it, {phrase} translates it, and {list} translates each item of an English list.
// Any other placeholder matches one word.

export const koreanEventSentences = {
  // Faults
  '{node} is killed, and its containers with it.': '{node} 노드가 컨테이너와 함께 강제 종료됩니다.',
  '{node} loses power, without a word to anybody.': '{node} 노드의 전원이 예고 없이 꺼집니다.',
  '{node} shuts down in good order.': '{node} 노드가 정상 종료됩니다.',
  '{node} can no longer connect to {other}.': '{node}에서 {other}에 더 이상 연결할 수 없습니다.',
  'The firewall of {node} rejects port {port}.': '{node}의 방화벽이 {port} 포트를 거부합니다.',
  'The network link of {node} begins to drop packets of more than {size} bytes.':
    '{node}의 네트워크가 {size}바이트보다 큰 패킷을 버리기 시작합니다.',
  'The firewall of {node}, {tool}, is switched on.': '{node}의 방화벽({tool})이 켜집니다.',
  'The firewall of {node} is switched off.': '{node}의 방화벽이 꺼집니다.',
  'The disk of {node} is full.': '{node}의 디스크가 가득 찼습니다.',
  'The clock of {node} is {text} behind.': '{node}의 시계가 {text} 느립니다.',
  'The clock of {node} is {text} ahead.': '{node}의 시계가 {text} 빠릅니다.',
  '{task} on {node} hangs.': '{node}의 {task} 태스크가 응답하지 않습니다.',
  '{task} on {node} fails its health checks.': '{node}의 {task} 태스크가 헬스 체크에 실패합니다.',
  'Every registry {phrase}.': '모든 레지스트리가 {phrase}.',
  'The registry {name} {phrase}.': '{name} 레지스트리가 {phrase}.',
  '{node} dies and loses its disk.': '{node} 노드가 죽고 디스크를 잃습니다.',
  '{node} freezes: its connections stay, but it answers nothing.':
    '{node} 노드가 멈춥니다. 연결은 유지되지만 응답하지 않습니다.',
  '{node} is disconnected from the network. Its containers keep running.':
    '{node}의 네트워크 연결이 끊깁니다. 컨테이너는 계속 실행됩니다.',
  'Nothing passes between {list} any more.': '{list} 사이의 통신이 끊깁니다.',
  'The network splits: {list} on one side, {list2} on the other.':
    '네트워크가 분할됩니다. 한쪽은 {list}, 다른 쪽은 {list2}입니다.',
  'Port {port} of {node} is blocked.': '{node}의 {port} 포트가 차단됩니다.',
  'The network link of {node} gains {text} of latency in each direction.':
    '{node}의 네트워크가 양방향으로 {text}씩 지연됩니다.',
  'The network link of {node} begins to lose {share} of its packets.':
    '{node}의 네트워크가 패킷의 {share}를 잃기 시작합니다.',
  '{node} starts again.': '{node} 노드가 다시 시작됩니다.',
  '{node} is taken out of the lab.': '{node} 노드가 랩에서 제거됩니다.',
  '{node} is frozen no longer.': '{node} 노드가 다시 응답합니다.',
  '{node} is reconnected to the network.': '{node} 노드가 네트워크에 다시 연결됩니다.',
  'The partition is healed.': '네트워크 분할이 복구됩니다.',
  'The broken container of {task} has ended.': '{task}의 고장 난 컨테이너가 종료되었습니다.',
  'Healed: {text}.': '복구됨: {text}.',

  // Elections
  '{node} leads: it is the only manager.': '유일한 매니저인 {node} 노드가 리더가 됩니다.',
  '{node} wins the election of term {term}, and leads.': '{node} 노드가 임기 {term}의 선거에서 이겨 리더가 됩니다.',
  '{node} has no leader and asks for votes. It needs {count} of {total}.':
    '리더가 없어 {node} 노드가 투표를 요청합니다. {total}표 중 {count}표가 필요합니다.',
  '{node} steps down: a leader must hear from {count} of {total} managers, itself included.':
    '{node} 노드가 물러납니다. 리더는 자신을 포함해 매니저 {total}대 중 {count}대와 통신해야 합니다.',
  '{node} steps down: another manager has begun term {term}.':
    '{node} 노드가 물러납니다. 다른 매니저가 새 임기({term})를 시작했습니다.',
  '{node} follows {leader} in term {term}.': '{node} 노드가 임기 {term}에서 {leader} 노드를 따릅니다.',

  // Nodes
  'Docker stops on {node}.': '{node}에서 Docker가 중지됩니다.',
  '{node} leaves the swarm.': '{node} 노드가 스웜을 떠납니다.',
  '{node} is locked, and waits for docker swarm unlock.':
    '{node} 노드가 잠겨 있어 docker swarm unlock을 기다립니다.',
  '{node} is removed from the swarm.': '{node} 노드가 스웜에서 제거됩니다.',
  '{node} joins the swarm as a {phrase}.': '{node} 노드가 {phrase}로 스웜에 참여합니다.',
  '{node} becomes a {phrase}.': '{node} 노드가 {phrase}가 됩니다.',
  '{node} is set to {availability}: {phrase}.':
    '{node} 노드가 {availability} 상태가 됩니다. {phrase}.',
  '{node} has no labels any more.': '{node}의 레이블이 모두 제거됩니다.',
  '{node} is labelled {text}.': '{node}의 레이블: {text}.',
  'The leader marks {node} Down: no heartbeat has come in time.':
    '하트비트가 제때 오지 않아 리더가 {node} 노드를 Down으로 표시합니다.',
  '{node} reports to the leader, and is Ready again.': '{node} 노드가 리더에게 보고하고 다시 Ready가 됩니다.',
  '{node} reports to the leader, and is Ready.': '{node} 노드가 리더에게 보고하고 Ready가 됩니다.',
  'The new leader calls {node} Unknown until it reports.':
    '새 리더는 보고를 받을 때까지 {node} 노드를 Unknown으로 표시합니다.',
  '{node} has lost its session with the leader.': '{node} 노드와 리더의 세션이 끊겼습니다.',

  // Tasks
  'The orchestrator makes the task {task}: {phrase}.': '오케스트레이터가 {task} 태스크를 만듭니다. {phrase}.',
  'The orchestrator makes a new {task}, because {phrase}.':
    '{phrase} 오케스트레이터가 새 {task} 태스크를 만듭니다.',
  'The scheduler places {task} on {node}. Among the nodes that fit, it {phrase} those with the fewest tasks of the service.':
    '스케줄러가 {task} 태스크를 {node}에 배치합니다. 조건에 맞는 노드 중 이 서비스의 태스크가 가장 적은 곳을 {phrase}.',
  '{task} stays pending: {text}.': '{task} 태스크가 계속 대기합니다: {text}.',
  '{task} on {node} is to stop, because {phrase}.': '{phrase} {node}의 {task} 태스크가 중지될 예정입니다.',
  '{task} is to stop, because {phrase}.': '{phrase} {task} 태스크가 중지될 예정입니다.',
  '{node} fetches {image} and makes a container for {task}.':
    '{node} 노드가 {image} 이미지를 받아 {task}의 컨테이너를 만듭니다.',
  '{task} is ready. It waits for the old task to stop, and for any restart delay.':
    '{task} 태스크가 준비되었습니다. 이전 태스크의 중지와 재시작 지연을 기다립니다.',
  '{node} starts {task}, and waits for its health check if it has one.':
    '{node} 노드가 {task} 태스크를 시작하고, 헬스 체크가 있으면 기다립니다.',
  '{task} runs on {node}.': '{task} 태스크가 {node}에서 실행됩니다.',
  '{task} on {node} ends with exit code 0.': '{node}의 {task} 태스크가 종료 코드 0으로 끝납니다.',
  '{task} has stopped.': '{task} 태스크가 중지되었습니다.',
  '{task} is given up: {node} is not expected back.': '{node} 노드가 돌아오지 않아 {task} 태스크를 포기합니다.',
  '{task} fails on {node}: {text}. Its log ends with “{text2}”.':
    '{task} 태스크가 {node}에서 실패합니다: {text}. 마지막 로그: “{text2}”.',
  '{task} fails on {node}: {text}.': '{task} 태스크가 {node}에서 실패합니다: {text}.',
  '{task} is rejected on {node}: {text}.': '{task} 태스크가 {node}에서 거부됩니다: {text}.',

  // Services and requests
  'Service {name} is removed.': '{name} 서비스가 제거됩니다.',
  'Service {name} is created: {phrase} of {image}.': '{name} 서비스가 생성됩니다: {image}, {phrase}.',
  'Service {name} is scaled from {from} to {to}.': '{name} 서비스의 레플리카가 {from}개에서 {to}개로 바뀝니다.',
  'Service {name} is rolled back: {list}.': '{name} 서비스가 롤백됩니다: {list}.',
  'Service {name} is changed: {list}.': '{name} 서비스가 변경됩니다: {list}.',
  'The {phrase} of {name} begins: {list}.': '{name} 서비스의 {phrase} 시작: {list}.',
  'The {phrase} of {name} is paused, because a new task has failed.':
    '새 태스크가 실패하여 {name} 서비스의 {phrase} 작업이 일시 중지됩니다.',
  'The {phrase} of {name} is complete.': '{name} 서비스의 {phrase} 작업이 끝났습니다.',
  'Requests to {name} on {node} begin to fail: {phrase}.':
    '{node}의 {name}에 보낸 요청이 실패하기 시작합니다. {phrase}.',
  'Requests to {name} begin to fail: {phrase}.': '{name}에 보낸 요청이 실패하기 시작합니다. {phrase}.',
  'Requests to {name} are answered again.': '{name}에 보낸 요청이 다시 응답을 받습니다.',

  // Notes on the history
  'Replaying what happened before the dashboard was opened…': '대시보드를 열기 전의 기록을 불러오는 중…',
  'The history begins with the lab\'s last start.': '기록은 랩을 마지막으로 시작한 때부터입니다.',
  'The history is too long to keep whole, so its beginning is left out.': '기록이 너무 길어 앞부분을 생략했습니다.',
  'The journal is damaged, and the history ends there.': '저널이 손상되어 기록이 그 지점에서 끝납니다.',
  'The journal does not replay exactly, so details may differ from what happened.':
    '저널이 정확히 재생되지 않아 세부 내용이 실제와 다를 수 있습니다.',
  'Could not load earlier events: {text}.': '이전 이벤트를 불러오지 못했습니다: {text}.',
};

export const koreanEventPhrases = {
  'is down': '중단됩니다',
  'refuses pulls as too many': '요청이 너무 많다며 풀을 거부합니다',
  '{count} more': '그 외 {count}개',
  'manager': '매니저',
  'worker': '워커',
  'it takes new tasks, but none moves to it for that': '새 태스크를 받지만 기존 태스크가 옮겨 오지는 않습니다',
  'it keeps its tasks and takes no new ones': '기존 태스크는 유지하고 새 태스크는 받지 않습니다',
  'its tasks have to leave': '태스크는 다른 노드로 옮겨야 합니다',
  'the service wants one on each node': '노드마다 하나씩 필요합니다',
  'the service needs one more': '서비스에 하나가 더 필요합니다',
  'the last one has ended': '이전 태스크가 끝나서',
  'it is not needed': '필요하지 않아서',
  'its service is gone': '서비스가 없어져서',
  '{node} is drained': '{node} 노드가 드레인되어',
  '{node} is gone': '{node} 노드가 없어져서',
  '{node} is Down': '{node} 노드가 Down이어서',
  'the service has more tasks than it wants': '태스크가 필요한 수보다 많아서',
  'the service has changed': '서비스가 변경되어',
  'the service does not need it there': '그 노드에는 필요하지 않아서',
  'prefers': '우선합니다',
  'spreads over {list}, and then prefers': '우선하되, 먼저 {list} 기준으로 분산합니다',
  '1 task': '태스크 1개',
  '{count} tasks': '태스크 {count}개',
  'on each node a task': '노드마다 태스크 1개',
  'update': '업데이트',
  'rollback': '롤백',
  'all tasks at once': '모든 태스크를 한 번에',
  '{count} at a time': '한 번에 {count}개씩',
  'image {image}': '이미지 {image}',
  'its environment': '환경 변수',
  'its command': '명령',
  'its secrets': '시크릿',
  'its configs': '컨피그',
  'its mounts': '마운트',
  'its health check': '헬스 체크',
  'its constraints': '제약 조건',
  'its resources': '리소스',
  'its networks': '네트워크',
  'its ports': '포트',
  'a forced restart': '강제 재시작',
  'the settings of its tasks': '태스크 설정',
  'the server answers with an error': '서버가 오류로 응답합니다',
  'nothing listens on the port': '포트에서 수신하는 프로그램이 없습니다',
  'the connection breaks': '연결이 끊깁니다',
  'no answer comes': '응답이 없습니다',
};

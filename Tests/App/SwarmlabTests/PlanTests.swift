import Testing

@Suite struct PlanTests {
  @Test("a plan on a paused lab reads standard input, and changes neither the lab nor the user's files")
  func pausedLab() throws {
    try Command().script(
      """
      swarmlab up --managers 1 --workers 1
      eval "$(swarmlab env manager1)"
      echo 'services: {app: {image: nginx}}' > app.yml
      docker stack deploy --detach -c app.yml s
      docker service scale --detach s_app=2
      docker service create --detach --name broken busybox false
      swarmlab clock advance 20s
      swarmlab capture swarm.json
      swarmlab plan service scale s_app=3 --from swarm.json --seeds 1 --max-outage 1s
      swarmlab clock pause
      swarmlab trace > before
      swarmlab plan service scale s_app=2 --seeds 1 | grep '^Nothing changes'
      DOCKER_HOST=unix://$PWD/other.sock swarmlab plan service scale s_app=2 --seeds 1 --detailed-exitcode > elsewhere
      grep 'For that swarm: .* plan --context default --seeds 1 --detailed-exitcode service scale s_app=2$' elsewhere
      swarmlab plan chaos power-cut worker1 --seeds 1 | grep 'moves from worker1 to manager1'
      swarmlab plan --seeds 2 stack deploy -c - s < app.yml | grep 's_app: deploy.replicas (this reverts'
      swarmlab plan stack deploy -c app.yml s --html app.yml 2>&1 | grep 'would replace app.yml'
      grep '^services' app.yml
      swarmlab trace | cmp - before
      """)
  }

  @Test("a plan on a live manager reads its commands, leaves them to stand-ins, and shows no value")
  func liveManager() throws {
    try Command().script(
      """
      swarmlab up --managers 1 --workers 0
      eval "$(swarmlab env manager1)"
      swarmlab exec manager1 sh -c 'mkdir /srv/site && touch /srv/site/ready'
      docker service create --detach --name web -p 80:80 -e MODE=CANARY1 --label token=CANARY2 \
        --mount type=bind,src=/srv/site,dst=/site nginx:1.26 \
        sh -c 'until [ -f /site/ready ]; do sleep 1; done; [ "$MODE" = CANARY1 ] && exec nginx -g "daemon off;"'
      swarmlab clock advance 30s
      plan() { swarmlab plan --context default --seeds 1 --for 30s --max-outage 20s "$@"; }
      plan service update --image nginx:1.27 web --html a.html > a.txt
      plan service update --env-add MODE=CANARY3 web --json > b.json || true
      grep 'which its command uses' b.json
      test "$(cat a.html a.txt b.json | grep -c CANARY)" = 0
      grep 'web:80 loses requests for' a.txt
      """)
  }
}

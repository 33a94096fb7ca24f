# What does an update of a single replica cost, if the program takes ten seconds to start?
stacks: shop.stack.yml
startup: 10s
env: {API_REPLICAS: 1}
probes:
  - {port: 3000, path: /health}
scenarios:
  - name: update the API
    steps:
      - run: docker service update --detach --env-add VERSION=2 s_api
variants:
  stop-first: {env: {ORDER: stop-first}}
  start-first: {env: {ORDER: start-first}}

services:
  manager: {image: "docker:dind", privileged: true, hostname: manager, environment: {DOCKER_TLS_CERTDIR: ""}}
  worker: {image: "docker:dind", privileged: true, hostname: worker}
  client: {image: "docker:cli", command: [sh, -c, "docker -H manager:2375 swarm init; sleep 86400"], depends_on: [manager]}

# Traefik on the manager, and an application that it finds by labels.
services:
  edge:
    image: ${PROXY:-traefik:v3.6}
    command: [--providers.swarm, --providers.swarm.exposedbydefault=false, "--entrypoints.web.address=:80"]
    ports: ["80:80"]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    deploy: {placement: {constraints: [node.role==manager]}}
  app:
    image: traefik/whoami
    deploy:
      replicas: 2
      labels:
        - traefik.enable=true
        - traefik.http.routers.app.rule=Host(`app.example.com`)
        - traefik.http.services.app.loadbalancer.server.port=80

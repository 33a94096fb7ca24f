version: "3.7"
services:
  a:
    image: busybox
    networks: [shared]
    secrets: [db-password]
    configs:
      - source: app
        target: /etc/app
    deploy:
      mode: global
networks:
  shared:
    external: true
    name: front
secrets:
  db-password:
    external: true
configs:
  app:
    external: true
    name: app.conf

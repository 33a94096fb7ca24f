# Everything that a service of a stack may say.
version: "3.13"
x-common: &common
  stop_grace_period: 1m30s
services:
  app:
    <<: *common
    image: "lab/${IMAGE_NAME:-well}:latest"
    command: sh -c "echo hi; sleep 10"
    entrypoint: ["/bin/entry", "-x"]
    hostname: h
    container_name: ignored
    working_dir: /w
    user: "1000"
    tty: true
    stdin_open: true
    read_only: true
    init: true
    restart: on-failure:4
    stop_signal: SIGHUP
    privileged: true
    expose:
      - "99"
    depends_on:
      - other
    environment:
      B: two
      A: 1
      MODE:
      EMPTY: ""
      PRICE: "$$5"
    env_file: vars.env
    labels:
      - c=d
      - solo
    extra_hosts:
      - "db:10.0.0.9"
    dns: 9.9.9.9
    dns_search:
      - x.y
    cap_add: [NET_ADMIN]
    cap_drop:
      - ALL
    sysctls:
      net.core.somaxconn: 1024
    ulimits:
      nproc: 65535
      nofile:
        soft: 20000
        hard: 40000
    healthcheck:
      test: curl -f http://localhost
      interval: 1m30s
      timeout: 10s
      retries: 3
      start_period: 40s
    logging:
      driver: json-file
      options:
        max-size: "10m"
    networks:
      front:
        aliases: [alias1]
    ports:
      - "9000:90/udp"
      - target: 80
        published: 8080
        protocol: tcp
        mode: host
    volumes:
      - data:/data:ro
      - ./src:/src
      - type: tmpfs
        target: /scratch
        tmpfs:
          size: 1048576
      - /anon
    secrets:
      - source: pw
        target: secretfile
        uid: "103"
        mode: 0440
    configs:
      - conf
    deploy:
      mode: replicated
      replicas: 3
      endpoint_mode: dnsrr
      labels:
        tier: front
      update_config:
        parallelism: 2
        delay: 10s
        order: start-first
      rollback_config:
        parallelism: 0
        failure_action: continue
        max_failure_ratio: 0.3
        monitor: 7s
      resources:
        limits:
          cpus: "0.50"
          memory: 50M
          pids: 10
        reservations:
          cpus: "0.25"
          memory: 20M
      restart_policy:
        condition: on-failure
        delay: 5s
        max_attempts: 3
        window: 120s
      placement:
        max_replicas_per_node: 1
        constraints:
          - node.role == worker
        preferences:
          - spread: node.labels.zone
networks:
  front:
    driver: overlay
    attachable: true
    driver_opts:
      encrypted: ""
    ipam:
      config:
        - subnet: 10.9.0.0/24
    labels:
      - a=b
volumes:
  data:
    driver: local
    driver_opts:
      type: nfs
secrets:
  pw:
    file: vars.env
configs:
  conf:
    file: ./vars.env

# The weaknesses that `swarmlab experiment --baseline FILE` accepts. Say why under `reason`.
# `--write-baseline FILE` writes this file anew, and keeps the reasons.
baseline: 3
accepted:
  # s_db is pinned to worker3 by `node.labels.db == true`, and could not move.
  - weakness: pinned
    service: s_db
    outage: {node-loss: endless}
    affects: ["s_web:80"]
    reason: "There is one disk."

# The stack as it was.
entry-points:
  "s_web:80": s_web
found:
  - "s_db pinned"
running: [s_db, s_web]
ports:
  s_db:
    s_web: "5432"
  s_web:
    "port 80": "80"
files:
  "./key.txt": secret
  "./site.ini": "digest 87428"
stacks:
  s:
    version: "3.13"
    services:
      db:
        deploy:
          placement:
            constraints:
              - node.labels.db == true
        environment:
          POSTGRES_PASSWORD: '[hidden]'
        image: postgres:17
        volumes:
          - type: volume
            source: data
            target: /var/lib/postgresql/data
      web:
        configs:
          - source: site
        deploy:
          replicas: 2
        environment:
          DB_HOST: db
          DB_PORT: "5432"
          TOKEN: '[hidden]'
        image: shop/web:1
        ports:
          - mode: ingress
            target: 80
            published: 80
            protocol: tcp
        secrets:
          - source: key
    volumes:
      data: {}
    secrets:
      key:
        file: ./key.txt
    configs:
      site:
        file: ./site.ini
end: true

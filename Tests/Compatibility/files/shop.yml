# nginx in front of a company's own API, with a worker, a cache and a pinned database.
services:
  front:
    image: ${FRONT:-nginx:1.27}
    ports: ["18080:80"]
    configs: [{source: site, target: /etc/nginx/conf.d/default.conf}]
    deploy: {replicas: 2, update_config: {order: start-first}}
  api:
    image: registry.example.com/shop/api:${TAG:-1}
    environment: {DATABASE_URL: "postgres://postgres:example@db:5432/postgres", REDIS_HOST: cache, LOG_LEVEL: info}
    healthcheck: {test: "curl -f localhost:3000/health", interval: 5s}
    deploy: {replicas: 2}
  worker:
    image: registry.example.com/shop/worker:1
    environment: {REDIS_HOST: cache}
  cache:
    image: ${CACHE:-redis:7-alpine}
    deploy: {placement: {constraints: [node.role==manager]}}
  db:
    image: postgres:16
    environment: {POSTGRES_PASSWORD: example}
    volumes: ["data:/var/lib/postgresql/data"]
    deploy: {placement: {constraints: [node.hostname==worker1]}}
configs: {site: {file: site.conf}}
volumes: {data: {}}

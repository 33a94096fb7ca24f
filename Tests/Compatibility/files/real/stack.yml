services:
  web:
    image: shop/web:1
    ports: ["8000:8000"]
    secrets: [key, {source: key, target: /etc/app/key, uid: "7", mode: 0400}]
    configs: [{source: page, target: /www/about}]
    deploy: {mode: global, update_config: {parallelism: 0, monitor: 1s}, rollback_config: {parallelism: 0, monitor: 1s}}
  store:
    image: shop/web:1
    volumes: ["data:/www/data"]
    healthcheck: {test: "test -d /www/data", interval: 5s, timeout: 2m}
    deploy: {placement: {constraints: [node.role==worker]}}
networks: {default: {attachable: true}}
volumes: {data: {}}
secrets: {key: {external: true}}
configs: {page: {file: site/index.html}}

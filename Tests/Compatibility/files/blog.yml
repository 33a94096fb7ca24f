# A blog whose database may move away from its volume.
services:
  blog:
    image: wordpress:6
    ports: ["8080:80"]
    environment: {WORDPRESS_DB_HOST: db, WORDPRESS_DB_PASSWORD_FILE: /run/secrets/password}
    secrets: [password]
    deploy: {placement: {constraints: [node.role==manager]}}
  db:
    image: ${DATABASE:-mysql:8.4}
    environment: {MYSQL_ROOT_PASSWORD_FILE: /run/secrets/password}
    secrets: [password]
    volumes: ["data:/var/lib/mysql"]
    deploy: {placement: {constraints: [node.role==worker]}}
secrets: {password: {external: true}}
volumes: {data: {}}

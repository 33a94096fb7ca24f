# The stack of the example experiments: two web servers, an API, and the database that the API needs.
version: "3.8"
services:
  web:
    image: nginx:alpine
    ports: ["8080:80"]
    deploy:
      replicas: 2
      placement:
        preferences: [{spread: node.labels.zone}]
  api:
    image: registry.example.com/shop/api:${VERSION:-1}
    ports: ["3000:3000"]
    environment:
      DATABASE_URL: postgres://shop@db:5432/shop
    secrets: [db-password]
    healthcheck:
      test: curl -f http://localhost:3000/health
      interval: 5s
      timeout: 3s
      start_period: 30s
    deploy:
      replicas: ${API_REPLICAS:-3}
      update_config:
        order: ${ORDER:-stop-first}
  db:
    image: postgres:16
    environment: {POSTGRES_PASSWORD: example}
    volumes: ["data:/var/lib/postgresql/data"]
    deploy:
      placement:
        constraints: [node.labels.db == true]
secrets:
  db-password: {external: true}
volumes:
  data: {}

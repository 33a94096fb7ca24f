version: "3"
services:
  web:
    image: nginx:alpine
    build: .
    ports:
      - "8000:80"
    deploy:
      replicas: 2
      placement:
        constraints: [node.hostname == node2]

version: "3"
services:
  web:
    environment:
      X: "1"
    deploy:
      replicas: 5

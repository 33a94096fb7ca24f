version: "3"
services:
  a:
    image: x
    deploy:
      resources:
        limits:
          cpus: 1

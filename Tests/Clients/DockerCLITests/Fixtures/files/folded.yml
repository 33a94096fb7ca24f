services:
  a:
    image: 'busybox:latest'   # quoted
    command:
      - sh
      - -c
      - |
        echo one
        echo "two"
    entrypoint: >-
      one two
      three
    environment:
      - A=1
      - "B=x: y"
    deploy: {replicas: 0, resources: {}}

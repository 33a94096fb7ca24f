services:
  web:
    image: busybox
    command: [sh, -c, "echo welcome >index.html; exec httpd -f -p 8000"]
    stop_signal: KILL
    ports: ["8002:8000"]
    deploy: {placement: {constraints: [node.role==manager]}}

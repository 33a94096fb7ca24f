# Exporters on every node, and their servers on the manager.
x-manager: &manager {placement: {constraints: [node.role==manager]}}
services:
  prometheus: {image: "prom/prometheus:v2.53.0", volumes: ["metrics:/prometheus"], deploy: *manager}
  grafana: {image: "grafana/grafana:11.1.0", ports: ["3000:3000"], volumes: ["boards:/var/lib/grafana"], deploy: *manager}
  node: {image: quay.io/prometheus/node-exporter, deploy: {mode: global}}
  containers: {image: gcr.io/cadvisor/cadvisor, deploy: {mode: global}}
volumes: {metrics: {}, boards: {}}

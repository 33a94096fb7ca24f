# Faults that are harmless alone. The thresholds make it a test for CI: exit 1 if a service is down for long.
stacks: shop.stack.yml
cluster:
  labels:
    manager1,worker1: {zone: a}
    manager2,worker2: {zone: b}
    manager3: {zone: c}
    worker3: {zone: c, db: "true"}
thresholds: {max-outage: 60s, max-lost: 40%}
scenarios:
  - name: a zone fails while the registry is down
    steps:
      - fault: registry-down all --for 90s
      - {at: 5s, fault: power-cut label:zone=b}
  - name: a node dies during an update
    steps:
      - update: force
      - {when: s_api below 3, fault: kill worker1}
      - {at: 60s, update: force}   # the first update may wait for its task on the dead node for ever
  - hang one(s_api)

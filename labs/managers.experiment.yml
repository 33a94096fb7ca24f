# Three managers or five? The leader dies, and then its successor.
stacks: shop.stack.yml
scenarios:
  - name: two leaders die
    steps:
      - fault: power-cut leader
      - {when: new leader, after: 5s, fault: power-cut leader}
variants:
  three managers: {cluster: {managers: 3}}
  five managers: {cluster: {managers: 5}}

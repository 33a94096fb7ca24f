# Ten random faults in five minutes, each of which heals by itself. Does the stack always come back?
stacks: shop.stack.yml
seeds: 20
scenarios:
  - name: storm
    storm: {faults: 10, over: 5m}

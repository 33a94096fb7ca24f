version: "3"
services:
  a:
    image: x
    extends: b
    cpu_shares: 3

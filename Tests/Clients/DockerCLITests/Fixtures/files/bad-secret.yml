version: "3.1"
services:
  a:
    image: x
    secrets: [n]

version: "3"
services:
  a:
    image: x
    environment:
      D: true

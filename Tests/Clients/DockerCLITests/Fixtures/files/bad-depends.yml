version: "3"
services:
  a:
    image: x
    depends_on:
      b: {}

version: "3"
services:
  a:
    image: x
    healthcheck: {foo: 1}

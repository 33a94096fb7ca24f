version: "3"
services:
  a:
    image: "Bad Image"

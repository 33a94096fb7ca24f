version: "3"
name: x
services: {}

version: "2"
services: {}

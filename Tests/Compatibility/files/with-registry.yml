services:
  registry: {image: "registry:2", networks: [rig]}
  first: {image: "docker:28-dind", command: "--insecure-registry registry:5000", networks: [rig]}
  second: {image: "docker:29-dind", container_name: other, networks: [rig]}
networks: {rig: {}}

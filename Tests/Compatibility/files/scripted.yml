services:
  manager: {image: "docker:dind", privileged: true, command: [sh, -c, "echo starting; exec dockerd --label role=first"]}

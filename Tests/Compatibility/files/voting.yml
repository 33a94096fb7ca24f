# The images of Docker's voting app, which call each other by default names.
services:
  vote: {image: dockersamples/examplevotingapp_vote, ports: ["5000:80"], deploy: {replicas: 2}}
  result: {image: dockersamples/examplevotingapp_result, ports: ["5001:80"]}
  worker: {image: dockersamples/examplevotingapp_worker}
  redis: {image: "redis:alpine"}
  db: {image: "postgres:15-alpine", environment: {POSTGRES_PASSWORD: postgres}}

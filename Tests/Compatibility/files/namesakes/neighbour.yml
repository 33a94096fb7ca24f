services:
  app: {image: "nginx:1.27", networks: [public]}
networks: {public: {external: true}}

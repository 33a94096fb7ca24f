services:
  proxy: {image: "nginx:1.27", ports: ["18082:80"], networks: [default, public], configs: [{source: site, target: /etc/nginx/conf.d/default.conf}]}
  app: {image: "nginx:1.27"}
configs: {site: {file: proxied.conf}}
networks: {public: {external: true}}

# Two stacks that each have a service named app. The proxy shares a network with both.
stacks: {shop: [proxied.yml], blog: [neighbour.yml]}
cluster: {managers: 1, workers: 2}
scenarios: [kill-task blog_app.1, kill-task shop_app.1]

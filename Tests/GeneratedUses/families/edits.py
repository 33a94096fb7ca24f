"""Makes a harmless edit to a working stack, and asks `plan` or the gate about it."""
import json
from typing import Any

from use import Use, on

Stack = dict[str, Any]

ON_MANAGER = {"constraints": ["node.role==manager"]}
COMMIT = "git -c user.name=Me -c user.email=me@example.com commit -qam"


def plan(use: Use) -> None:
    stack = working_stack(use)
    write(use, stack)
    use.start_lab("--workers 1")
    use.clean_up("swarmlab clock resume")
    if use.choices["code"] == "folder":
        use.run(on("manager1", "mkdir -p /opt/shop/1 /opt/shop/2"))
    use.run("swarmlab docker stack deploy -d -c stack.yml s")
    use.settle()
    # Otherwise the history that the plan replays grows while a slow machine works.
    use.run("swarmlab clock pause")
    edit(use, stack)
    use.check("the plan passes", "swarmlab plan --seeds 1 --max-outage 2m stack deploy -c stack.yml s")


def gate(use: Use) -> None:
    stack = working_stack(use)
    write(use, stack)
    use.clean_up("git tag -d v1", "git branch -D deployed")
    use.run("git init -q", "git add .", f"{COMMIT} first", "git tag v1", "git branch deployed")
    edit(use, stack)
    revision = use.choose("revision", ["HEAD", "HEAD~1", "v1", "deployed"])
    if revision != "HEAD":
        use.run("git add .", f"{COMMIT} second")
    options = f"--managers 1 --workers 1 --seed {use.seed} --seeds 1 --fault 'kill-task s_api.1' --for 30s"
    use.check("the gate passes", f"swarmlab experiment -c stack.yml --against {revision} {options}")


def write(use: Use, stack: Stack) -> None:
    lines = []
    for section, entries in stack.items():
        lines += [f"{section}:", *(f"  {name}: {json.dumps(entry)}" for name, entry in entries.items())]
    use.write("stack.yml", "\n".join(lines))


def working_stack(use: Use) -> Stack:
    """Returns an API that keeps nothing itself, with a store and an entry point."""
    stores: dict[str, tuple[Stack, str, str]] = {
        "redis": ({"image": "redis:7-alpine"}, "redis://store:6379", "/data"),
        "postgres": (
            {"image": "postgres:16", "environment": {"POSTGRES_PASSWORD": "example"}},
            "postgres://postgres:example@store:5432/postgres", "/var/lib/postgresql/data",
        ),
    }
    store, url, folder = use.choose_named("store", stores)
    api: Stack = {
        "image": use.choose("image", ["ana/api:1", "registry.example.com/shop/api:1"]),
        "environment": {"PORT": "8000", "STORE_URL": url, "LOG_LEVEL": use.edited("info")},
        "deploy": {"replicas": use.choose("replicas", [1, 2]), "labels": {}},
    }
    if use.choose("code", ["image", "image", "folder"]) == "folder":
        # Nothing shows that a writable folder holds no data, so the tools could not tell for the next release.
        api["volumes"] = ["/opt/shop/1:/app:ro"]
        api["deploy"]["placement"] = ON_MANAGER
    services = {"api": api, "store": {**store, "volumes": [f"data:{folder}"], "deploy": {"placement": ON_MANAGER}}}
    if use.maybe("Traefik"):
        services["edge"] = add_route(use, api)
    else:
        api["ports"] = ["18090:8000"]
    return {"services": services, "volumes": {"data": {}}}


def add_route(use: Use, api: Stack) -> Stack:
    """Gives the API a route, and returns the proxy."""
    api["deploy"]["labels"] = {
        "traefik.enable": "true",
        "traefik.http.routers.api.rule": use.choose("rule", ["Host(`shop.test`)", "PathPrefix(`/`)"]),
        "traefik.http.routers.api.entrypoints": use.choose("entry point", ["web", "internal"]),
        "traefik.http.services.api.loadbalancer.server.port": "8000",
    }
    return {
        "image": "traefik:v3.6",
        "command": [
            "--providers.swarm", "--providers.swarm.exposedbydefault=false", "--entrypoints.web.address=:80",
            "--entrypoints.internal.address=:8081",
        ],
        "ports": ["80:80", "8081:8081"],
        "volumes": ["/var/run/docker.sock:/var/run/docker.sock:ro"],
        "deploy": {"placement": ON_MANAGER},
    }


def edit(use: Use, stack: Stack) -> None:
    api = stack["services"]["api"]
    if use.maybe("next release"):
        if "volumes" in api:
            api["volumes"] = [api["volumes"][0].replace("/1:", "/2:")]
        else:
            api["image"] = api["image"].replace(":1", ":2")
    if "edge" in stack["services"] and use.maybe("compression"):
        api["deploy"]["labels"]["traefik.http.middlewares.small.compress"] = "true"
        api["deploy"]["labels"]["traefik.http.routers.api.middlewares"] = "small"
    changes: dict[str, tuple[Stack, Stack]] = {
        "log level": (api["environment"], {"LOG_LEVEL": "debug"}),
        "new variable": (api["environment"], {"TZ": "Europe/Berlin"}),
        "outside address": (api["environment"], {"MAIL_URL": "smtp://mail.example.com:587"}),
        "label": (api["deploy"]["labels"], {"com.example.team": "shop"}),
        "replicas": (api["deploy"], {"replicas": 3}),
        "update order": (api["deploy"], {"update_config": {"order": "start-first", "failure_action": "rollback"}}),
        "restart delay": (api["deploy"], {"restart_policy": {"delay": "3s"}}),
        "reservation": (api["deploy"], {"resources": {"reservations": {"memory": "64M"}}}),
        "log rotation": (api, {"logging": {"driver": "json-file", "options": {"max-size": "10m"}}}),
        "grace period": (api, {"stop_grace_period": "15s"}),
        "second port": (api, {"ports": [*api.get("ports", []), "18091:8000"]}),
        "config": (api, {"configs": ["banner"]}),
        "secret": (api, {"secrets": ["banner"]}),
        "store's label": (stack["services"]["store"], {"labels": {"backup": "daily"}}),
        "new service": (stack["services"], {"manual": {"image": "nginx:alpine", "ports": ["18092:80"]}}),
        "new volume": (stack["volumes"], {"spare": {}}),
    }
    part, settings = use.choose_named("edit", changes)
    part.update(settings)
    for section in ("configs", "secrets"):
        if section in api:
            use.write("banner.txt", "Welcome")
            stack[section] = {"banner": {"file": "banner.txt"}}
    write(use, stack)

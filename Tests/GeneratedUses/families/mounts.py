"""Mounts a folder or a volume into a container, and reads its files after an ordinary event."""
import json

from use import Use, on

REMOVE_DEPLOYMENTS = on("manager1", "docker service ls -q | xargs -r docker service rm; docker rm -f web")


def compose(use: Use) -> None:
    kind = use.choose("source", ["user's folder", "node's folder", "volume"])
    written = use.edited("written")
    use.clean_up(REMOVE_DEPLOYMENTS)
    source = prepare_source(use, kind)
    target = use.choose("target", ["/data", "/usr/share/nginx/html", "/var/lib/app"])
    is_read_only = use.choose("read-only", [False, False, True])
    start_container(use, source, target, is_read_only)
    use.settle()
    inside = "docker exec $(docker ps -qf name=web)"
    use.check("the file is there", on("manager1", f"{inside} cat {target}/note"), prints=use.edited("given"))
    if not is_read_only:
        use.check("it can write", on("manager1", f"{inside} sh -c 'echo {written} >{target}/new; sync'"))
    use.run(*use.choose_named("event", {
        "node restart": ["swarmlab chaos stop manager1 --for 1m"],
        "crash": ["swarmlab chaos kill manager1 --for 10s"],
        "lab restart": ["swarmlab stop", "swarmlab up"],
        "prune": [on("manager1", "docker system prune -af --volumes")],
    }))
    use.settle()
    use.check("the file stays", on("manager1", f"{inside} cat {target}/note"), prints=use.edited("given"))
    if kind == "user's folder":
        use.write("project/note", "edited since")
        use.check("an edit arrives", on("manager1", f"{inside} cat {target}/note"), prints="edited since")
    if not is_read_only:
        use.check("the write stays", on("manager1", f"{inside} cat {target}/new"), prints=written)


def prepare_source(use: Use, kind: str) -> str:
    """Starts the lab, and returns the node's folder or volume that has the file `note`."""
    folder = use.choose("folder", ["/srv/site", "/stack", "/home/deploy/site", "/root/site"])
    if kind == "user's folder":
        use.write("project/note", use.edited("given"))
        mount = use.choose_named("machine's mount", {
            "short": f"./project:{folder}", "long": {"type": "bind", "source": "./project", "target": folder},
        })
        machine = {"image": "docker:dind", "privileged": True, "volumes": [mount]}
        use.write("machines.yml", f"services:\n  manager1: {json.dumps(machine)}")
        use.start_lab("-f machines.yml")
        use.set_up(on("manager1", "docker swarm init"))
        return folder
    use.start_lab("--workers 0")
    use.run(on("manager1", f"mkdir -p {folder}; echo {use.edited('given')} >{folder}/note"))
    if kind == "node's folder":
        return folder
    use.run(on("manager1", use.choose_named("volume", {
        "filled by a container": f"docker run --rm -v {folder}:/from -v files:/to alpine cp /from/note /to",
        "filled on the node": f"docker volume create files; cp {folder}/note /var/lib/docker/volumes/files/_data",
        "bound": f"docker volume create -o type=none -o o=bind -o device={folder} files",
    })))
    return "files"


def start_container(use: Use, source: str, target: str, is_read_only: bool) -> None:
    is_folder = source.startswith("/")
    short = f"{source}:{target}"
    long = f"type={'bind' if is_folder else 'volume'},src={source},dst={target}"
    if is_read_only:
        short += ":ro"
        long += ",readonly"
    stack: dict[str, object] = {"services": {"web": {"image": "nginx:alpine", "volumes": [short]}}}
    if not is_folder:
        stack["volumes"] = {source: {"external": True}}
    use.run(use.choose_named("deployment", {
        "-v": f"swarmlab docker run -d --name web --restart always -v {short} nginx:alpine",
        "--mount": f"swarmlab docker run -d --name web --restart unless-stopped --mount {long} nginx:alpine",
        "service": f"swarmlab docker service create -d --name web --mount {long} nginx:alpine",
        "stack": f"echo '{json.dumps(stack)}' | swarmlab docker stack deploy -d -c - site",
    }))

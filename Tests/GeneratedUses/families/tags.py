"""Builds and tags an image, brings it to the other node, and runs it there beside one that was published before."""
from use import Use, on

LAB_REGISTRY = "127.0.0.1:5000/"
DOCKER_HUB = ["ana/", "docker.io/ana/"]
OUTSIDE_REGISTRIES = ["ghcr.io/ana/", "registry.example.com:5000/team/", "registry.gitlab.com/team/shop/"]


def compose(use: Use) -> None:
    prefix = use.choose("registry", [LAB_REGISTRY, *DOCKER_HUB, *OUTSIDE_REGISTRIES])
    repository = prefix + use.choose("name", ["site", "store-front", "api"])
    image = repository + use.choose("tag", ["", ":2", ":v1.4.0", ":3f2a9c1"])
    use.start_lab("--workers 1")
    use.clean_up(
        on("manager1", "docker service rm built $(docker service ls -qf name=other)"),
        "swarmlab clock advance 1m",
        on("worker1", "docker ps -aqf label=other | xargs -r docker rm -f"))
    if prefix == LAB_REGISTRY and not use.is_second_run:
        use.run("swarmlab docker service create -d --name registry -p 5000:5000 registry:2")
        use.settle()
    build(use, image)
    use.run(*use.choose_named("transport", {
        "push": [f"swarmlab docker push {image}"],
        "push all tags": [f"swarmlab docker push --all-tags {repository}"],
        "push and remove": [f"swarmlab docker push {image}", f"swarmlab docker rmi {image}"],
        "save": [f"swarmlab docker save {image} | swarmlab exec worker1 docker load"],
        "second build": [f"swarmlab exec worker1 docker build -t {image} site"],
    }))
    create = "swarmlab docker service create -d --constraint node.role==worker"
    use.run(f"{create} --name built -p 18090:80 {image}")
    use.settle()
    use.check("the built image runs", on("worker1", "curl -fsS 127.0.0.1:18090"), prints=use.edited("built"))

    other = use.choose("other image", published_images(prefix, repository))
    use.run(use.choose_named("its use", {
        "run": on("worker1", f"docker run -d --label other {other}"),
        "create": f"{create} --name other --container-label other=1 {other}",
        "update": f"swarmlab docker service update -d --container-label-add other=1 --image {other} built",
    }))
    use.settle()
    use.check("the other image runs", on("worker1", "docker ps -f label=other --format {{.State}}"), prints="running")


def build(use: Use, image: str) -> None:
    page = "/usr/share/nginx/html/index.html"
    text = use.edited("built")
    use.write("site/index.html", text)
    use.write("site/Dockerfile", use.choose_named("Dockerfile", {
        "COPY": f"FROM nginx:alpine\nCOPY index.html {page}",
        "ARG": f"ARG BASE=nginx:1.27\nFROM $BASE\nARG TEXT={text}\nRUN echo $TEXT >{page}",
        "stages": f"FROM alpine AS pages\nRUN echo {text} >/page\nFROM nginx\nCOPY --from=pages /page {page}",
    }))
    use.run(*use.choose_named("naming", {
        "build": [f"swarmlab docker build -t {image} site"],
        "two names": [f"swarmlab docker build -t draft -t {image} site"],
        "tag": ["swarmlab docker build -t draft site", f"swarmlab docker tag draft {image}"],
    }))


def published_images(prefix: str, repository: str) -> list[str]:
    """Returns images that the user's registries are taken to have already."""
    if prefix == LAB_REGISTRY:
        return ["nginx:1.26", "ghcr.io/ana/site:1"]
    images = ["nginx:1.26", f"{prefix}billing:1"]
    if prefix in DOCKER_HUB:
        # There, a lab takes a built repository to have only the tags that were pushed.
        return images
    return [*images, f"{repository}:1", f"{repository}:stable"]

"""Checks for real_machines.py: a machine's own servers, its node's published ports, and a registry's passwords."""

from pathlib import Path

from dockerd import NODE_IMAGE
from lab_commands import eventually, expect, expect_within

# `serve ADDRESS PORT` returns as soon as the server listens. `try_bind` prints `free` or the error.
FUNCTIONS = """
    serve() {
        mkdir -p /root/own; echo machine >/root/own/index.html
        setsid python3 -m http.server -d /root/own -b "$1" "$2" </dev/null >/dev/null 2>&1 &
        echo $! >>/root/own/pids
        curl -s -o /dev/null --retry 100 --retry-connrefused --retry-delay 1 "$1:$2"
    }
    stop_servers() { kill $(cat /root/own/pids); rm /root/own/pids; }
    try_bind() {
        python3 -c 'import socket, sys
s = socket.socket(type=socket.SOCK_DGRAM if sys.argv[2] == "udp" else socket.SOCK_STREAM)
s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
s.bind(("", int(sys.argv[1])))
print("free")' "$@" 2>&1 | tail -1
    }
"""
WEB = "busybox sh -c 'echo container >/index.html; exec httpd -f -h /'"
RUN = "docker run -qd --label ports --stop-signal KILL"
REMOVE = "docker rm -f $(docker ps -aq -f label=ports) >/dev/null"
IN_USE = "OSError: [Errno 98] Address already in use"


def on_manager(lab, script):
    return lab.on("manager1", FUNCTIONS + script)


def a_container_does_not_get_the_port_of_a_server(lab):
    for flags in ["", "-l swarmlab.real=false"]:
        port = 8101 if flags else 8100
        said = on_manager(lab, f"serve 0.0.0.0 {port}; ! {RUN} {flags} -p {port}:80 {WEB}")
        expect_within(said, f"failed to bind host port for 0.0.0.0:{port}:", "80/tcp: address already in use")
        expect(lab.page("manager1", f"localhost:{port}"), "machine")
        expect(on_manager(lab, f"docker port $({RUN} {flags} -p 8100-8103:80 {WEB}) 80 | head -1; {REMOVE}"),
               f"0.0.0.0:{port + 1}")
    script = """
        docker service create -qd --name taken --restart-condition none --constraint node.role==manager \
            -p mode=host,published=8100,target=80 busybox httpd -f
    """
    lab.on("manager1", script)
    eventually(lambda: "address already in use" in lab.shell("docker service ps --no-trunc taken"))
    # The server's last connections are in TIME_WAIT.
    on_manager(lab, "docker service rm taken; stop_servers")
    eventually(lambda: on_manager(lab, "try_bind 8100 tcp") == "free")
    on_manager(lab, f"{RUN} -p 8100:80 {WEB}; {REMOVE}")


def a_server_does_not_get_a_published_port(lab):
    script = f"""
        {RUN} -p 8110:80 -p 53:53/udp {WEB} >/dev/null; try_bind 8110 tcp; try_bind 53 udp; try_bind 8110 udp
        {REMOVE}; try_bind 8110 tcp
    """
    expect(on_manager(lab, script).splitlines(), [IN_USE, IN_USE, "free", "free"])


def each_address_has_its_own_ports(lab):
    on_manager(lab, f"serve 192.168.99.100 8120; {RUN} -p 127.0.0.1:8120:80 {WEB}")
    eventually(lambda: lab.page("manager1", "127.0.0.1:8120") == "container")
    for node in ["manager1", "worker1"]:
        expect(lab.page(node, "192.168.99.100:8120"), "machine")
    on_manager(lab, f"{REMOVE}; stop_servers")


def the_routing_mesh_takes_the_traffic_of_a_server(lab):
    on_manager(lab, f"serve 0.0.0.0 8130; docker service create -qd --name mesh --stop-signal KILL -p 8130:80 {WEB}")
    for node in ["manager1", "worker1"]:
        eventually(lambda node=node: lab.page(node, "192.168.99.100:8130") == "container")
    expect(lab.on("worker1", FUNCTIONS + "try_bind 8130 tcp"), IN_USE)
    lab.on("manager1", "docker service rm mesh")
    eventually(lambda: lab.page("manager1", "192.168.99.100:8130") == "machine")
    on_manager(lab, "stop_servers")


def a_registry_checks_passwords(lab):
    """The entry is from `htpasswd -Bbn ann right-42`."""
    script = """
        mkdir -p /opt/auth; echo 'ann:$2y$05$XO09jrSVE8o10X4heSYq9eQM.VD7rIuvCTr7hRngWqkMwYsS/im2S' >/opt/auth/users
        docker run -qd --name secured -p 5000:5000 -v /opt/auth:/auth -e REGISTRY_AUTH=htpasswd \
            -e REGISTRY_AUTH_HTPASSWD_REALM=lab -e REGISTRY_AUTH_HTPASSWD_PATH=/auth/users registry:2
    """
    lab.on("manager1", script)
    eventually(lambda: "UNAUTHORIZED" in lab.page("manager1", "-u ann:wrong localhost:5000/v2/"))
    expect_within(lab.shell("docker login -u ann -p wrong localhost:5000"), "401 Unauthorized")
    script = """
        docker login -u ann -p right-42 localhost:5000; docker tag busybox localhost:5000/tool
        docker push -q localhost:5000/tool; docker logout localhost:5000; docker rmi localhost:5000/tool
    """
    lab.on("manager1", script)
    stored = [path for path in Path(lab.root, "labs").rglob("*") if path.is_file() and not path.is_symlink()]
    expect([path.name for path in stored if b"right-42" in path.read_bytes()], [])
    expect(lab.page("manager1", "-u ann:right-42 localhost:5000/v2/_catalog"), '{"repositories":["tool"]}')
    lab.on("manager1", "docker rm -fv secured")


def a_variable_names_the_image_of_new_machines(lab):
    lab.environment["SWARMLAB_NODE_IMAGE"] = "busybox"
    said = lab.run("up", "--real", "--context", lab.engine.host, "--name", "other").stdout
    expect_within(said, "the image busybox cannot be a node's")
    lab.environment["SWARMLAB_NODE_IMAGE"] = NODE_IMAGE


CHECKS = [
    a_container_does_not_get_the_port_of_a_server, a_server_does_not_get_a_published_port,
    each_address_has_its_own_ports, the_routing_mesh_takes_the_traffic_of_a_server, a_registry_checks_passwords,
    a_variable_names_the_image_of_new_machines,
]

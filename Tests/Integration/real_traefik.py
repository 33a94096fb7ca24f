"""real_traefik.py BINARY: Traefik with TLS, an app and PostgreSQL as real containers, on a Docker of its own."""

import http.client
import json
import ssl
import subprocess
import sys
import time
from pathlib import Path

from dockerd import Dockerd, isolate
from lab import Lab, Node
from real_images import import_images

STACK = """
services:
  traefik:
    image: real/traefik
    user: "1000"
    command:
      - --global.checknewversion=false
      - --providers.swarm.exposedbydefault=false
      - --providers.swarm.refreshseconds=1
      - --entrypoints.websecure.address=:8443
    ports: ["8443:8443"]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    deploy: {placement: {constraints: [node.role == manager]}}
  app:
    image: real/app
    stop_signal: KILL
    deploy:
      placement: {constraints: [node.role == manager]}
      labels:
        - traefik.enable=true
        - traefik.http.routers.app.rule=Host(`shop.test`)
        - traefik.http.routers.app.tls=true
        - traefik.http.services.app.loadbalancer.server.port=8000
  db:
    image: real/postgres
    stop_signal: INT
    volumes: ["data:/data"]
    deploy: {placement: {constraints: [node.hostname == worker1]}}
  exporter:
    image: busybox
    command: [/bin/node_exporter, --path.rootfs=/host]
    volumes: ["/proc:/host-proc:ro", "/sys:/host-sys:ro", "/:/host:ro"]
    deploy: {mode: global}
volumes: {data: {}}
"""


def docker(lab, line, node="manager1"):
    command = [lab.binary, "exec", "--name", "own", node, "docker", *line.split()]
    done = subprocess.run(command, env=lab.environment, capture_output=True, text=True, timeout=120)
    return (done.stdout + done.stderr).strip()


def wait_for(observe, accept):
    deadline = time.monotonic() + 180
    while not accept(seen := observe()):
        assert time.monotonic() < deadline, f"the last observation was {seen!r}"
        time.sleep(0.3)
    return seen


def visit(lab):
    """Returns the entry point's status and body. The status is 0 if there is no answer."""
    block = json.loads(Path(lab.root, "labs/own/lab.json").read_text())["block"]
    # Traefik signs its default certificate itself.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    connection = http.client.HTTPSConnection(f"127.{block}.0.1", 8443, timeout=30, context=context)
    try:
        connection.request("GET", "/", headers={"Host": "shop.test"})
        response = connection.getresponse()
        return response.status, response.read().decode()
    except (OSError, http.client.HTTPException) as error:
        return 0, str(error)


def wait_for_count(lab):
    return int(wait_for(lambda: visit(lab), lambda answer: answer[0] == 200)[1])


def socket_in_container(engine, name):
    """Connects to the socket that the real container of this name has."""
    for row in engine.ask("GET", "/containers/json"):
        if row["Labels"].get("swarmlab.name") == name and row["Mounts"]:
            pid = engine.ask("GET", f"/containers/{row['Id']}/json")["State"]["Pid"]
            return Node(f"/proc/{pid}/root/agent.sock")
    raise AssertionError(f"{name} does not run")


def check_database_outage(lab, engine):
    before = wait_for_count(lab)
    lab.verb("chaos", "kill", "worker1")
    assert visit(lab)[0] in range(500, 600)
    lab.verb("chaos", "restart", "worker1")
    assert wait_for_count(lab) > before


def check_monitoring_runs_as_model(lab, engine):
    wait_for(lambda: docker(lab, "service ls -f name=shop_exporter --format {{.Replicas}}"), lambda text: text == "2/2")
    assert "shop_exporter: runs as a model" in lab.verb("status")
    assert "exporter" not in str(engine.ask("GET", "/containers/json?all=1"))
    task = docker(lab, "ps -qf name=shop_exporter")
    metrics = docker(lab, f"exec {task} wget -qO- 127.0.0.1:9100/metrics").splitlines()
    assert 'node_uname_info{nodename="manager1",sysname="Linux"} 1' in metrics, metrics
    assert all(line.startswith("# ") or float(line.split()[1]) >= 0 for line in metrics), metrics


def check_limits_of_socket(lab, engine):
    mounts = "-v /var/run/docker.sock:/agent.sock -v /var/lib/docker/volumes:/volumes"
    docker(lab, f"run -d --name agent --stop-signal KILL {mounts} busybox sleep 999", "worker1")
    agent = socket_in_container(engine, "agent")
    assert agent.ask("GET", "/info")[1]["Name"] == "worker1"
    for settings in [{"Privileged": True}, {"PidMode": "host"}]:
        _, made = agent.ask("POST", "/containers/create", {"Image": "busybox", "Cmd": ["true"], "HostConfig": settings})
        assert "cannot" in agent.ask("POST", f"/containers/{made['Id']}/start")[1]["message"]
    assert docker(lab, f"run --rm -v {engine.root}:/x busybox ls /x", "worker1") == ""
    for path in ["/build?networkmode=host", "/images/load", "/images/create?fromSrc=-", "/grpc"]:
        assert socket_in_container(engine, "agent").ask("POST", path)[0] == 403


def check_server_restart(lab, engine):
    before = wait_for_count(lab)
    lab.verb("stop")
    lab.resume()
    assert wait_for_count(lab) > before
    assert docker(lab, "start agent", "worker1") == "agent"
    assert socket_in_container(engine, "agent").ask("GET", "/info")[1]["Name"] == "worker1"


def main():
    isolate()
    with Dockerd() as engine:
        import_images(engine)
        lab = Lab(sys.argv[1], "--workers", "1", *engine.lab_options)
        try:
            lab.environment["DOCKER_CONFIG"] = lab.root + "/docker"
            Path(lab.root, "stack.yml").write_text(STACK)
            docker(lab, f"stack deploy -d -c {lab.root}/stack.yml shop")
            for check in [
                check_database_outage,
                check_monitoring_runs_as_model,
                check_limits_of_socket,
                check_server_restart,
            ]:
                began = time.monotonic()
                check(lab, engine)
                print(f"{check.__name__}: {time.monotonic() - began:.0f} s", flush=True)
        except AssertionError:
            print(docker(lab, "stack ps --no-trunc shop"))
            for service in ["traefik", "app", "db"]:
                print(docker(lab, "service logs --tail 10 shop_" + service))
            raise
        finally:
            lab.remove()


if __name__ == "__main__":
    main()

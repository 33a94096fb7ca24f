"""Forms a swarm of two machines, and sends requests from each to the other."""
import shlex
from collections.abc import Callable
from dataclasses import dataclass

from use import Use, on


@dataclass
class Machines:
    # Returns the line that runs a command on a machine.
    run: Callable[[str, str], str]
    # Returns the line that prints a machine's address.
    address: Callable[[str], str]


def compose(use: Use) -> None:
    names = use.choose("names", ["node1 node2", "manager worker", "swarm-01 swarm-02", "vm1 vm10"]).split()
    first, second = names
    create = use.choose_named("machines", {"bare": bare, "Compose": from_compose, "docker-machine": docker_machine})
    machines = create(use, names)
    use.clean_up(*(machines.run(name, "docker swarm leave --force") for name in reversed(names)))
    use.run(f"first=$({machines.address(first)})", f"second=$({machines.address(second)})")

    use.run(f"swarmlab exec {first} docker swarm init {address_options(use, 'first')}")
    role = use.choose("role", ["worker", "manager"])
    if use.maybe("rotated token"):
        use.run(machines.run(first, f"docker swarm join-token --rotate {role}"))
    token = machines.run(first, f"docker swarm join-token -q {role}")
    join = use.choose_named("join", {
        "printed line": f"$({machines.run(first, f'docker swarm join-token {role}')} | grep -e --token)",
        "token": f"docker swarm join --token $({token}) $first:2377",
    })
    use.run(f"swarmlab exec {second} {join} {address_options(use, 'second')}")
    use.settle()
    use.check("both are ready", machines.run(first, "docker node ls --format {{.Status}}"), prints="Ready\nReady")

    network = use.choose("network", ["--attachable", "--internal", "--subnet 10.20.0.0/24"])
    use.run(machines.run(first, f"docker network create -d overlay {network} back"))
    service = "docker service create -d --network back --constraint node.hostname=="
    use.run(machines.run(first, f"{service}{first} --name front -p 18090:80 nginx:alpine"))
    use.run(machines.run(first, f"{service}{second} --name api nginx:alpine"))
    use.settle()
    use.check("the mesh works", on(second, "curl -fsS -m 5 -o /dev/null 127.0.0.1:18090"))
    use.check("the overlay works", on(first, "docker exec $(docker ps -qf name=front) wget -qO /dev/null -T 5 api"))


def address_options(use: Use, variable: str) -> str:
    return use.choose(f"{variable} machine's options", [
        f"--advertise-addr ${variable}",
        f"--advertise-addr ${variable}:2377 --listen-addr 0.0.0.0:2377",
        f"--advertise-addr ${variable} --listen-addr ${variable}",
        f"--advertise-addr ${variable} --data-path-addr ${variable}",
        # A VirtualBox machine's eth0 is private to it.
        *([] if use.choices["machines"] == "docker-machine" else ["", "--advertise-addr eth0"]),
    ])


def bare(use: Use, names: list[str]) -> Machines:
    use.start_lab("--bare " + " ".join(f"--node {name}" for name in names))
    firewall = use.choose_named("firewall", {
        "none": "",
        "ufw": "for port in 22/tcp 2377/tcp 7946 4789/udp; do ufw allow $port; done; ufw --force enable",
        "iptables": "iptables -A INPUT -p tcp --dport 2377 -j ACCEPT; iptables -A INPUT -p tcp --dport 23 -j DROP",
    })
    if firewall:
        use.run(*(on(name, firewall) for name in names))
    return Machines(on, own_address(use))


def from_compose(use: Use, names: list[str]) -> Machines:
    lines = ["services:"]
    lines += [f"  {name}: {{image: 'docker:dind', privileged: true, hostname: {name}}}" for name in names]
    if use.maybe("own subnet"):
        lines.append("networks: {default: {ipam: {config: [{subnet: 172.30.0.0/24}]}}}")
    use.write("machines.yml", "\n".join(lines))
    use.start_lab("-f machines.yml")
    return Machines(on, own_address(use))


def own_address(use: Use) -> Callable[[str], str]:
    command = use.choose_named("address from", {
        "hostname": "hostname -i", "ip": "ip -4 -o addr show eth0 | awk '{ print $4 }' | cut -d/ -f1",
    })
    return lambda name: on(name, command)


def docker_machine(use: Use, names: list[str]) -> Machines:
    use.start_lab("--empty")
    use.enter_shell()
    use.set_up(*(f"docker-machine create -d virtualbox {name}" for name in names))
    host_of_url = "cut -d/ -f3 | cut -d: -f1"
    address = use.choose_named("address from", {
        "ip": "docker-machine ip NAME",
        "ls": f"docker-machine ls | grep -w NAME | {host_of_url}",
        "inspect": "docker-machine inspect -f {{.Driver.IPAddress}} NAME",
        "url": f"docker-machine url NAME | {host_of_url}",
    })
    return Machines(
        lambda name, command: f"docker-machine ssh {name} {shlex.quote(command)}",
        lambda name: address.replace("NAME", name),
    )

#!/usr/bin/env python3
"""Kills a lab's server at random instants under load, again and again, and looks whether anything that was acknowledged is
lost, or anything that was removed is back.

    python3 Tests/Integration/kills.py SWARMLAB [ROUNDS] [SEED]
"""

import http.client
import random
import sys
import threading
import time

from lab import Lab

rounds, seed = int((sys.argv[2:] or ["200"])[0]), int((sys.argv[3:] or ["1"])[0])

# How a thing of each kind is made under a name, and where its ID stands.
KINDS = {
    "configs": (lambda name: ("/configs/create", {"Name": name, "Data": "eA=="}), "ID"),
    "networks": (lambda name: ("/networks/create", {"Name": name, "Driver": "overlay"}), "Id"),
    "services": (
        lambda name: ("/services/create", {"Name": name, "TaskTemplate": {"ContainerSpec": {"Image": "nginx"}}}), "ID"),
    "containers": (lambda name: ("/containers/create?name=" + name, {"Image": "alpine", "Cmd": ["true"]}), "Id"),
}
there, gone, lock = {}, set(), threading.Lock()


def use(lab, number, begun):
    """Makes and removes things until the server dies. What is under way at that moment may be done or not."""
    dice, count, own = random.Random(f"{seed}/{begun}/{number}"), 0, []
    try:
        node = lab.node()
        while True:
            count += 1
            if own and dice.random() < 0.4:
                kind, id = own.pop(dice.randrange(len(own)))
                with lock:
                    there.pop(id, None)
                status, _ = node.ask("DELETE", f"/{kind}/{id}")
                if status < 300:
                    with lock:
                        gone.add(id)
                continue
            kind = dice.choice(list(KINDS))
            make, key = KINDS[kind]
            status, answer = node.ask("POST", *make(f"r{begun}u{number}n{count}"))
            if status < 300:
                own.append((kind, answer[key]))
                with lock:
                    there[answer[key]] = kind
    except (OSError, http.client.HTTPException, ValueError):
        pass


def seen(lab):
    """The IDs of all that there is."""
    node, ids = lab.node(), set()
    for kind, (_, key) in KINDS.items():
        status, items = node.ask("GET", f"/{kind}" + ("/json?all=1" if kind == "containers" else ""))
        if status != 200:
            raise SystemExit(f"{kind}: {status} {items}")
        ids |= {item[key] for item in items}
    return ids


lab, slowest = Lab(sys.argv[1], "--workers", "2", "--seed", str(seed)), 0.0
lab.node().ask("POST", "/images/create?fromImage=alpine&tag=latest")
for begun in range(1, rounds + 1):
    users = [threading.Thread(target=use, args=(lab, number, begun)) for number in range(3)]
    for user in users:
        user.start()
    time.sleep(random.Random(f"{seed}/{begun}").uniform(0, 0.3))
    lab.kill()
    for user in users:
        user.join()
    slowest = max(slowest, lab.resume())
    ids = seen(lab)
    lost, back = [f"{there[id]} {id}" for id in there if id not in ids], [id for id in gone if id in ids]
    if lost or back:
        raise SystemExit(f"round {begun} of seed {seed}: lost {lost}, back {back}; the lab is in {lab.root}")
    for id in list(there)[:-150]:
        # The oldest go, so that the lab stays small.
        if lab.node().ask("DELETE", f"/{there.pop(id)}/{id}")[0] < 300:
            gone.add(id)
print(f"{rounds} kills: none of {len(there) + len(gone)} things lost or back; the slowest `up` took {slowest:.2f} s")
lab.remove()

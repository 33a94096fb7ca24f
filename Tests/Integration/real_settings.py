"""real_settings.py BINARY: which of a container's settings reach the real engine, also while that restarts."""

import json
import sys

from dockerd import Dockerd, isolate
from lab_commands import LabCommands, eventually, expect, expect_within, run_checks

KEEP = "docker run -q -d --stop-signal KILL"


def host_config(engine, name):
    (real,) = engine.ask("GET", '/containers/json?limit=1&filters={"label":["swarmlab.name=' + name + '"]}')
    return engine.ask("GET", f"/containers/{real['Id']}/json")["HostConfig"]


def a_shell_remembers_the_users_engine(lab, engine):
    lab.environment["DOCKER_HOST"] = engine.host
    inner = 'eval "$(swarmlab env manager1)"; swarmlab up --containers real'
    lab.check("shell", "manager1", "-c", f"swarmlab shell manager1 -c '{inner}'")
    expect_within(lab.check("status"), "real engine   " + engine.host)


def a_capability_is_left_out_and_reported(lab, engine):
    lab.shell(f"{KEEP} --name vpn --cap-add SYS_TIME --cap-add net_admin --device /dev/net/tun busybox sleep 999")
    expect(lab.shell("docker exec vpn stat -c %F /dev/net/tun"), "character special file")
    expect([name.removeprefix("CAP_") for name in host_config(engine, "vpn")["CapAdd"]], ["NET_ADMIN"])
    expect_within(lab.check("status"), "without the capability SYS_TIME")


def the_advised_label_runs_a_refused_container_as_a_model(lab, engine):
    for option in ["--privileged", "--cap-add SYS_ADMIN", "--cap-add all", "--device /dev/fuse", "--pid host"]:
        expect_within(lab.shell(f"docker run --rm {option} busybox true"), "swarmlab.real=false")
        expect(lab.shell(f"docker run --rm -l swarmlab.real=false {option} busybox echo model"), "model")
    engine.ask("POST", "/commit?container=stranger&repo=nginx")
    lab.shell("docker service create -d --name site -l swarmlab.real=false -p 80:80 nginx")
    eventually(lambda: "Welcome to nginx" in lab.shell("curl -s 127.0.0.1"))
    expect_within(lab.check("status"), "runs as a model, as its label asks")


def only_a_shared_folder_is_a_path_of_the_engines_machine(lab, engine):
    lab.check("up", "--share", str(lab.folder))
    mounts = f"-v /srv/a:/a -v /srv/note:/note:ro -v /var/run/docker.sock:/socket -v {lab.folder}:/own:ro,z"
    lab.shell(f"mkdir -p /srv; echo text >/srv/note; {KEEP} --name binder {mounts} busybox sleep 999")
    expect(lab.shell("docker exec binder sh -c 'test -S /socket && cat /note'"), "text")
    settings = host_config(engine, "binder")
    expect(settings["Binds"], [f"{lab.folder}:/own:ro,z"])
    has_subpaths = engine.ask("GET", "/version")["ApiVersion"] >= "1.45"
    expect({mount["Type"] for mount in settings["Mounts"]}, {"volume" if has_subpaths else "bind"})


def a_restart_policy_outlasts_the_engine(lab, engine):
    for name in ["kept", "stopped"]:
        lab.shell(f"{KEEP} --name {name} --restart unless-stopped -v {name}:/data busybox sleep 999")
    engine.process.terminate()
    engine.process.wait(60)
    expect_within(json.loads(lab.check("status", "--json"))["realEngineAbsence"], "does not answer")
    eventually(lambda: int(lab.check(*"exec manager1 docker inspect -f {{.RestartCount}} kept".split())) > 2)
    lab.check("exec", "manager1", "docker", "stop", "stopped")
    engine.start()
    eventually(lambda: lab.shell("docker exec kept echo back") == "back")
    expect(lab.shell("docker inspect -f '{{.State.Status}}' stopped"), "exited")
    assert "does not answer" not in lab.check("status")
    expect_within(lab.check("replay"), "inputs replayed")


def main():
    isolate()
    checks = [
        a_shell_remembers_the_users_engine, a_capability_is_left_out_and_reported,
        the_advised_label_runs_a_refused_container_as_a_model, only_a_shared_folder_is_a_path_of_the_engines_machine,
        a_restart_policy_outlasts_the_engine,
    ]
    with Dockerd() as engine, LabCommands(sys.argv[1], "--workers", "0") as lab:
        run_checks(checks, lab, engine)


if __name__ == "__main__":
    main()

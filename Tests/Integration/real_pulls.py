"""real_pulls.py BINARY: a node runs the image that its engine would run, and the engine's copy serves in need."""

import base64
import json
import platform
import subprocess
import sys
from pathlib import Path

import outside
from dockerd import Dockerd, isolate
from lab_commands import LabCommands, eventually, expect, expect_within, run_checks
from public_registry import PublicRegistry

NATIVE, FOREIGN = ("arm64", "amd64") if platform.machine() == "aarch64" else ("amd64", "arm64")
DOCKER = ["exec", "manager1", "docker"]
RUN = "docker run --rm 2>/dev/null"
# Before each script, the registry gets a new release.
CONTRACT = [
    (f"{RUN} $image", "0"),
    (f"{RUN} $image", "0"),
    (f"docker pull -q $image >/dev/null; {RUN} $image", "2"),
    (f"{RUN} --pull always $image", "3"),
    (f"docker tag $image $image:old; docker pull -q $image >/dev/null; {RUN} $image:old; {RUN} $image", "3 4"),
    (f"echo FROM $image | docker build -q -t $image:built - >/dev/null 2>&1; {RUN} $image:built", "4"),
    (f"{RUN} --platform linux/{FOREIGN} $image", "foreign-6"),
    (f"{RUN} --platform linux/{NATIVE} $image; docker image inspect -f '{{{{.Architecture}}}}' $image", f"7 {NATIVE}"),
]


def on_engine(lab, engine, script):
    environment = dict(lab.environment, DOCKER_HOST=engine.host)
    return subprocess.check_output(["sh", "-ec", script], env=environment, text=True).strip()


def a_node_and_the_engine_agree(lab, engine, registry):
    for release, (script, expected) in enumerate(CONTRACT):
        has_asked = []
        for name, run in {"engine": lambda line: on_engine(lab, engine, line), "node": lab.shell}.items():
            image = registry.publish(name, **{NATIVE: str(release), FOREIGN: f"foreign-{release}"})
            registry.questions.clear()
            expect((name, run(f"image={image}; {script}").split()), (name, expected.split()))
            has_asked.append(f"/v2/{name}/manifests/latest" in registry.questions)
        expect(has_asked[1], has_asked[0])


def a_service_gets_the_new_image_of_a_tag_that_the_user_has_pulled(lab, engine, registry):
    on_engine(lab, engine, "docker pull " + registry.publish("service", **{NATIVE: "old"}))
    image = registry.publish("service", **{NATIVE: "new"})
    lab.check(*DOCKER, "service", "create", "-d", "--name", "once", "--restart-condition", "none", image)
    expect(eventually(lambda: lab.shell("docker service logs --raw once")), "new")
    expect(on_engine(lab, engine, f"{RUN} {image}"), "old")


def a_build_on_the_engine_keeps_its_name(lab, engine, registry):
    image = registry.publish("built", **{NATIVE: "released"})
    on_engine(lab, engine, f"docker commit -c 'CMD echo unreleased' stranger {image}")
    expect(lab.shell(f"{RUN} --pull always {image}"), "unreleased")
    expect(on_engine(lab, engine, f"{RUN} {image}"), "unreleased")


def a_copy_serves_while_its_registry_gives_nothing(lab, engine, registry):
    image = registry.publish("copied", **{NATIVE: "copy"})
    expect(lab.shell(f"{RUN} {image}"), "copy")
    registry.is_limited = True
    expect(lab.shell(f"{RUN} {image}", on="worker1"), "copy")
    registry.is_limited = False


def a_pruned_image_is_pulled_again(lab, engine, registry):
    image = registry.publish("pruned", **{NATIVE: "back"})
    remove = f"docker rmi -f $(docker images -q {image})"
    lab.check(*DOCKER, "pull", image)
    on_engine(lab, engine, remove)
    registry.denies = True
    expect_within(lab.shell(f"docker run --rm {image}"), "removed from the real engine: pull or build it again")
    registry.denies = False
    expect(lab.shell(f"{RUN} {image}"), "back")


def make_alpine(lab, engine, release):
    """Gives the engine an image of a catalogued name, and returns its ID."""
    run = f"docker run --name maker busybox sh -c 'echo {release} >/release'"
    return on_engine(lab, engine, f"{run}; docker commit maker alpine; docker rm maker >/dev/null")


def a_shared_image_that_is_gone_gives_way_to_its_successor_with_a_notice(lab, engine, _):
    other = ["--name", "shared"]
    lab.check("up", *other, "--workers", "0", "--containers", "real", "--images", "shared", "--context", engine.host)
    run = ["exec", *other, "manager1", "docker", "run", "-q", "--rm", "alpine", "cat", "/release"]
    old = make_alpine(lab, engine, "old")
    expect(lab.check(*run), "old")
    notice = f"alpine: the nodes' version {old.removeprefix('sha256:')[:12]} is gone"
    assert notice not in lab.check("status", *other)
    eventually(lambda: not on_engine(lab, engine, f"docker ps -aq -f ancestor={old}"))
    on_engine(lab, engine, f"docker rmi -f {old}")
    make_alpine(lab, engine, "new")
    expect(lab.check(*run), "new")
    expect_within(lab.check("status", *other), notice)
    expect_within(Path(lab.root, "labs/shared/log").read_text(), notice)
    lab.check("down", *other)


def the_registrys_image_is_real_only_for_htpasswd(lab, engine, _):
    write = "echo '#!/bin/echo real' >/bin/htpasswd; chmod +x /bin/htpasswd"
    on_engine(lab, engine, f'docker run --name tool --network none busybox sh -c "{write}"')
    for command in ["docker commit tool registry:2.7.0", "docker rm tool"]:
        on_engine(lab, engine, command)
    for words in ["--entrypoint htpasswd registry:2.7.0", "registry:2.7.0 htpasswd"]:
        expect_within(lab.shell(f"{RUN} {words}"), "real /bin/htpasswd")
    expect(lab.shell(f"{RUN} --entrypoint sh registry:2.7.0 -c 'grep -qs real /bin/htpasswd || echo model'"), "model")


def a_chosen_variant_survives_a_kill(lab, engine, registry):
    image = registry.publish("variants", **{NATIVE: "native", FOREIGN: "foreign"})
    lab.check(*DOCKER, "pull", image)
    lab.check(*DOCKER, "create", "--name", "chosen", "--platform", "linux/" + FOREIGN, image)
    expect(lab.check(*DOCKER, "image", "inspect", "-f", "{{.Architecture}}", image), FOREIGN)
    lab.kill_and_wait()
    lab.check("up")
    expect(lab.shell("docker start -a chosen"), "foreign")
    (real,) = engine.ask("GET", '/containers/json?all=1&limit=1&filters={"label":["swarmlab.name=chosen"]}')
    shown = real.get("ImageManifestDescriptor", {}).get("platform", {}).get("architecture")
    expect(shown or engine.ask("GET", f"/images/{real['ImageID']}/json")["Architecture"], FOREIGN)


def end_of_task(lab, name, image, *flags):
    """Creates a service on the worker with the user's own client, and returns how its task ends."""
    placement = ["--restart-condition", "none", "--constraint", "node.role==worker"]
    lab.check("docker", "--name", "own", "service", "create", "-d", "--name", name, *placement, *flags, image)
    return eventually(lambda: ended_task(lab, name))


def ended_task(lab, name):
    state = lab.shell(f"docker service ps --format '{{{{.CurrentState}}}}' {name}").partition(" ")[0]
    return state if state in ["Complete", "Failed", "Rejected"] else None


def a_pull_has_only_the_login_of_its_request(lab, engine, registry):
    registry.login = base64.b64encode(b"ann:right").decode()
    config = Path(lab.environment["DOCKER_CONFIG"], "config.json")
    config.parent.mkdir(exist_ok=True)
    config.write_text(json.dumps({"auths": {registry.address: {"auth": registry.login}}}))
    # The server reads the configuration that it was started with.
    lab.check("stop")
    lab.check("up")
    image = registry.publish("private", **{NATIVE: "private"})
    registry.logins.clear()
    expect(end_of_task(lab, "forgotten", image), "Rejected")
    expect(registry.logins, set())
    expect(end_of_task(lab, "passed-on", image, "--with-registry-auth"), "Complete")
    # The engine has the image now, and the manager has not.
    for script in [f"docker run {image}", f"echo FROM {image} | DOCKER_BUILDKIT=0 docker build -"]:
        expect_within(lab.shell(script), "pull access denied")
    in_container = "docker run -q --rm -v /var/run/docker.sock:/s docker:cli docker -H unix:///s"
    expect_within(lab.shell(f"{in_container} pull {image}"), "pull access denied")

    lab.kill_and_wait()
    lab.check("up")
    eventually(lambda: lab.shell("docker node ls --format {{.Status}}").split() == ["Ready", "Ready"])
    to_manager = "--constraint-rm node.role==worker --constraint-add node.role==manager"
    lab.shell(f"docker service update -d {to_manager} passed-on")
    eventually(lambda: image in lab.shell("docker images"))


def the_users_own_images_need_no_login_unless_they_are_private(lab, engine, registry):
    pulled, built = registry.publish("pulled", **{NATIVE: "pulled"}), registry.address + "/unpushed"
    on_engine(lab, engine, f"docker pull {pulled}; docker commit -c 'CMD true' stranger {built}")
    expect(end_of_task(lab, "pulled", pulled), "Rejected")
    expect(end_of_task(lab, "built", built), "Complete")


def a_build_has_the_login_of_its_client(lab, engine, registry):
    for builder, step in {"classic": "RUN true", "buildkit": "RUN --mount=type=tmpfs,target=/t true"}.items():
        dockerfile = f"FROM {registry.publish(builder, **{NATIVE: builder})}\n{step}\n"
        docker = f"DOCKER_BUILDKIT={int(builder == 'buildkit')} docker"
        build = f"{docker} build -q -t private - >/dev/null 2>&1 && {RUN} private || echo FAILED"
        expect_within(lab.shell(build, text=dockerfile), "FAILED")
        lab.shell(f"docker login -u ann -p right {registry.address}")
        expect(lab.shell(build, text=dockerfile), builder)
        lab.shell(f"docker logout {registry.address}")
    image = registry.publish("outside", **{NATIVE: "outside"})
    lab.check("docker", "--name", "own", "build", "-", text=f"FROM {image}\n")
    registry.login = None


def a_rate_limit_names_docker_login(lab, engine, registry):
    image = registry.publish("limited", **{NATIVE: "never"})
    registry.is_limited = True
    expect_within(lab.shell(f"docker pull {image}"), "run `docker login`")
    del lab.environment["DOCKER_BUILDKIT"]
    for step in ["RUN true", "RUN --mount=type=tmpfs,target=/t true"]:
        built = lab.run("docker", "--name", "own", "build", "-", text=f"FROM {image}\n{step}\n")
        expect_within(built.stdout, "run `docker login`")
    registry.is_limited = False


def a_node_gets_a_new_release_and_the_user_keeps_the_tag(lab, engine, registry):
    on_engine(lab, engine, "docker pull " + registry.publish("users", **{NATIVE: "old"}))
    image = registry.publish("users", **{NATIVE: "new", FOREIGN: "foreign"})
    for flags, expected in {"": "old", "--pull": "new"}.items():
        expect(lab.shell(f"echo FROM {image} | docker build -q {flags} -t own - >/dev/null; {RUN} own"), expected)
    expect(lab.shell(f"{RUN} {image}", on="worker1"), "new")
    lab.check(*DOCKER, "pull", "--platform", "linux/" + FOREIGN, image)
    lab.shell(f"echo FROM {image} | docker build --platform linux/{FOREIGN} -", on="worker1")
    expect(on_engine(lab, engine, f"{RUN} {image}"), "old")


def main():
    isolate()
    checks = [
        a_node_and_the_engine_agree, a_service_gets_the_new_image_of_a_tag_that_the_user_has_pulled,
        a_build_on_the_engine_keeps_its_name, a_copy_serves_while_its_registry_gives_nothing,
        a_pruned_image_is_pulled_again, a_shared_image_that_is_gone_gives_way_to_its_successor_with_a_notice,
        the_registrys_image_is_real_only_for_htpasswd, a_chosen_variant_survives_a_kill,
        a_node_gets_a_new_release_and_the_user_keeps_the_tag, a_pull_has_only_the_login_of_its_request,
        the_users_own_images_need_no_login_unless_they_are_private, a_build_has_the_login_of_its_client,
        a_rate_limit_names_docker_login,
    ]
    # The BuildKit of Docker 20.10 speaks plain HTTP only to a registry that is listed with its scheme.
    with PublicRegistry() as registry, Dockerd(flags=["--insecure-registry", "http://" + registry.address]) as engine:
        with LabCommands(sys.argv[1], "--workers", "1", *engine.lab_options) as lab:
            run_checks(checks, lab, engine, registry)
        expect([name for name in outside.objects(engine)["images"] if name.startswith("swarmlab")], [])
        registry.shutdown()


if __name__ == "__main__":
    main()

"""The Dockerfile's last stage around $SWARMLAB, on a Docker of the test's own, with the lines of the documentation."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest
import urllib.parse

import desk_test
from playwright.sync_api import expect
from stage import ROOT

# isort: split
from classroom import ask, request, wait_for
from dockerd import Dockerd, isolate

GUIDE = (ROOT / "docs/guides/install.md").read_text().splitlines()
PATIENCE = 300


def documented(beginning):
    """The guide's one line that begins so."""
    [line] = [line for line in GUIDE if line.startswith(beginning)]
    return line


def build_image():
    """Builds the image on the files in $BASE_IMAGE, without the stage that compiles."""
    last_stage = "".join((ROOT / "Dockerfile").read_text().partition("FROM debian")[1:])
    subprocess.run(["docker", "import", os.environ["BASE_IMAGE"], last_stage.split()[1]], check=True)
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["sh", ROOT / "scripts/install", folder + "/image", os.environ["SWARMLAB"]], check=True)
        pathlib.Path(folder, "Dockerfile").write_text("FROM scratch AS build\nCOPY image /image\n" + last_stage)
        subprocess.run(
            ["docker", "build", "--network", "none", "-t", "swarmlab", folder], check=True,
            env=dict(os.environ, DOCKER_BUILDKIT="0"))


class Container(desk_test.Desk):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)

    def sh(self, line):
        """What a line prints on the host, which must succeed."""
        done = subprocess.run(
            line, shell=True, cwd=self.folder, stdin=subprocess.DEVNULL, capture_output=True, text=True,
            timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, f"{line}\n{done.stdout}{done.stderr}")
        return done.stdout

    def printed(self, container, pattern, count=1):
        """Waits until a container's log has a pattern so many times, and gives the last match."""
        return wait_for(lambda: re.findall(pattern, self.sh(f"docker logs {container}"))[count - 1:])[-1]

    def stop(self, container):
        """Stops a container, and gives its exit code."""
        self.sh(f"docker stop -t 60 {container}")
        return int(self.sh(f"docker wait {container}"))

    def do_step(self):
        """Answers the questions of the lesson's current step, and runs its blocks."""
        blocks = self.page.locator(".lesson-block")
        question = self.page.locator(".lesson-question.is-open")
        done = 0
        while done < blocks.count() or question.count():
            if done < blocks.count():
                blocks.nth(done).get_by_role("button").first.click()
                expect(blocks.nth(done).locator(".lesson-state")).to_have_text("Done")
                done += 1
            else:
                key = question.first.get_attribute("aria-labelledby")
                question.first.locator(".lesson-option").first.click()
                self.click("Answer")
                expect(self.page.locator(f".is-open[aria-labelledby='{key}']")).to_have_count(0)

    def do_lesson_100(self):
        self.shows(".lesson-title", "Nodes, services and tasks")
        for title in ["Nodes", "A service and its tasks", "A container dies", "Reading inspect"]:
            self.shows(".lesson-text", title)
            self.do_step()
            self.page.locator(".lesson-next").click()
        self.page.get_by_role("tab", name="manager1").click()
        for title, command in [
                ("more visitors", "docker service scale web=5"),
                ("fast disk", "docker service create --name cache --constraint node.hostname==worker2 redis:alpine")]:
            self.shows(".lesson-text", title)
            self.prompts()
            self.type(command)
            self.shows(".lesson-exercise", "Solved")
            self.page.locator(".lesson-next").click()
        self.shows(".lesson-footer", "2 of 2 exercises solved")

    def test_a_student_does_a_lesson_and_finds_it_after_a_restart(self):
        self.sh(documented("docker run -d --name lab"))
        self.addCleanup(self.sh, "docker rm -f lab")
        address = self.printed("lab", r"Dashboard: +(\S+)")
        for path in ["/", "/lab/dashboard/about", "/lab/" + "0" * 24 + "/about"]:
            with request("http://127.0.0.1:8700" + path) as response:
                self.assertEqual(response.status, 403, path)

        page = self.new_page("http://127.0.0.1:8700/")
        page.on("dialog", lambda question: question.accept())
        page.goto(address)
        self.click("Lessons")
        self.click("100 Nodes, services and tasks")
        self.do_lesson_100()
        with page.expect_popup() as opened:
            page.locator("#ports a").click()
        expect(opened.value.locator("h1")).to_have_text("It works!")

        self.sh(documented("docker cp"))
        list_nodes = documented("DOCKER_HOST=")
        self.assertEqual(self.sh(list_nodes + " --format '{{.Hostname}}'"), "manager1\nworker1\nworker2\n")
        self.assertNotIn(" Z ", self.sh("docker exec lab sh -c 'cat /proc/[0-9]*/stat; true'"))

        list_services = list_nodes.replace("node ls", "service ls --format '{{.Name}} {{.Replicas}}'")
        # The gateway must keep its ports when the lab publishes the same numbers.
        self.sh(list_nodes.replace("node ls", "service update -d --publish-add 8700:80 --publish-add 2376:80 web"))
        self.assertEqual(self.stop("lab"), 0)
        # A restart, a kill, and a new container on the same volume.
        starts = ["docker start lab", "docker restart -t 0 lab", "docker rm -f lab; " + documented("docker run -d")]
        for line, count in zip(starts, [2, 3, 1], strict=True):
            self.sh(line)
            self.assertEqual(self.printed("lab", r"Dashboard: +(\S+)", count), address)
            wait_for(lambda: self.sh(list_services) == "cache 1/1\nweb 5/5\n")
        page.reload()
        self.click("7. What to remember")
        self.shows(".lesson-footer", "2 of 2 exercises solved")

    def test_experiment_plan_and_explain_work_on_a_strangers_private_folder(self):
        shutil.copy(ROOT / "Tests/Data/Experiments/three-replicas.yml", self.folder / "stack.yml")
        shutil.copy(ROOT / "Tests/Data/Captures/format-2.json", self.folder / "swarm.json")
        self.sh("chown -R 4321:4321 . && chmod -R go= .")
        as_owner = "id() { echo 4321; }; " + documented("docker run --rm")
        self.sh(as_owner + " --seeds 1")
        self.assertIn("<testsuite", (self.folder / "report.xml").read_text())
        self.assertEqual((self.folder / "report.xml").stat().st_uid, 4321)
        swarmlab = as_owner.partition(" experiment")[0]
        self.assertIn("web", self.sh(swarmlab + " plan --from swarm.json service scale web=3"))
        self.assertIn("/srv/absent", self.sh(swarmlab + " explain --from swarm.json"))

    def test_a_job_script_has_a_shell_tools_and_certificates(self):
        (self.folder / "job.sh").write_text(
            "set -eo pipefail\n"
            "swarmlab up --workers 0 >/dev/null\n"
            "swarmlab shell manager1 -c 'docker node ls' | awk '/Leader/ { print $3 }'\n"
            "swarmlab docker import - files:1 </src/files.tbz | cut -d : -f 1\n"
            "grep -q 'BEGIN CERTIFICATE' /usr/lib/ssl/cert.pem\n"
            "cd /usr/share/doc && ls {libc6,libssl3*,bash,swarmlab}/copyright | wc -l\n")
        self.sh("tar -cjf files.tbz job.sh && chmod -R a+rX .")
        # GitLab clears the entry point, and feeds the script to the shell.
        printed = self.sh('docker run --rm -i -v "$PWD:/src" --entrypoint "" swarmlab sh -c "exec bash" <job.sh')
        self.assertEqual(printed, "manager1\nsha256\n4\n")

    def test_docker_stop_ends_any_command(self):
        self.sh("docker run -d --name plain swarmlab")
        self.printed("plain", "1 manager and 3 workers")
        self.assertEqual(self.stop("plain"), 0)
        self.sh("docker run -d --name storm swarmlab chaos storm --verbose --count 10000")
        wait_for(lambda: self.sh("docker logs storm 2>&1"))
        self.assertEqual(self.stop("storm"), 143)

    def test_a_class_survives_a_restart(self):
        self.sh("docker run -d --name class -p 127.0.0.1:8701:8700 swarmlab "
                "class up --foreground --json --listen 0.0.0.0:8700 --url http://127.0.0.1:8701")
        join = json.loads(self.printed("class", "{.*}"))["joinURL"]
        own = urllib.parse.urljoin(join, ask(join, {"name": "Ada"})[1]["lab"])
        self.assertEqual(ask(own + "chaos", {"words": ["kill", "worker1"]})[0], 200)
        self.assertEqual(self.stop("class"), 0)
        self.sh("docker start class")
        self.assertEqual(json.loads(self.printed("class", "{.*}", 2))["joinURL"], join)
        self.assertTrue(ask(own + "chaos", {"words": ["kill", "worker1"]})[1]["moot"])
        self.assertEqual(self.stop("class"), 0)

    def test_real_containers_run_on_the_engine_whose_socket_is_mounted(self):
        guide = (ROOT / "docs/guides/real-containers.md").read_text()
        start, clean_up = re.findall(r"(?m)^docker (?:run -d --name|exec) real .*", guide)
        (self.folder / "Dockerfile").write_text(guide.split("```dockerfile\n")[1].partition("```")[0])
        self.sh("ln -sf ${DOCKER_HOST#unix://} /var/run/docker.sock")

        def on_manager(line):
            return self.sh(f"docker exec real swarmlab shell manager1 -c '{line}'")

        self.sh(start + " --node-image test-node")
        self.addCleanup(self.sh, "docker rm -f real; true")
        self.printed("real", "Dashboard")
        on_manager("docker build -q -t hello . && docker push -q hello")
        on_manager("docker service create -q --name hello -p 8000:8000 hello")
        fetch = "curl -s -m 5 localhost:8000; true"
        wait_for(lambda: self.sh(fetch) == "Hello from a real container\n")

        # A real container that mounts its node's socket must see the simulated swarm.
        with_socket = "docker run --rm -u 0 -v /var/run/docker.sock:/s --entrypoint curl swarmlab -sS --unix-socket /s"
        services = json.loads(on_manager(with_socket + " http://localhost/services"))
        self.assertEqual([service["Spec"]["Name"] for service in services], ["hello"])

        self.sh("docker restart -t 0 real")
        wait_for(lambda: self.sh(fetch) == "Hello from a real container\n")
        self.sh(clean_up)
        self.assertEqual(self.sh("docker ps -aq -f label=swarmlab.lab; docker volume ls -q -f name=swarmlab-"), "")

    def test_a_node_is_a_real_machine_on_the_engine_whose_socket_is_mounted(self):
        guide = (ROOT / "docs/guides/real-containers.md").read_text()
        start, clean_up = re.findall(r"(?m)^docker (?:run -d --name|exec) real .*", guide)
        self.sh("ln -sf ${DOCKER_HOST#unix://} /var/run/docker.sock")
        self.sh(start + " --node-image test-node")
        self.addCleanup(self.sh, "docker rm -f real; true")
        self.printed("real", "Dashboard")
        printed = self.sh("docker exec real swarmlab exec manager1 sh -c 'git --version; docker node ls'")
        self.assertRegex(printed, r"(?s)git version.*Leader")
        self.sh(clean_up)

    def test_the_readme_works_in_the_container(self):
        readme = (ROOT / "README.md").read_text()
        self.sh(re.search(r"(?m)^docker run .*", readme)[0].replace("swarmlab:/data", "readme:/data"))
        self.addCleanup(self.sh, "docker rm -f lab")
        self.printed("lab", "Dashboard")
        section = readme.partition("Point `docker` at the manager")[2].replace("./swarmlab", "swarmlab")
        blocks = (re.findall(r"(?m)^\$ (.*)", block) for block in section.split("```console")[1:])
        serve, fail, lesson, tutorial, experiment = blocks

        def inside(lines):
            (self.folder / "typed").write_text("\n".join(lines))
            return self.sh('docker exec lab bash -ec "$(cat typed)"')

        self.assertIn("Welcome to nginx", inside(serve))
        self.assertIn("Welcome to nginx", self.sh(serve[-1]))
        self.assertIn("worker2 is down", inside(fail))
        link = inside(["sleep 3", *lesson[:-1]]).split()[-1]
        self.assertEqual(self.printed("lab", r"Dashboard: +(\S+)", 2), link)
        self.assertEqual(ask(link + "chaos", {"words": ["kill", "worker1"]})[0], 200)
        self.assertIn("OpenSSH", inside([lesson[-1], "ssh -V 2>&1"]))
        self.assertIn(" 0 failed", inside(tutorial))
        self.assertIn("Holds: ", inside(experiment))

    def test_ssh_starts_for_a_user_that_the_image_lacks(self):
        as_stranger = "id() { echo 4321; }; "
        self.sh(as_stranger + documented('echo "me:'))
        start = documented("docker run -u").replace("~/.ssh", '"$PWD"').partition(" capture")[0]
        only_ssh = start.removesuffix("swarmlab") + "--entrypoint ssh swarmlab -F none -G manager1"
        self.assertIn("user me\n", self.sh(as_stranger + only_ssh))


if __name__ == "__main__":
    isolate()
    with Dockerd() as engine:
        os.environ.update(DOCKER_HOST=engine.host, DOCKER_CONFIG=engine.root + "/client")
        build_image()
        unittest.main()

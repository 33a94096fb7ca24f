"""Runs Docker's CLI 29 against labs of both engine versions. SWARMLAB names the binary."""

import json
import os
import shlex
import subprocess
import unittest

from lab import Lab

STACK = "services: {web: {image: 'nginx:alpine', deploy: {replicas: 2}}}"
SWAP = "service create -d --name swap --limit-memory 64m --memory-swap 32m nginx:alpine"


class CLI29Test(unittest.TestCase):
    def start_lab(self, version: str) -> None:
        """Starts a swarm with a stack and a container."""
        self.lab = Lab(os.environ["SWARMLAB"], "--workers", "1", "--engine-version", version)
        self.addCleanup(self.lab.remove)
        self.lab.environment["DOCKER_HOST"] = "unix://" + self.lab.node().path
        self.lab.environment["DOCKER_CONFIG"] = self.lab.root + "/docker"
        self.assertRegex(self.docker("--version"), "^Docker version 29")
        self.docker("stack deploy --detach=true -c - shop", text=STACK)
        self.docker("run -d --name box -v data:/data nginx:alpine")
        self.lab.verb("clock", "advance", "1m")
        self.assertEqual(self.docker("service ls --format {{.Replicas}}"), "2/2\n")

    def docker(self, line: str, status: int = 0, text: str = "", built_in: bool = False) -> str:
        """Runs a command, checks its exit status and returns what it printed."""
        program = [self.lab.binary, "docker"] if built_in else ["docker"]
        done = subprocess.run(
            program + shlex.split(line),
            env=self.lab.environment,
            input=text,
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )
        self.assertEqual(done.returncode, status, f"{line}: {done.stderr}")
        return done.stderr if status else done.stdout

    def test_it_falls_back_to_the_api_of_28(self) -> None:
        self.start_lab("28.5")
        self.assertEqual(self.docker("version -f '{{.Server.Version}} {{.Client.APIVersion}}'"), "28.5.2 1.51\n")
        self.assertEqual(self.docker("inspect -f {{.NetworkSettings.IPAddress}} box"), "172.17.0.2\n")
        self.assertIn("requires API version 1.52", self.docker(SWAP, status=1))
        self.assertIn("Local Volumes 1 1", self.docker("system df --format '{{.Type}} {{.TotalCount}} {{.Active}}'"))

    def test_it_reads_the_api_of_29(self) -> None:
        self.start_lab("29")
        self.assertEqual(self.docker("version -f '{{.Server.Version}} {{.Server.MinAPIVersion}}'"), "29.7.2 1.40\n")
        self.assertIn("map has no entry", self.docker("inspect -f {{.NetworkSettings.IPAddress}} box", status=1))
        self.assertIn("failed to resolve reference", self.docker("pull nginx:nosuchtag", status=1))
        self.assertIn("Local Volumes 1 1", self.docker("system df --format '{{.Type}} {{.TotalCount}} {{.Active}}'"))
        self.assertIn("└─ linux/amd64", self.docker("images --tree"))
        self.docker(SWAP)
        [service] = json.loads(self.docker("service inspect swap"))
        self.assertEqual(service["Spec"]["TaskTemplate"]["Resources"]["SwapBytes"], 32 << 20)

    def test_the_built_in_cli_prints_the_same_on_29(self) -> None:
        self.start_lab("29")
        self.docker("pull redis:7")
        self.docker("tag redis:7 cache")
        self.docker("commit box")
        for line in [
            "images",
            "images --all",
            "images --tree",
            "images -q",
            "image inspect -f '{{.Config.User}} {{.Config.Cmd}} {{.Author}}' nginx:alpine",
            "network inspect -f '{{json .Status}}' shop_default bridge host",
            "network ls",
            "ps --format 'table {{.Names}}\t{{.HealthStatus}}'",
            "system df",
        ]:
            with self.subTest(line):
                self.assertEqual(self.docker(line, built_in=True), self.docker(line))

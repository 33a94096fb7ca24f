"""Tests `swarmlab images lock` against a real registry on loopback: registry.py SWARMLAB UNPACKED_PACKAGES"""

import base64
import hashlib
import http.server
import json
import os
import re
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
from pathlib import Path

SWARMLAB = sys.argv[1]
TOOLS = Path(sys.argv[2])
BINDING = Path(__file__).resolve().parents[2] / "Sources/Clients/RegistryClient/LibCurl.swift"
LOGIN = base64.b64encode(b"ann:secret").decode()
HTPASSWD = "ann:$2b$04$M/GZJmQ/.Xkl9DiRQrmgVO7VE6dq24GgyfPq6ng/eW1syjPeFFAp2\n"
OCI = "application/vnd.oci.image"
# The C types of the Swift declarations in the binding.
FUNCTION_TYPES = {
    "curl_easy_init": "CURL *(*)(void)",
    "curl_easy_setopt": "CURLcode (*)(CURL *, CURLoption, ...)",
    "curl_easy_getinfo": "CURLcode (*)(CURL *, CURLINFO, ...)",
    "curl_easy_reset": "void (*)(CURL *)",
    "curl_easy_perform": "CURLcode (*)(CURL *)",
    "curl_easy_cleanup": "void (*)(CURL *)",
    "curl_slist_append": "struct curl_slist *(*)(struct curl_slist *, const char *)",
    "curl_slist_free_all": "void (*)(struct curl_slist *)",
}


def check_declarations():
    source = BINDING.read_text()
    constants = re.findall(r"static let (CURL\w+): Int32 = ([\d_]+)", source)
    functions = re.findall(r'find\("(\w+)"\)', source)
    assert constants and sorted(functions) == sorted(FUNCTION_TYPES)
    claims = [f"{name} == {int(value)}" for name, value in constants]
    claims += [f"__builtin_types_compatible_p(__typeof__(&{name}), {FUNCTION_TYPES[name]})" for name in functions]
    claims += [f"sizeof({name}) == sizeof(int)" for name in ["CURLcode", "CURLoption", "CURLINFO"]]
    program = "#include <curl/curl.h>\n" + "".join(f'_Static_assert({claim}, "");\n' for claim in claims)
    include = next(TOOLS.glob("usr/include/**/curl/curl.h")).parents[1]
    subprocess.run(["clang", "-fsyntax-only", "-I", include, "-x", "c", "-"], input=program, text=True, check=True)


def swarmlab(*arguments, status=0):
    result = subprocess.run([SWARMLAB, *arguments], capture_output=True, text=True, timeout=300, check=False)
    output = result.stdout + result.stderr
    assert result.returncode == status, f"{arguments}: exit {result.returncode}\n{output}"
    return output


def expect(text, output):
    assert text in output, f"{text!r} is not in:\n{output}"


def start_registry(address):
    request = "openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=test -keyout key.pem -out cert.pem"
    subprocess.run([*request.split(), "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
    Path("htpasswd").write_text(HTPASSWD)
    settings = {
        "version": "0.1",
        "storage": {"inmemory": {}},
        "http": {"addr": address, "tls": {"certificate": "cert.pem", "key": "key.pem"}},
        "auth": {"htpasswd": {"realm": "test", "path": "htpasswd"}},
    }
    Path("registry.yml").write_text(json.dumps(settings))
    command = [TOOLS / "usr/bin/docker-registry", "serve", "registry.yml"]
    return subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def push_images(address):
    """Pushes shop/api:1 with a health check and shop/api:2 with a volume, each for two platforms."""
    context = ssl.create_default_context(cafile="cert.pem")
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    base = f"https://{address}/v2/"

    def send(method, url, body=None, kind="application/octet-stream"):
        headers = {"Authorization": "Basic " + LOGIN, "Content-Type": kind}
        return opener.open(urllib.request.Request(url, body, headers, method=method), timeout=60)

    def put(document, kind, tag=None):
        body = json.dumps(document).encode()
        digest = "sha256:" + hashlib.sha256(body).hexdigest()
        if kind == "config":
            location = send("POST", base + "shop/api/blobs/uploads/").headers["Location"]
            send("PUT", f"{location}&digest={digest}", body)
        else:
            send("PUT", f"{base}shop/api/manifests/{tag or digest}", body, f"{OCI}.{kind}.v1+json")
        return {"mediaType": f"{OCI}.{kind}.v1+json", "digest": digest, "size": len(body)}

    for _ in range(600):
        try:
            send("GET", base)
            break
        except OSError:
            time.sleep(0.1)
    health = {"Healthcheck": {"Test": ["CMD-SHELL", "check --token hunter2 || exit 1"], "Interval": 60 * 10**9}}
    for tag, settings in [("1", health), ("2", {"Volumes": {"/data": {}}})]:
        entries = []
        for architecture in ["arm64", "amd64"]:
            platform = {"os": "linux", "architecture": architecture}
            config = put({**platform, "config": {"Env": ["API_KEY=hunter2"], **settings}}, "config")
            manifest = {"schemaVersion": 2, "mediaType": f"{OCI}.manifest.v1+json", "config": config, "layers": []}
            entries.append({**put(manifest, "manifest"), "platform": platform})
        put({"schemaVersion": 2, "mediaType": f"{OCI}.index.v1+json", "manifests": entries}, "index", tag)


def write_stack(image):
    Path("stack.yml").write_text(f"services:\n  api: {{image: '{image}', ports: ['80:3000']}}\n")


def check_private_images(address):
    lock = ["images", "lock", "-c", "stack.yml"]
    write_stack(f"{address}/shop/api:1")
    expect("certs.d", swarmlab(*lock, status=1))
    Path(f"docker/certs.d/{address}").mkdir(parents=True)
    shutil.copy("cert.pem", f"docker/certs.d/{address}/ca.crt")
    expect("docker login", swarmlab(*lock, status=1))
    Path("docker/config.json").write_text(json.dumps({"auths": {address: {"auth": LOGIN}}}))
    swarmlab(*lock)
    swarmlab(*lock, "--check")
    text = Path("images.lock.json").read_text()
    assert json.loads(text)["images"][0]["platforms"] == ["linux/amd64", "linux/arm64"]
    assert not any(secret in text for secret in ["hunter2", "secret", LOGIN]), text

    experiment = ["experiment", "-c", "stack.yml", "--seeds", "1", "--fault", "kill-task s_api.1"]
    experiment += ["--managers", "1", "--workers", "1", "--max-outage", "30s"]
    locked = ["--image-lock", "images.lock.json"]
    swarmlab(*experiment)
    swarmlab(*experiment, *locked, status=1)
    check_lab(f"{address}/shop/api:1", locked)
    write_stack(f"{address}/shop/api:2")
    expect("is stale", swarmlab(*experiment, *locked))
    swarmlab(*lock, "--check", status=1)
    swarmlab(*lock)
    expect("without its data", swarmlab(*experiment, *locked, status=1))
    expect("read from the image: VOLUME /data", swarmlab("experiment", "-c", "stack.yml", *locked, "--describe"))
    write_stack(f"{address}/shop/api:3")
    expect("no such image", swarmlab(*lock, status=1))


def check_lab(image, locked):
    """A lab and its copies pull the locked image, although its registry is not in the lab."""
    try:
        swarmlab("up", "--workers", "0", "--speed", "50", *locked)
        swarmlab("fork", "copy")
        swarmlab("save", "saved.swarmlab")
        swarmlab("up", "--name", "saved", "--from", "saved.swarmlab")
        swarmlab("stop")
        swarmlab("up")
        script = f"docker pull -q {image} && docker image inspect -f '{{{{json .Config.Healthcheck}}}}' {image}"
        for name in ["lab", "copy", "saved"]:
            swarmlab("clock", "resume", "--name", name)
            expect("60000000000", swarmlab("exec", "--name", name, "manager1", "sh", "-c", script))
    finally:
        for name in ["lab", "copy", "saved"]:
            subprocess.run([SWARMLAB, "down", "--name", name], capture_output=True, timeout=300, check=False)


class FaultyRegistry(http.server.BaseHTTPRequestHandler):
    """Speaks plain HTTP. It redirects to an answer that is too large, or gives none."""

    timeout = 5

    def handle(self):
        if self.connection.recv(1, socket.MSG_PEEK) == b"G":
            super().handle()
        else:
            self.connection.recv(65536)
            self.connection.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")

    def do_GET(self):
        if self.path.endswith("slow"):
            self.connection.recv(1)
            return
        self.send_response(200 if self.path == "/huge" else 307)
        self.send_header("Location", "/huge")
        self.end_headers()
        if self.path == "/huge":
            self.wfile.write(b" " * ((4 << 20) + 1))

    def log_message(self, *_):
        pass


def check_limits():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), FaultyRegistry) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        for tag, limit, message in [("huge", "60s", "larger than the limit"), ("slow", "1s", "timed out")]:
            write_stack(f"127.0.0.1:{server.server_port}/app:{tag}")
            expect(message, swarmlab("images", "lock", "-c", "stack.yml", "--timeout", limit, status=1))
        server.shutdown()


def main():
    check_declarations()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        os.environ.pop("SWARMLAB_LAB", None)
        os.environ.update(HOME=folder, SWARMLAB_HOME=f"{folder}/home", XDG_RUNTIME_DIR=folder)
        os.environ.update(DOCKER_CONFIG=f"{folder}/docker", DOCKER_HOST=f"unix://{folder}/none.sock")
        with socket.create_server(("127.0.0.1", 0)) as probe:
            address = f"127.0.0.1:{probe.getsockname()[1]}"
        registry = start_registry(address)
        try:
            push_images(address)
            check_private_images(address)
        finally:
            registry.kill()
            registry.wait()
        check_limits()
    print("registry: passed")


if __name__ == "__main__":
    main()

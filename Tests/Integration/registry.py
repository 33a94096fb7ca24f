"""Tests `swarmlab images lock` against a real registry on loopback: registry.py SWARMLAB UNPACKED_PACKAGES"""

import base64
import hashlib
import http.server
import json
import os
import re
import select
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

SWARMLAB = Path(sys.argv[1]).resolve()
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


def swarmlab(*arguments, status=0, variables=None):
    environment = {**os.environ, **(variables or {})}
    command = [SWARMLAB, *arguments]
    result = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=300, check=False)
    output = result.stdout + result.stderr
    assert result.returncode == status, f"{arguments}: exit {result.returncode}\n{output}"
    return output


def expect(text, output):
    assert text in output, f"{text!r} is not in:\n{output}"


def start_registry(address):
    request = "openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=test -keyout key.pem -out cert.pem"
    names = "subjectAltName=IP:127.0.0.1,DNS:registry.test"
    subprocess.run([*request.split(), "-addext", names], check=True, capture_output=True)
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
    # On loopback, any certificate is accepted.
    expect("docker login", swarmlab(*lock, status=1))
    Path("docker").mkdir()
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
    # A new tag is assumed to have the slow health check of the locked one.
    expect("is stale", swarmlab(*experiment, *locked, status=1))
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
        check_engine(image)
    finally:
        for name in ["lab", "copy", "saved"]:
            subprocess.run([SWARMLAB, "down", "--name", name], capture_output=True, timeout=300, check=False)


def check_engine(image):
    """The lab's manager is the engine that has the image, and then the swarm that is planned on."""
    host = re.search(r"DOCKER_HOST=['\"]?([^'\"\s]+)", swarmlab("env", "manager1"))[1]
    context = Path("docker/contexts/meta") / hashlib.sha256(b"prod").hexdigest()
    context.mkdir(parents=True)
    (context / "meta.json").write_text(json.dumps({"Name": "prod", "Endpoints": {"docker": {"Host": host}}}))
    lock = ["images", "lock", "--context", "prod", "-o", "engine.json"]
    expect("does not have it", swarmlab(*lock, image, "shop/absent:1", status=1))
    [entry] = json.loads(Path("engine.json").read_text())["images"]
    assert entry["from"] == "engine" and entry["healthCheck"]["interval"] == "1m0s", entry

    swarmlab("exec", "manager1", "docker", "service", "create", "--name", "api", "-p", "80:3000", "shop/old:1")
    swarmlab("exec", "manager1", "docker", "rmi", image)
    plan = ["plan", "--context", "prod", "--seeds", "1", "--max-outage", "30s"]
    update = ["service", "update", "--image", image, "api"]
    expect("Cannot tell", swarmlab(*plan, *update, status=2))
    # A registry on loopback is another one on each node, so its answer confirms nothing.
    plan += ["--assume", f"image:{image}", "--assume", "setting:api:image"]
    swarmlab(*plan, *update)
    swarmlab("images", "lock", "-o", "other.json", image.removesuffix(":1") + ":2")
    expect("is stale", swarmlab(*plan, "--image-lock", "other.json", *update))
    assert "stale" not in swarmlab(*plan, "--image-lock", "images.lock.json", *update, status=1)


class Proxy(http.server.BaseHTTPRequestHandler):
    """Leads every tunnel to the registry, so that its name need not resolve."""

    registry_port = 0

    def do_CONNECT(self):
        self.send_response(200)
        self.end_headers()
        with socket.create_connection(("127.0.0.1", self.registry_port)) as registry:
            while ready := select.select([self.connection, registry], [], [], 60)[0]:
                data = ready[0].recv(65536)
                if not data:
                    return
                (self.connection if ready[0] is registry else registry).sendall(data)

    def log_message(self, *_):
        pass


def check_proxy_and_credential_helper(address):
    Proxy.registry_port = int(address.split(":")[1])
    Path("docker/config.json").write_text(json.dumps({"credHelpers": {"registry.test": "test"}}))
    helper = Path("docker-credential-test")
    helper.write_text("""#!/bin/sh\n[ "$(cat)" = registry.test ] && echo '{"Username":"ann","Secret":"secret"}'\n""")
    helper.chmod(0o755)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        variables = {
            "HTTPS_PROXY": f"http://127.0.0.1:{proxy.server_port}",
            "PATH": f"{Path.cwd()}:{os.environ['PATH']}",
        }
        lock = ["images", "lock", "-o", "proxied.json", "registry.test/shop/api:2"]
        expect("certs.d/registry.test", swarmlab(*lock, status=1, variables=variables))
        swarmlab(*lock, "--insecure-registry", "registry.test", variables=variables)
        swarmlab(*lock, variables={**variables, "SSL_CERT_FILE": "cert.pem"})
        Path("docker/certs.d/registry.test").mkdir(parents=True)
        shutil.copy("cert.pem", "docker/certs.d/registry.test/ca.crt")
        swarmlab(*lock, variables=variables)
        proxy.shutdown()
    assert json.loads(Path("proxied.json").read_text())["images"][0]["volumes"] == ["/data"]


class PlainProxy(http.server.BaseHTTPRequestHandler):
    """Opens no tunnel. It plays a registry without TLS, its token server, and the store to which it redirects."""

    asked = []

    def do_CONNECT(self):
        self.asked.append("CONNECT " + self.path)
        self.send_error(502)

    def do_GET(self):
        host = self.headers["Host"]
        self.asked.append(host)
        if host == "auth.test":
            self.reply(200, b'{"token": "t"}')
        elif host == "store.test":
            self.reply(404)
        elif self.headers["Authorization"]:
            self.reply(307, header=("Location", "http://store.test/manifest"))
        else:
            self.reply(401, header=("WWW-Authenticate", 'Bearer realm="http://auth.test/token"'))

    def reply(self, status, body=b"", header=("Content-Type", "application/json")):
        self.send_response(status)
        self.send_header(*header)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def check_which_requests_use_the_proxy():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), PlainProxy) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{proxy.server_port}"

        def asked(**variables):
            PlainProxy.asked.clear()
            lock = ["images", "lock", "-o", "plain.json", "r.corp.test/app", "--insecure-registry", "r.corp.test"]
            swarmlab(*lock, status=1, variables=variables)
            return PlainProxy.asked

        both = {"HTTP_PROXY": url, "HTTPS_PROXY": url}
        everything = ["CONNECT r.corp.test:443", "r.corp.test", "auth.test", "r.corp.test", "store.test"]
        assert asked(**both) == everything
        assert asked(**both, NO_PROXY="*.corp.test") == []
        assert asked(**both, NO_PROXY="r.corp.test:443") == everything[1:]
        assert asked(**both, NO_PROXY="auth.test") == everything[:2]
        assert asked(**both, NO_PROXY="store.test:80") == everything[:4]
        # libcurl's own rules would bypass the proxy here.
        assert asked(**both, NO_PROXY=".r.corp.test") == everything
        assert asked(ALL_PROXY=url) == []
        proxy.shutdown()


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
        for name in list(os.environ):
            if name in ["SWARMLAB_LAB", "DOCKER_AUTH_CONFIG"] or name.lower().endswith("_proxy"):
                del os.environ[name]
        os.environ.update(HOME=folder, SWARMLAB_HOME=f"{folder}/home", XDG_RUNTIME_DIR=folder)
        os.environ.update(DOCKER_CONFIG=f"{folder}/docker", DOCKER_HOST=f"unix://{folder}/none.sock")
        with socket.create_server(("127.0.0.1", 0)) as probe:
            address = f"127.0.0.1:{probe.getsockname()[1]}"
        registry = start_registry(address)
        try:
            push_images(address)
            check_private_images(address)
            check_proxy_and_credential_helper(address)
        finally:
            registry.kill()
            registry.wait()
        check_which_requests_use_the_proxy()
        check_limits()
    print("registry: passed")


if __name__ == "__main__":
    main()

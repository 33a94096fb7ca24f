"""mock_engine.py SOCKET LOG [SWARM_STATE]: a fake engine that has the image `app`, one password, and starts nothing.

Each request becomes a line of LOG, which is created once the socket listens. It ends with the process that started it.
It is too old for machines, unless a file LOG.recent exists.
"""

import base64
import json
import os
import platform
import re
import socketserver
import sys
from http.server import BaseHTTPRequestHandler
from urllib.parse import parse_qs

IMAGE = {"Id": "sha256:" + "a" * 64, "RepoTags": ["app:latest"], "Config": {"Cmd": ["app"]}}
ARCHITECTURE = "amd64" if platform.machine() == "x86_64" else "arm64"


def response(path, query, body):
    if path == "/version":
        version = "1.51" if os.path.exists(sys.argv[2] + ".recent") else "1.44"
        return 200, {"ApiVersion": version, "Os": "linux", "Arch": ARCHITECTURE}
    if path == "/info":
        return 200, {"Swarm": {"LocalNodeState": sys.argv[3] if sys.argv[3:] else "inactive"}}
    if path == "/auth":
        if json.loads(body)["password"] == "right":
            return 200, {"Status": "Login Succeeded"}
        return 401, {"message": "unauthorized: incorrect username or password"}
    if path == "/build":
        return 200, {"errorDetail": {"message": "toomanyrequests: no pulls are left"}}
    if path == "/images/json":
        return 200, [] if "filters" in query else [IMAGE]
    if path == "/volumes" and "name" in query:
        return 500, {"message": "the mock engine cannot tell whether it has a volume"}
    if path in ("/containers/json", "/volumes"):
        return 200, []
    if path in ("/images/app:latest/json", f"/images/{IMAGE['Id']}/json"):
        return 200, IMAGE
    if path.endswith("/tag") or "fromSrc" in query:
        return 200, {"status": "sha256:" + "b" * 64}
    if path == "/containers/create":
        return 201, {"Id": "c" * 64}
    return 404, {"message": "the mock engine starts nothing"}


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def answer(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path, _, query = re.sub(r"^/v1\.\d+", "", self.path).partition("?")
        header = "X-Registry-Config" if path == "/build" else "X-Registry-Auth"
        login = base64.urlsafe_b64decode(self.headers.get(header, "")).decode()
        with open(sys.argv[2], "a") as log:
            print(self.command, path, body.decode() if body.startswith(b"{") else login, file=log)
            if path == "/build":
                print("buildargs", *parse_qs(query).get("buildargs", []), file=log)
        status, document = response(path, query, body)
        text = json.dumps(document).encode() + b"\n"
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text)

    do_GET = do_POST = do_DELETE = answer


parent = os.getppid()
with socketserver.ThreadingUnixStreamServer(sys.argv[1], Handler) as server:
    server.timeout = 1
    open(sys.argv[2], "w").close()
    while os.getppid() == parent:
        server.handle_request()

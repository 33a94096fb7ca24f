"""Builds a small web program of any language into an image, starts it, and asks for its page."""
import json
import shlex
from dataclasses import dataclass, field

from use import Use, on

GREETING = "Good morning"


@dataclass
class Program:
    base_image: str
    port: int
    # Where it answers with the greeting.
    path: str = "/"
    command: str = ""
    files: dict[str, str] = field(default_factory=dict)
    variables: dict[str, str] = field(default_factory=dict)
    # The Dockerfile's instructions after the files have been copied.
    build_steps: list[str] = field(default_factory=list)


def deploy(use: Use, program: Program) -> None:
    greeting = use.edited(GREETING)
    for path, text in program.files.items():
        use.write(f"app/{path}", text.replace(GREETING, greeting))
    program.variables = {name: value.replace(GREETING, greeting) for name, value in program.variables.items()}
    folder = use.choose("folder", ["/app", "/usr/src/app"])
    dockerfile = [f"FROM {program.base_image}", f"WORKDIR {folder}", "COPY . .", *program.build_steps]
    variables = [f"{name}={value}" for name, value in program.variables.items()]
    if use.maybe("variables in the image"):
        dockerfile += [f'ENV {name}="{value}"' for name, value in program.variables.items()]
        variables = []
    if use.choose("EXPOSE", [True, True, True, False]):
        dockerfile.append(f"EXPOSE {program.port}")
    dockerfile += start_instructions(use, program.command)
    use.write("app/Dockerfile", "\n".join(dockerfile))

    use.start_lab("--workers 0")
    # A stack's tasks are replaced only if the name of their image changes.
    image = use.edited("greeter:1")
    use.run(f"swarmlab docker build -t {image} app")
    start(use, image, f"18090:{program.port}", variables)
    use.settle()
    request = on("manager1", f"curl -fsS 127.0.0.1:18090{program.path}")
    use.check("answers", f"page=$({request})")
    is_marked = on("manager1", f"curl -fsSi 127.0.0.1:18090{program.path} | grep -i '^X-Swarmlab-Model:'")
    gap_test = f"{is_marked} && swarmlab status | grep -e stand-in"
    use.check("shows its page", f"echo \"$page\" | grep '{greeting}'", gap_test=gap_test)


def start_instructions(use: Use, command: str) -> list[str]:
    words = ["sh", "-c", command] if "$" in command else shlex.split(command)
    form = use.choose("start", ["CMD", "shell form", "ENTRYPOINT", "script", "wrapper"])
    if form == "CMD":
        return [f"CMD {json.dumps(words)}"]
    if form == "shell form":
        return [f"CMD {command}"]
    if form == "ENTRYPOINT":
        return [f"ENTRYPOINT {json.dumps(words[:1])}", f"CMD {json.dumps(words[1:])}"]
    if form == "script":
        use.write("app/start.sh", f"#!/bin/sh\nset -e\necho Starting\nexec {command}")
        return ['CMD ["sh", "start.sh"]']
    use.write("app/entrypoint.sh", '#!/bin/sh\nmkdir -p /tmp/cache\nexec "$@"')
    return ["RUN chmod +x entrypoint.sh", 'ENTRYPOINT ["./entrypoint.sh"]', f"CMD {json.dumps(words)}"]


def start(use: Use, image: str, ports: str, variables: list[str]) -> None:
    verb = use.choose("deployment", ["run", "service create", "stack deploy"])
    if verb == "stack deploy":
        service = {"image": image, "ports": [ports], "environment": variables}
        use.write("stack.yml", f"services:\n  web: {json.dumps(service)}")
        use.run("swarmlab docker stack deploy -d -c stack.yml site")
    else:
        options = ["-p", ports, *(f"--env={variable}" for variable in variables)]
        use.clean_up("swarmlab docker rm -f web" if verb == "run" else "swarmlab docker service rm web")
        use.run(f"swarmlab docker {verb} -d --name web {shlex.join(options)} {image}")

"""Flask and FastAPI programs, with the servers that run them."""
from use import Use

from .program import GREETING, Program


def flask(use: Use) -> Program:
    program = new_program(use, "flask python-dotenv gunicorn waitress")
    module = use.choose("module", ["app", "main", "server"])
    view = f'("{program.path}")\ndef greet():\n    return "{GREETING}"\n'
    blueprint = f'pages = Blueprint("pages", __name__)\n@pages.route{view}'
    source = "from flask import Blueprint, Flask\n" + use.choose_named("layout", {
        "route": f"app = Flask(__name__)\n@app.route{view}",
        "get": f"app = Flask(__name__)\n@app.get{view}",
        "blueprint": blueprint + "app = Flask(__name__)\napp.register_blueprint(pages)\n",
        "factory": blueprint + "def create_app():\n    app = Flask(__name__)\n    app.register_blueprint(pages)\n"
        "    return app\napp = create_app()\n",
    })
    server = use.choose("server", 2 * ["python"] + 2 * ["flask"] + 3 * ["gunicorn"] + ["waitress"])
    if server == "python":
        source += start_in_source(use, program, module, 'app.run(host="0.0.0.0", port={})')
    elif server == "flask":
        start_flask(use, program, module)
    elif server == "gunicorn":
        start_gunicorn(use, program, f"{module}:app")
    else:
        option = use.choose("address", ["--port=", "--listen=0.0.0.0:"])
        program.command = f"waitress-serve {option}{program.port} {module}:app"
    program.files[f"{module}.py"] = source
    return program


def fastapi(use: Use) -> Program:
    program = new_program(use, "fastapi fastapi-cli python-dotenv uvicorn gunicorn hypercorn")
    module = use.choose("module", ["app", "main", "server"])
    view = f'.get("{program.path}")\nasync def greet():\n    return {{"message": "{GREETING}"}}\n'
    source = "import uvicorn\nfrom fastapi import APIRouter, FastAPI\napp = FastAPI()\n" + use.choose_named("layout", {
        "route": f"@app{view}",
        "router": f"router = APIRouter()\n@router{view}app.include_router(router)\n",
    })
    server = use.choose("server", ["python", "uvicorn", "python -m uvicorn", "fastapi", "gunicorn", "hypercorn"])
    if server == "python":
        source += start_in_source(use, program, module, 'uvicorn.run(app, host="0.0.0.0", port={})')
    elif server == "gunicorn":
        start_gunicorn(use, program, f"-k uvicorn.workers.UvicornWorker {module}:app")
    elif server == "hypercorn":
        program.command = f"hypercorn {module}:app --bind 0.0.0.0:{program.port}"
    elif server == "fastapi":
        program.command = f"fastapi run {module}.py"
        give_setting(use, program, "port", str(program.port), "PORT")
    else:
        program.command = f"{server} {module}:app"
        give_setting(use, program, "host", "0.0.0.0", "UVICORN_HOST")
        give_setting(use, program, "port", str(program.port), "UVICORN_PORT")
    program.files[f"{module}.py"] = source
    return program


def new_program(use: Use, packages: str) -> Program:
    return Program(
        base_image=use.choose("image", ["python:3.12-slim", "python:3.11-alpine", "python:3"]),
        port=use.choose("port", [80, 5000, 8000, 8080]),
        path=use.choose("path", ["/", "/api/greeting"]),
        files={"requirements.txt": "\n".join(packages.split())},
        build_steps=["RUN pip install --no-cache-dir -r requirements.txt"],
    )


def give_setting(use: Use, program: Program, option: str, value: str, variable: str) -> None:
    """Gives a server a setting that it takes from an option or from a variable."""
    place = use.choose(f"{option} in", ["option", "variable", "expanded option"])
    if place == "option":
        program.command += f" --{option} {value}"
    elif place == "variable":
        program.variables[variable] = value
    else:
        program.variables[f"WEB_{option.upper()}"] = value
        program.command += f" --{option}=$WEB_{option.upper()}"


def start_in_source(use: Use, program: Program, module: str, call: str) -> str:
    """Returns the end of a program that starts its own server."""
    program.command = use.choose("command", [f"python {module}.py", f"python3 -u {module}.py", f"python -m {module}"])
    place = use.choose("address", ["source", "variable", ".env", "module", "JSON", "argument"])
    imports = "import json, os, sys"
    port = 'int(os.environ.get("PORT", 7000))'
    if place == "source":
        port = str(program.port)
    elif place == "variable":
        program.variables["PORT"] = str(program.port)
    elif place == ".env":
        program.files[".env"] = f"PORT={program.port}"
        imports += "\nfrom dotenv import load_dotenv\nload_dotenv()"
    elif place == "module":
        program.files["settings.py"] = f"PORT = {program.port}"
        imports = "import settings"
        port = "settings.PORT"
    elif place == "JSON":
        program.files["settings.json"] = f'{{"port": {program.port}}}'
        port = 'json.load(open("settings.json"))["port"]'
    else:
        program.command += f" {program.port}"
        port = "int(sys.argv[1]) if len(sys.argv) > 1 else 7000"
    return f'{imports}\nif __name__ == "__main__":\n    {call.format(port)}\n'


def start_flask(use: Use, program: Program, module: str) -> None:
    program.command = use.choose("command", ["flask", "python -m flask"])
    if module != "app":
        give_setting(use, program, "app", module, "FLASK_APP")
    program.command += " run"
    place = use.choose("address", ["command", "command", ".flaskenv", ".env"])
    if place == "command":
        give_setting(use, program, "host", "0.0.0.0", "FLASK_RUN_HOST")
        give_setting(use, program, "port", str(program.port), "FLASK_RUN_PORT")
    else:
        program.files[place] = f"FLASK_RUN_HOST=0.0.0.0\nFLASK_RUN_PORT={program.port}"


def start_gunicorn(use: Use, program: Program, arguments: str) -> None:
    address = use.choose("host", ["0.0.0.0", ""]) + f":{program.port}"
    command = use.choose("command", ["gunicorn", "gunicorn --workers 2", "python -m gunicorn"])
    place = use.choose("address", ["option", "PORT", "GUNICORN_CMD_ARGS", "default file", "named file"])
    if place == "option":
        command += use.choose("option", [" -b ", " --bind="]) + address
    elif place == "PORT":
        program.variables[place] = str(program.port)
    elif place == "GUNICORN_CMD_ARGS":
        program.variables[place] = f"--bind={address} --timeout 60"
    elif place == "default file":
        program.files["gunicorn.conf.py"] = f'bind = "{address}"'
    else:
        program.files["deploy/web.py"] = f'bind = ["{address}"]'
        command += " -c deploy/web.py"
    program.command = f"{command} {arguments}"

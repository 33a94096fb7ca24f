"""Programs for Express and for Node's own http."""
import json

from use import Use

from .program import GREETING, Program


def express(use: Use) -> Program:
    program = new_program(use)
    scripts = {}
    handler = f"(req, res) => res.send('{GREETING}')"
    page = use.choose("page", ["route", "router", "middleware", "static folder", "static folder", "file"])
    if page == "route":
        routes = f"app.get('/', {handler});"
    elif page == "router":
        program.path = "/api/greeting"
        routes = f"const router = express.Router();\nrouter.get('/greeting', {handler});\napp.use('/api', router);"
    elif page == "middleware":
        routes = f"app.use(express.json());\napp.use({handler});"
    else:
        folder = use.choose("pages in", ["public", "dist", "build"])
        if use.maybe("pages are built"):
            program.files["pages/index.html"] = f"<h1>{GREETING}</h1>"
            program.files["bundle.cjs"] = f"require('fs').cpSync('pages', '{folder}', {{recursive: true}});"
            program.build_steps.append("RUN npm run build")
            scripts["build"] = "node bundle.cjs"
        else:
            program.files[f"{folder}/index.html"] = f"<h1>{GREETING}</h1>"
        routes = f"app.use(express.static('{folder}'));"
        if page == "file":
            routes = f"app.get('/', (req, res) => res.sendFile('index.html', {{root: '{folder}'}}));"
    add_source(use, program, "express", f"const app = express();\n{routes}", scripts)
    return program


def node(use: Use) -> Program:
    program = new_program(use)
    body = use.choose_named("page", {
        "every path": f"res.end('{GREETING}');",
        "one path": f"if (req.url !== '/') {{ res.statusCode = 404; return res.end(); }}\nres.end('{GREETING}');",
        "JSON": f"res.setHeader('Content-Type', 'application/json');\nres.end(JSON.stringify({{text: '{GREETING}'}}));",
    })
    add_source(use, program, "http", f"const app = http.createServer((req, res) => {{\n{body}\n}});", {})
    return program


def new_program(use: Use) -> Program:
    return Program(
        base_image=use.choose("image", ["node:22-alpine", "node:20", "node:22-slim"]),
        port=use.choose("port", [80, 3000, 8080]),
        build_steps=["RUN npm install"],
    )


def add_source(use: Use, program: Program, library: str, body: str, scripts: dict[str, str]) -> None:
    """Adds the file that makes `app` listen, and the package that starts it."""
    file = use.choose("file", ["server.js", "index.js", "src/app.js"])
    libraries = [library]
    command = f"node {file}"
    port = "process.env.PORT || 7000"
    place = use.choose("address", ["source", "variable", "env", "dotenv", "--env-file", "JSON", "argument"])
    if place == "source":
        port = str(program.port)
    elif place == "variable":
        program.variables["PORT"] = str(program.port)
    elif place == "env":
        command = f"env PORT={program.port} {command}"
    elif place == "dotenv":
        program.files[".env"] = f"PORT={program.port}"
        libraries.append("dotenv")
        body = "dotenv.config();\n" + body
    elif place == "--env-file":
        program.files[".env"] = f"PORT={program.port}"
        command = f"node --env-file=.env {file}"
    elif place == "JSON":
        program.files["settings.json"] = json.dumps({"port": program.port})
        libraries.append("fs")
        port = "JSON.parse(fs.readFileSync('settings.json', 'utf8')).port"
    else:
        command += f" {program.port}"
        port = "process.argv[2] || 7000"

    modules = use.choose("modules", ["commonjs", "module"])
    statement = "import {0} from '{0}';\n" if modules == "module" else "const {0} = require('{0}');\n"
    imports = "".join(map(statement.format, libraries))
    arguments = use.choose("listen", ["port", "port, '0.0.0.0'", "port, () => console.log('up')", "{port}"])
    program.files[file] = f"{imports}{body}\nconst port = {port};\napp.listen({arguments});"
    program.files["package.json"] = json.dumps({
        "name": "greeter", "type": modules, "scripts": scripts | {"start": command, "serve": command},
        "dependencies": {"express": "*", "dotenv": "*"},
    })
    program.command = use.choose("command", [command, "npm start", "npm run serve"])

"""Programs for Go's net/http."""
from use import Use

from .program import GREETING, Program

SOURCE = """
package main

import (
{imports}
)

func greet(w http.ResponseWriter, r *http.Request) {{
fmt.Fprintln(w, "{greeting}")
}}

func main() {{
{address}
{serve}
}}
"""


def program(use: Use) -> Program:
    result = Program(
        base_image=use.choose("image", ["golang:1.23", "golang:1.24-alpine"]),
        port=use.choose("port", [80, 8080, 9090]),
        path=use.choose("path", ["/", "/greeting"]),
    )
    result.build_steps, result.command = use.choose_named("build", {
        "go run": ([], "go run ."),
        "go build": (["RUN go build -o greeter ."], "./greeter"),
        "go install": (["RUN go install ."], "greeter"),
    })
    imports = ["fmt", "log", "net/http"]
    place = use.choose("address", ["source", "variable", "flag", "other file"])
    if place == "source":
        address = f'address := "0.0.0.0:{result.port}"'
    elif place == "variable":
        imports.append("os")
        result.variables["PORT"] = str(result.port)
        address = 'port := os.Getenv("PORT")\nif port == "" {\nport = "7000"\n}\naddress := ":" + port'
    elif place == "flag":
        imports.append("flag")
        result.command += f" -listen :{result.port}"
        address = 'listen := flag.String("listen", "localhost:7000", "the address")\nflag.Parse()\naddress := *listen'
    else:
        result.files["settings.go"] = f"package main\n\nconst port = {result.port}"
        address = 'address := fmt.Sprintf(":%d", port)'
    pattern = use.choose("method", ["", "GET "]) + result.path
    mux = f'mux := http.NewServeMux()\nmux.HandleFunc("{pattern}", greet)\n'
    serve = use.choose_named("server", {
        "default": f'http.HandleFunc("{pattern}", greet)\nlog.Fatal(http.ListenAndServe(address, nil))',
        "mux": mux + "log.Fatal(http.ListenAndServe(address, mux))",
        "Server": mux + "server := &http.Server{Addr: address, Handler: mux}\nlog.Fatal(server.ListenAndServe())",
    })
    result.files["go.mod"] = "module example.com/greeter\n\ngo 1.23"
    result.files["main.go"] = SOURCE.format(
        imports="\n".join(f'"{name}"' for name in imports), greeting=GREETING, address=address, serve=serve)
    return result

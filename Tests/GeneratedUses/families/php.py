"""PHP pages, served by PHP's own server or by Apache."""
from use import Use

from .program import GREETING, Program


def program(use: Use) -> Program:
    result = Program(base_image="php:8.3-cli", port=use.choose("port", [80, 8000, 8080]))
    file, result.path = use.choose_named("file", {
        "index": ("index.php", "/"), "named": ("hello.php", "/hello.php"), "folder": ("shop/index.php", "/shop/"),
    })
    result.files["public/words.php"] = f"<?php\n$greeting = '{GREETING}';"
    result.files[f"public/{file}"] = use.choose_named("page", {
        "echo": f"<?php echo '{GREETING} from ' . gethostname();",
        "HTML": f"<h1><?= getenv('GREETING') ?: '{GREETING}' ?></h1>",
        "require": "<?php\nrequire $_SERVER['DOCUMENT_ROOT'] . '/words.php';\necho $greeting;",
    })
    port = str(result.port)
    if use.maybe("port in a variable"):
        result.variables["PORT"] = port
        port = "${PORT}"
    if use.maybe("Apache"):
        start_apache(use, result, port)
        return result
    result.command = f"php -S 0.0.0.0:{port} -t public"
    if use.maybe("router script"):
        result.command += f" public/{file}"
        result.path = "/greeting"
    return result


def start_apache(use: Use, result: Program, port: str) -> None:
    result.base_image = "php:8.3-apache"
    result.command = "apache2-foreground"
    site = "/etc/apache2/sites-available/000-default.conf"
    root = use.choose("root", ["/var/www/html", "/var/www/html/public"])
    result.build_steps.append(f"COPY public/ {root}/")
    if use.maybe("own site"):
        result.files["site.conf"] = f"<VirtualHost *:{port}>\nDocumentRoot {root}\n</VirtualHost>"
        result.build_steps += [f"COPY site.conf {site}", f"RUN echo 'Listen {port}' >/etc/apache2/ports.conf"]
        return
    if port != "80":
        result.build_steps.append(f"RUN sed -i 's/80/{port}/' /etc/apache2/ports.conf {site}")
    if root != "/var/www/html":
        result.build_steps.append(f"RUN sed -i 's!/var/www/html!{root}!' {site}")

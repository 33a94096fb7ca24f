// Systems and languages, in which users run their own commands.

extension ImageCatalog {
  private static let javaTools: ImageFact = .language("jar java javac jshell keytool")
  /// What the variants that are built on `buildpack-deps` add.
  /// Debian's images had these up to release 10. Source: debuerreotype/debuerreotype `examples/debian.sh`.
  private static let oldDebianTools: ImageFact = .tags(except: "*alpine* *slim*", .extraTools("ip ping ss"))
  private static let toolsOfCodename: ImageFact = .tags("*wheezy* *jessie* *stretch* *buster*", oldDebianTools)
  private static let buildTools: ImageFact = .tags(
    except: "*alpine* *slim*", .extraTools("curl wget"), .ownTools("g++ gcc git make unzip"), toolsOfCodename)
  private static let phpApache: ImageFact = .all(.ports(80), .stopSignal("SIGWINCH"))
  static let phpFPM: ImageFact = .all(.ports(9000), .stopSignal("SIGQUIT"))
  /// What an application inherits from the two server variants of PHP's image.
  static let phpServer: ImageFact = .all(phpApache, .tags("*fpm*", phpFPM))

  /// The files of PHP's image that its manual tells users to edit, reduced to the settings that the lab reads.
  ///
  /// Source: docker-library/docs `php/content.md` and `php/variant-apache.md`.
  private static let phpSettings: ImageFact = .all(
    .env("PHP_INI_DIR=/usr/local/etc/php"), .file("/usr/local/etc/php/php.ini-development"),
    .file("/usr/local/etc/php/php.ini-production"), .file("/usr/local/etc/php/conf.d/docker-php-ext-sodium.ini"),
    .tags(
      "*apache*", .file("/etc/apache2/apache2.conf"),
      .file("/etc/apache2/conf-available/docker-php.conf"), .file("/etc/apache2/ports.conf", "Listen 80\n"),
      .file(
        "/etc/apache2/sites-available/000-default.conf",
        "<VirtualHost *:80>\n\tDocumentRoot /var/www/html\n</VirtualHost>\n")))

  static let bases: [Record] = [
    Record(
      "alpine", dockerfile: "alpinelinux/docker-alpine", .layers(on: .alpine), .command("/bin/sh"), .distribution,
      .releases(upTo: 3, 25)),
    Record(
      "busybox", dockerfile: "docker-library/busybox", .layers(on: .busybox), .command("sh"), .distribution,
      .releases(upTo: 1, 39)),
    Record(
      "debian", .layers(on: .debian, ["debian extras": 38_400_000]), .command("bash"), .distribution,
      .releases(upTo: 14), .codeNames, .before([11], oldDebianTools), toolsOfCodename),
    Record(
      "ubuntu", .layers(on: .otherLinux, ["ubuntu 24.04": 78_100_000]), .command("/bin/bash"), .distribution,
      .releases(upTo: 27), .codeNames),
    Record("centos", .layers(on: .otherLinux, ["centos 7": 204_000_000]), .command("/bin/bash"), .releases(upTo: 8)),
    Record(
      "bash", dockerfile: "tianon/docker-bash", .layers(on: .alpine, ["bash 5.3": 6_200_000]), .command("bash"),
      .extraTools("bash"), .releases(upTo: 5, 4)),
    Record(
      "nicolaka/netshoot", dockerfile: "nicolaka/netshoot", .layers(on: .alpine, ["netshoot": 480_000_000]),
      .command("zsh"), .extraTools("zsh bash curl dig jq")),
    Record(
      "curlimages/curl", dockerfile: "curl/curl-container", .layers(on: .alpine, ["curl 8": 13_700_000]),
      .entrypoint("/entrypoint.sh"), .command("curl"),
      .implies("curl", orAnyWord: true), .extraTools("curl")),
    Record("alpine/curl appropriate/curl", .from("curlimages/curl")),
    Record(
      "hello-world", dockerfile: "docker-library/hello-world", .layers(on: .scratch, ["hello": 10_072]),
      .command("/hello"), .program("hello"), .script(.helloWorld), .releases()),
    // On the laptop's engine, the containers of this image are the lab's nodes.
    Record(
      "docker", dockerfile: "docker-library/docker", .extraTools("docker docker-compose"), .releases(upTo: 30),
      .env("DOCKER_BUILDX_VERSION=0.29.1", "DOCKER_COMPOSE_VERSION=2.40.3", "DOCKER_TLS_CERTDIR=/certs"),
      .tags(
        "cli", .layers(on: .alpine, ["docker cli 28.5.2": 190_000_000]), .entrypoint("docker-entrypoint.sh"),
        .command("sh")),
      .tags(
        except: "cli", .layers(on: .alpine, ["docker cli 28.5.2": 190_000_000, "docker engine 28.5.2": 210_000_000]),
        .ports(2375, 2376), .volumes("/var/lib/docker"), .entrypoint("dockerd-entrypoint.sh"),
        .program("dockerd", "dockerd-entrypoint.sh"), .script(.dockerEngine))),
    Record(
      "python", dockerfile: "docker-library/python", .layers(on: .debian, ["python 3.13": 46_100_000]),
      .command("python3"), .extraTools("python3 python"), .releases(upTo: 3, 16), .before([3], oldDebianTools),
      .language("idle idle3 pip pip3 pydoc pydoc3 python-config python3-config"), buildTools,
      .tags(
        "*onbuild*", .workingDirectory("/usr/src/app"),
        .onBuild(
          "COPY requirements.txt /usr/src/app/", "RUN pip install --no-cache-dir -r requirements.txt",
          "COPY . /usr/src/app"))),
    Record(
      "node", dockerfile: "nodejs/docker-node", .layers(on: .debian, ["node 22": 147_000_000]),
      .entrypoint("docker-entrypoint.sh"), .command("node"), .implies("node", orAnyWord: true), .extraTools("node npm"),
      .language("corepack nodejs npx yarn yarnpkg"), buildTools, .account("node", 1_000, home: "/home/node"),
      .releases(upTo: 27), .codeNames, .before([11], oldDebianTools),
      .tags(
        "*onbuild*", .workingDirectory("/usr/src/app"), .command("npm", "start"),
        .onBuild("COPY package.json /usr/src/app/", "RUN npm install", "COPY . /usr/src/app"))),
    Record(
      "php", dockerfile: "docker-library/php", .tags("*apache*", phpApache), .tags("*fpm*", phpFPM),
      .tags("*apache* *fpm*", .workingDirectory("/var/www/html")), .startsLike("apache2-foreground"), phpSettings,
      .ownTools("a2dismod a2dissite a2enconf a2enmod a2ensite"),
      .language("docker-php-ext-configure docker-php-ext-enable docker-php-ext-install pear pecl php phpize")),
    // Source: tiangolo/uvicorn-gunicorn-docker `docker-images/start.sh` and `gunicorn_conf.py`.
    Record(
      "tiangolo/uvicorn-gunicorn-fastapi tiangolo/uvicorn-gunicorn", .ports(80), .workingDirectory("/app"),
      .startsLike(
        "gunicorn -b :${PORT:-80} $APP_MODULE",
        "gunicorn -b :${PORT:-80} ${MODULE_NAME:-app.main}:${VARIABLE_NAME:-app}",
        "gunicorn -b :${PORT:-80} ${MODULE_NAME:-main}:${VARIABLE_NAME:-app}")),
    // Source: tiangolo/uwsgi-nginx-flask-docker `docker-images/entrypoint.sh` and `app/uwsgi.ini`.
    Record(
      "tiangolo/uwsgi-nginx-flask", .ports(80), .workingDirectory("/app"),
      .startsLike("gunicorn -b :${LISTEN_PORT:-80} main:app")),
    Record("golang", dockerfile: "docker-library/golang", .language("go gofmt")),
    Record("ruby", dockerfile: "docker-library/ruby", .language("bundle bundler erb gem irb rake ruby")),
    Record("eclipse-temurin", dockerfile: "adoptium/containers", javaTools),
    Record("amazoncorretto", dockerfile: "corretto/corretto-docker", javaTools),
    Record("openjdk", dockerfile: "docker-library/openjdk", javaTools),
    Record(
      "gradle", dockerfile: "gradle/docker-gradle", .volumes("/home/gradle/.gradle"), javaTools, .ownTools("gradle")),
    Record("maven", dockerfile: "carlossg/docker-maven", javaTools, .ownTools("mvn")),
    Record("composer", dockerfile: "composer/docker", .language("composer git php")),
    Record("elixir", dockerfile: "erlef/docker-elixir", .language("elixir erl iex mix")),
    Record("perl", dockerfile: "Perl/docker-perl", .language("cpan cpanm perl")),
    Record("rust", dockerfile: "rust-lang/docker-rust", .language("cargo rustc rustdoc rustup")),
    Record("archlinux", .amd64Only),
    Record(
      "tomcat", dockerfile: "docker-library/tomcat", .ports(8080), .shows(.emptyTomcat),
      .before([7, 0, 99], .shows(.tomcat)), .since([8], .before([8, 5, 50], .shows(.tomcat))),
      .since([9], .before([9, 0, 30], .shows(.tomcat)))),
    Record("jetty", dockerfile: "eclipse/jetty.docker", .ports(8080)),
  ]
}

extension ImageModel.Base {
  /// The image that consists of this system alone.
  public var imageName: String? {
    ImageCatalog.profiles.first { $0.model.isDistribution && $0.model.base == self }?.name
  }
}

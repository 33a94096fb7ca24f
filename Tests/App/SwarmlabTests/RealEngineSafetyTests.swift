import Foundation
import Testing

/// What a lab asks of its real engine, which is a mock here. The scripts use Linux's paths.
@Suite(.enabled(if: Command.has("python3") && FileManager.default.fileExists(atPath: "/proc/self")))
struct RealEngineSafetyTests {
  private func lines(of script: String) throws -> [String] {
    try Command().script(
      """
      mkdir -p share/engine share/data other; export DOCKER_HOST=unix://$HOME/share/engine/api
      python3 \(Command.repository)/Tests/Integration/mock_engine.py share/engine/api requests &
      for _ in $(seq 3000); do [ -e requests ] || sleep 0.1; done
      up() { swarmlab up --workers 0 --containers real "$@" >&2; }
      trap 'swarmlab down >&2' EXIT

      """ + script
    ).lines
  }

  @Test("no shared folder exposes the engine's socket, and only a harmless --share is advised") func binds() throws {
    let found = try lines(
      of: """
        touch other/file; ln -s ../engine share/data/link
        up --share "$HOME/share" --share /var/run --share "$HOME/run"
        try() { (docker run -d "$@" app 2>&1 || true) | grep -oE 'control of the real|--share [^`]*|starts nothing'; }
        for path in /var/run/docker.sock /var/run "$HOME/share" "$HOME/share/data/link" "$HOME/run/swarmlab/lab"; do
          try -v "$path:/x"
        done
        try --mount "type=bind,src=$HOME/share/engine/api,dst=/x"
        try --mount "dst=/x,volume-opt=type=none,volume-opt=o=bind,volume-opt=device=$HOME/share/engine"
        try -v "$HOME/other:/x" | sed "s|$HOME||"
        try -v "$HOME/share/data:/x"
        grep -o '"Source":"/[^"]*' requests | sed "s|.*$HOME||"
        """)
    // The usual path of the socket asks for a relay of the node's socket, and binds no path of this machine.
    #expect(
      found == ["starts nothing"] + Array(repeating: "control of the real", count: 6) + [
        "--share /other", "starts nothing", "/share/data",
      ])
  }

  @Test("a pull has the client's login and not that of the user's helper, and the lab stores none") func pulls() throws
  {
    let found = try lines(
      of: """
        mkdir -p helpers .docker; PATH=$HOME/helpers:$PATH
        echo '{"Username": "me", "Secret": "CANARY-helper"}' > answer
        printf '#!/bin/sh\\ngrep -qx b.test && cat "$HOME/answer"' > helpers/docker-credential-test; chmod +x helpers/*
        echo '{"credHelpers": {"b.test": "test"}}' > .docker/config.json
        echo '{"auths": {"a.test": {"auth": "'$(printf me:CANARY-client | base64)'"}}}' > other/config.json
        up
        for registry in a b c; do docker --config other pull $registry.test/app >&2 || true; done
        grep -o 'CANARY-[a-z]*' requests
        docker --config other service create -d --with-registry-auth a.test/app >&2
        stored() { grep -rqF "$(printf '{"username":"me","password":"%s' "$1" | base64)" "$SWARMLAB_HOME"; }
        for start in CANARY- '[hidden'; do if stored "$start"; then echo "stored $start"; fi; done
        """)
    #expect(found == ["CANARY-client", "stored [hidden"])
  }

  @Test("the machines' image is built with the user's Docker Hub login and proxies, and a 429 names `docker login`")
  func machineImage() throws {
    let found = try lines(
      of: """
        mkdir -p helpers .docker; PATH=$HOME/helpers:$PATH
        echo '{"Username": "me", "Secret": "secret"}' > answer
        printf '#!/bin/sh\necho "helper: $(cat)" >> "$HOME/asked"; cat "$HOME/answer"' > helpers/docker-credential-test
        chmod +x helpers/*
        echo '{"credsStore": "test", "proxies": {"default": {"httpProxy": "http://proxy.test"}}}' > .docker/config.json
        touch requests.recent
        (DOCKER_API_VERSION=1.51 swarmlab up --real --workers 0 2>&1 || true) | grep -o 'run .docker login.'
        cat asked; grep -e '^POST /build' -e ^buildargs requests
        trap - EXIT
        """)
    let hub = "https://index.docker.io/v1/"
    #expect(
      found == [
        "run `docker login`", "helper: \(hub)",
        #"POST /build {"\#(hub)":{"username":"me","password":"secret","serveraddress":"\#(hub)"}}"#,
        #"buildargs {"HTTP_PROXY":"http://proxy.test","http_proxy":"http://proxy.test"}"#,
      ])
  }

  @Test("a login is checked by the real engine, unless its registry is in the lab") func login() throws {
    let found = try lines(
      of: """
        up
        login() { echo "$1" | docker login -u me --password-stdin $2 >/dev/null 2>&1 && echo accepted || echo refused; }
        logins=labs/lab/shell/docker-config/logins.json; login right registry.example.com; cp $logins good
        login wrong registry.example.com; login wrong
        DOCKER_HOST=unix://$XDG_RUNTIME_DIR/swarmlab/lab/host.sock login wrong registry.example.com
        login right localhost:5000; login right 192.168.99.100:5000
        cmp good $logins; grep -c 'POST /auth' requests
        """)
    #expect(found == ["accepted", "refused", "refused", "refused", "refused", "refused", "4"])
  }

  @Test(
    "`down` cleans the engine for the lab's own folder, and never for a copy",
    arguments: [
      (#"mv lab other"#, true), (#"cp -R lab other"#, false), (#"mv lab kept; cp -R kept other"#, false),
      (#"mkdir ../away; cp -R lab ../away/other; export SWARMLAB_HOME=$PWD/../away"#, false),
      (#"cp -R lab other; mv lab ../hidden"#, false),
    ])
  func copies(change: String, isOriginal: Bool) throws {
    let found = try lines(
      of: """
        up; swarmlab stop >&2; trap - EXIT
        cd "$SWARMLAB_HOME"; \(change)
        : >"$HOME/requests"; swarmlab down --name other >&2
        if [ -s "$HOME/requests" ]; then echo cleaned; else echo spared; fi
        """)
    #expect(found == [isOriginal ? "cleaned" : "spared"])
  }

  @Test("a lab of format 7 opens with its nodes' files and images") func format7() throws {
    let found = try lines(
      of: """
        mkdir -p "$SWARMLAB_HOME"
        tar -C "$SWARMLAB_HOME" -xzf \(Command.repository)/Tests/Data/Released/RealContainers/format-7.tar.gz
        sed -i.old "s|unix:///run/engine.sock|$DOCKER_HOST|" "$SWARMLAB_HOME"/lab/lab.json*
        swarmlab up >&2
        model() { swarmlab exec manager1 docker run -q --rm -v "$1:/m" -w /m --entrypoint sh registry:2 -c "$2"; }
        model /srv/site 'cat index; stat -c %u:%g index'
        model data 'cat settings; stat -c %s table'
        for node in manager1 worker1; do swarmlab exec $node docker images -q own:1 | wc -l; done
        """)
    #expect(found == ["page", "7:8", "small", "1073741824", "1", "0"])
  }
}

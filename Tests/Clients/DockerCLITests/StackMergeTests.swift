import DockerCLI
import EngineTypes
import SimBase
import Testing

/// Several `-c` files as docker 28.2.2 merges them.
@Suite struct StackMergeTests {
  private let first = """
    version: "3.8"
    services:
      web:
        image: nginx
        command: one two
        environment: {A: 1, B: 2}
        ports: ["80:80", "443", "90-91:90-91"]
        volumes: ["data:/data", "./x:/x"]
        networks: {front: {aliases: [a1]}, back: }
        deploy: {replicas: 2, labels: {x: y}, placement: {constraints: [a==b]}}
        cap_add: [A]
        tty: true
    networks: {front: {driver: overlay, labels: {a: b}}, back: }
    volumes: {data: {driver: x}}
    x-foo: 1
    """
  private let second = """
    version: "3.8"
    services:
      web:
        image: nginx:2
        command: three
        environment: ["B=3"]
        ports: ["80:8080"]
        volumes: ["other:/data"]
        networks: {front: {aliases: [a2]}}
        deploy: {replicas: 0, labels: [z=w], placement: {constraints: [c==d]}}
        cap_add: [A, B]
        tty: false
    networks: {front: {internal: true}}
    volumes: {other: }
    x-bar: 2
    """

  @Test(
    "a later stack file replaces scalars, merges mappings, extends lists, and overrides ports, mounts and networks")
  func merging() {
    let host = FakeHost()
    host.workingDirectory = "/home/me"
    host.files = ["/home/me/a.yml": Array(first.utf8), "/home/me/b.yml": Array(second.utf8)]
    #expect(DockerCommandLine.run(["stack", "config", "-c", "a.yml", "-c", "b.yml"], in: host) == 0)
    #expect(
      host.outputText == """
        version: "3.8"
        services:
          web:
            cap_add:
              - A
              - A
              - B
            command:
              - three
            deploy:
              replicas: 0
              labels:
                x: "y"
                z: w
              placement:
                constraints:
                  - a==b
                  - c==d
            environment:
              A: "1"
              B: "3"
            image: nginx:2
            networks:
              back: null
              front:
                aliases:
                  - a2
            ports:
              - mode: ingress
                target: 443
                protocol: tcp
              - mode: ingress
                target: 8080
                published: 80
                protocol: tcp
              - mode: ingress
                target: 90
                published: 90
                protocol: tcp
              - mode: ingress
                target: 91
                published: 91
                protocol: tcp
            tty: true
            volumes:
              - type: volume
                source: other
                target: /data
              - type: bind
                source: /home/me/x
                target: /x
        networks:
          back: {}
          front:
            internal: true
        volumes:
          data:
            driver: x
          other: {}
        x-foo: 1

        """)
  }

  @Test("stack files of different versions are not merged")
  func versions() {
    let host = FakeHost()
    host.workingDirectory = "/home/me"
    host.files = [
      "/home/me/a.yml": Array("version: \"3.8\"\nservices: {a: {image: b}}\n".utf8),
      "/home/me/b.yml": Array("version: \"3.9\"\nservices: {a: {image: b}}\n".utf8),
    ]
    #expect(DockerCommandLine.run(["stack", "config", "-c", "a.yml", "-c", "b.yml"], in: host) == 1)
    #expect(host.errorText == "version mismatched between two composefiles : 3.8 and 3.9\n")
  }
}

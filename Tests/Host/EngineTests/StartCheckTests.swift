import Engine
import EngineTypes
import SimBase
import Testing
import Workloads

@Suite struct StartCheckTests {
  /// Runs a line of the form `IMAGE NAME=value… VOLUME:PATH…`, with two secrets.
  private func run(_ line: String, command: [String]? = nil, in rig: inout Rig) throws -> ContainerID {
    let words = line.split(separator: " ").map(String.init)
    var config = ContainerConfig()
    config.image = words[0]
    config.command = command
    config.env = words.filter { $0.contains("=") }
    var host = HostConfig()
    host.binds = words.filter { $0.includes(":/") }
    let id = try rig.create(ContainerSpec(config: config, host: host))
    let secrets = [
      SecretOrConfigFile("/run/secrets/pw", Array("x\n".utf8)), SecretOrConfigFile("/run/secrets/blank", [10]),
    ]
    rig.engine.mountSecretsAndConfigs(secrets, into: id)
    try rig.start(id)
    rig.run(for: .seconds(3))
    return id
  }

  @Test(
    "an image exits with its entrypoint's message when a setting is wrong",
    arguments: [
      ("postgres:17", "superuser password is not specified"),
      ("postgres:9.4 POSTGRES_PASSWORD=", "superuser password is not specified"),
      ("postgres POSTGRES_PASSWORD_FILE=/run/secrets/blank", "superuser password is not specified"),
      ("postgis/postgis:17-3.5", "superuser password is not specified"),
      ("postgres POSTGRES_PASSWORD_FILE=/run/secrets/other", "/run/secrets/other: No such file or directory"),
      ("postgres POSTGRES_PASSWORD=x POSTGRES_PASSWORD_FILE=/run/secrets/pw", "(but are exclusive)"),
      ("postgres:alpine POSTGRES_PASSWORD=x data:/var/lib/postgresql/data/", "(unused mount/volume)"),
      ("mysql:8 MYSQL_PASSWORD=x", "[ERROR] [Entrypoint]: Database is uninitialized"),
      ("mysql:8 MYSQL_ROOT_PASSWORD=x MYSQL_USER=root", "cannot be used for the root user"),
      ("mariadb", "one of MARIADB_ROOT_PASSWORD"),
      ("mongo MONGO_INITDB_ROOT_USERNAME=root", "both must be specified"),
      ("rabbitmq:3-management RABBITMQ_DEFAULT_PASS_FILE=/run/secrets/pw", "is set but deprecated"),
      ("couchdb:3 COUCHDB_USER=admin", "Admin Party"),
      ("mcr.microsoft.com/mssql/server:2022-latest", "ACCEPT_EULA"),
    ])
  func refused(line: String, message: String) throws {
    var rig = Rig()
    let id = try run(line, in: &rig)
    #expect(rig.state(id)?.exitCode == 1)
    #expect(rig.lines(id).contains { $0.includes(message) })
  }

  @Test(
    "an image runs with the settings that its entrypoint accepts",
    arguments: [
      "postgres POSTGRES_HOST_AUTH_METHOD=trust", "postgres POSTGRES_PASSWORD_FILE=/run/secrets/pw", "postgres:12.1",
      "postgres:18 POSTGRES_PASSWORD=x data:/var/lib/postgresql",
      "postgres:18 POSTGRES_PASSWORD=x PGDATA=/var/lib/postgresql/data data:/var/lib/postgresql/data",
      "mysql MYSQL_RANDOM_ROOT_PASSWORD=1", "mariadb MYSQL_ROOT_PASSWORD_FILE=/run/secrets/pw", "mongo", "couchdb:2",
      "bitnami/mysql ALLOW_EMPTY_PASSWORD=yes", "rabbitmq:3.8 RABBITMQ_DEFAULT_PASS_FILE=/run/secrets/pw",
    ])
  func accepted(line: String) throws {
    var rig = Rig()
    let id = try run(line, in: &rig)
    #expect(rig.state(id)?.status == .running)
  }

  @Test("an initialised data folder needs no password, but the same major version") func dataFolder() throws {
    var rig = Rig()
    let volume = " data:/var/lib/postgresql/data"
    _ = try run("postgres:16 POSTGRES_PASSWORD=x" + volume, in: &rig)
    let same = try run("postgres:16.4" + volume, in: &rig)
    let newer = try run("postgres:17" + volume, in: &rig)
    #expect(rig.state(same)?.status == .running)
    #expect(rig.lines(newer).last?.includes("initialized by PostgreSQL version 16") == true)
  }

  @Test("only the server's command is checked") func otherCommands() throws {
    var rig = Rig()
    for (command, exitCode) in [(["true"], 0), (["postgres", "--version"], 0), (["-c", "fsync=off"], 1)] {
      let id = try run("postgres", command: command, in: &rig)
      #expect(rig.state(id)?.exitCode == Int32(exitCode))
    }
  }

  @Test("a lab that does not enforce the checks reports them") func reported() throws {
    var library = ImagePersonaLibrary()
    library.enforcesStartChecks = false
    var config = EngineConfig()
    config.library = Shared(library)
    var rig = Rig()
    rig.engine = Engine(hostname: "node1", rng: SeededRNG(seed: 1, label: "engine"), config: config)
    let id = try run("postgres:17", in: &rig)
    #expect(rig.state(id)?.status == .running)
    #expect(rig.engine.gaps.contains { $0.text.hasSuffix("a new database needs POSTGRES_PASSWORD") })
  }

  @Test("a stored image keeps its architecture", arguments: [nil, "arm64"]) func stored(architecture: String?) {
    var image = Image.scratch(at: .zero)
    image.architecture = architecture
    #expect(Image(archived: image.archived()) == image)
    image.setConfigJSON(Array("{}".utf8))
    #expect(Image(archived: image.archived()) == image)
  }
}

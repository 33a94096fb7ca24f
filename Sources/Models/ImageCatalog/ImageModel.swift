import SimBase

/// How a lab imitates an image. Sizes and log lines resemble the real ones, and the lists of tools are assumed.
public struct ImageModel: Sendable {
  /// The system on which an image is built, which decides its first layer and its standard tools.
  public enum Base: Sendable {
    case alpine, busybox, debian, otherLinux, scratch
  }

  /// The servers and workers that `SimServers` implements.
  public enum Server: Sendable {
    case nginx, httpd, traefik, caddy, haproxy, otherProxy
    case whoami, httpEcho, redis, registry, rows, opaque, page, visualizer, portainer
    case visitCounter, friendlyHello, accounts, quotes, vips, eureka, springBoot, boards, vote, result, voteWorker
    case shop
  }

  /// The main programs that do more than log a line and serve.
  public enum Script: Sendable {
    case helloWorld, dockerEngine
  }

  /// The entrypoint scripts whose checks `Workloads` implements.
  public enum StartChecks: Sendable {
    case postgres, mysql, mariadb, mongo, rabbitmq, couchdb, sqlServer
  }

  public init() {}

  /// Nil for an image for which a generic server stands in.
  public internal(set) var base: Base?
  /// The name and the size in bytes of each layer above the base.
  public internal(set) var layers: KeyValuePairs<String, UInt64> = [:]
  public internal(set) var entrypoint: [String]?
  public internal(set) var command: [String]?
  public internal(set) var env: [String] = []
  public internal(set) var workingDirectory: String = ""
  /// The `ONBUILD` instructions.
  public internal(set) var triggers: [String] = []
  /// Files of the image on which users' build steps count.
  public internal(set) var files: [(path: String, text: String)] = []
  /// Empty folders of the image into which users' start scripts write.
  public internal(set) var folders: [String] = []
  /// The names of the main program.
  public internal(set) var programs: [String] = []
  public internal(set) var script: Script?
  /// What the main program does before it serves.
  public internal(set) var start: (delay: Duration?, output: String?, error: String?) = (nil, nil, nil)
  /// How the main program answers its stop signal; nil if it has no handler.
  public internal(set) var stop: (exitCode: Int32, delay: Duration)? = (0, .milliseconds(5))
  /// A worker has no port.
  public internal(set) var servers: [(port: UInt16?, kind: Server)] = []
  /// For a base image that serves the program which is copied into it: command lines that would do the same.
  public internal(set) var startCommands: [String] = []
  /// What an application whose other behaviour is not modelled shows at first.
  public internal(set) var firstPage: ImageFirstPage?
  /// The program that the entrypoint script puts before a command that starts with an option or one of these words.
  public internal(set) var impliedProgram: (name: String, words: [String], takesAnyWord: Bool)?
  public internal(set) var startChecks: StartChecks?
  /// Tools that the lab implements.
  public internal(set) var extraTools: [String] = []
  /// Tools that the lab mostly knows by name only.
  public internal(set) var ownTools: [String] = []
  /// Whether `ownTools` are those of a language, which a build may run.
  public internal(set) var isLanguage: Bool = false
  /// Whether the image is a plain system, without an account of its own.
  public internal(set) var isDistribution: Bool = false
  public internal(set) var account: (name: String, id: Int, home: String)?
  /// The highest version that a tag is taken to have without a gap; nil if the versions are not known.
  public internal(set) var highestRelease: [Int]?
  /// Whether each release also has a word as its tag.
  public internal(set) var hasCodeNames: Bool = false
}

import Foundation
import Testing

@Suite struct RealBuildxTests {
  /// The path of the buildx plugin, which can also run standalone.
  private static let buildx: String? = {
    let environment = ProcessInfo.processInfo.environment
    let homes = [
      environment["DOCKER_CONFIG"] ?? NSHomeDirectory() + "/.docker", "/usr/local/lib/docker", "/usr/libexec/docker",
      "/usr/lib/docker",
    ]
    let folders = homes.map { $0 + "/cli-plugins" } + Command.path.split(separator: ":").map(String.init)
    return folders.map { $0 + "/docker-buildx" }.first(where: FileManager.default.isExecutableFile)
  }()

  @Test(
    "the real buildx builds on a node",
    .enabled(if: buildx != nil || Command.requiresClients, "docker's buildx plugin is not installed"))
  func building() throws {
    let command = try Command()
    try command.run("up", "--managers", "1", "--workers", "0")
    let words = try command.run("env", "manager1").out.split { "='\"\n;".contains($0) }
    let host = String(try #require(words.first { $0.hasPrefix("unix://") }))
    let context = command.home + "/context"
    try FileManager.default.createDirectory(atPath: context, withIntermediateDirectories: true)
    func build(_ last: String) throws -> Command.Result {
      let dockerfile = "FROM busybox\nCOPY . /app\n\(last)\n"
      for (name, text) in ["Dockerfile": dockerfile, ".dockerignore": "*\n!kept\n", "kept": "", "junk": ""] {
        try text.write(toFile: context + "/" + name, atomically: true, encoding: .utf8)
      }
      return try command.run(
        ["build", "-t", "made", context],
        environment: ["DOCKER_HOST": host, "DOCKER_CONFIG": command.home + "/docker"],
        program: Self.buildx ?? "")
    }

    let good = try build("RUN echo has $(ls /app)")
    #expect(good.code == 0)
    for line in ["[internal] load build definition from Dockerfile", " has kept\n", "naming to docker.io/library/made"]
    {
      #expect(good.error.contains(line))
    }
    let bad = try build("RUN exit 3")
    #expect(bad.code != 0)
    for line in ["CACHED", "   3 | >>> RUN exit 3", "exit code: 3"] { #expect(bad.error.contains(line)) }
  }
}

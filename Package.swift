// swift-tools-version: 6.2
import PackageDescription

// Every room is a target; its folder is `Sources/<Floor>/<Room>` (see ARCHITECTURE.md). A floor builds on the floors
// above it in this list, and a room may import only what is listed here: `TidyTests` reads the import lines.

/// The build folder, set by `make test` alone. Only there are warnings errors: a newer Swift's must not stop a user.
let testBuild: String? = Context.environment["SWARMLAB_TEST_BUILD"]

let standard: [SwiftSetting] =
  (testBuild != nil ? [.treatAllWarnings(as: .error)] : []) + [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    // Generic machines (Raft, tables, queues) cross module borders; without this each call goes through a witness table.
    .unsafeFlags(["-cross-module-optimization", "-gnone"], .when(configuration: .release)),
  ]

/// For the modules that buy the most speed per second of build time: these are optimised in the quick build too.
let alwaysOptimised: [SwiftSetting] = standard + [.unsafeFlags(["-O"], .when(configuration: .debug))]

/// The quick build writes no index, but SwiftPM needs one of the test modules.
let indexing: [SwiftSetting] =
  testBuild.map { [.unsafeFlags(["-index-store-path", $0 + "/index/store", "-index-ignore-system-modules"])] } ?? []

func room(
  _ floor: String, _ name: String, _ imports: [Target.Dependency] = [], settings: [SwiftSetting] = standard
) -> Target {
  .target(name: name, dependencies: imports, path: "Sources/\(floor)/\(name)", swiftSettings: settings)
}

func tests(_ name: String, _ imports: [Target.Dependency], resources: [Resource] = []) -> Target {
  .testTarget(
    name: name, dependencies: imports, path: "Tests/\(name)", resources: resources, swiftSettings: standard + indexing)
}

/// What several test targets share.
func support(_ name: String, _ imports: [Target.Dependency]) -> Target {
  .target(name: name, dependencies: imports, path: "Tests/Support/\(name)", swiftSettings: standard)
}

let nio: [Target.Dependency] = ["NIOCore", "NIOPosix", "NIOHTTP1"].map { .product(name: $0, package: "swift-nio") }
let argumentParser: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")

/// What most rooms about whole nodes need beside their own.
let node: [Target.Dependency] = ["SwarmNode", "Engine", "EngineTypes", "Sockets", "SimKernel", "SimBase"]
let swarm: [Target.Dependency] = ["SwarmManager", "SwarmWorker", "SwarmStore", "SwarmModel"]

let package = Package(
  name: "swarmlab",
  platforms: [.macOS(.v15)],
  products: [.executable(name: "swarmlab", targets: ["swarmlab"])],
  // Pinned to the version: a build today and one in a year take the same sources. docs/adr says why each is here.
  dependencies: [
    .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
    .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
    // What swift-nio depends on.
    .package(url: "https://github.com/apple/swift-atomics", exact: "1.3.0"),
    .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0"),
    .package(url: "https://github.com/apple/swift-system", exact: "1.8.1"),
  ],
  targets: [
    room("Base", "SimBase", settings: alwaysOptimised),
    room("Base", "SimKernel", ["SimBase"], settings: alwaysOptimised),
    room("Base", "Decompression", ["SimBase"]),
    room("Base", "GoTemplate", ["SimBase"]),
    room("Base", "YAML", ["SimBase"]),
    room("Base", "EngineTypes", ["SimBase"], settings: alwaysOptimised),

    room("Host", "Shell", ["SimBase"]),
    room("Host", "Sockets", ["EngineTypes", "SimBase"]),
    room("Host", "NetTools", ["Sockets", "SimBase"]),
    room("Host", "Servers", ["Sockets", "SimBase"]),
    room("Host", "Workloads", ["Servers", "Sockets", "EngineTypes", "Shell", "SimBase"]),
    room("Host", "Addresses", ["SimBase"]),
    room(
      "Host", "Engine", ["Workloads", "NetTools", "Servers", "Sockets", "Addresses", "EngineTypes", "Shell", "SimBase"]),
    room("Host", "Dataplane", ["Engine", "Sockets", "SimKernel", "SimBase"]),

    room("Swarm", "Raft", ["SimBase"]),
    room("Swarm", "SwarmModel", ["EngineTypes", "GoTemplate", "SimBase"]),
    room("Swarm", "SwarmStore", ["SwarmModel", "SimBase"]),
    room("Swarm", "SwarmManager", ["SwarmStore", "SwarmModel", "Addresses", "EngineTypes", "GoTemplate", "SimBase"]),
    room(
      "Swarm", "SwarmWorker", ["EngineTypes", "SwarmModel", "Engine", "Workloads", "Sockets", "GoTemplate", "SimBase"]),

    room(
      "World", "SwarmNode",
      swarm + ["Raft", "Engine", "EngineTypes", "Workloads", "Sockets", "Shell", "SimKernel", "SimBase"]),
    room("World", "Builder", ["Decompression", "EngineTypes", "Workloads", "Sockets", "Shell", "SimBase"]),
    room("World", "EngineAPI", node + swarm + ["Builder", "Decompression", "Workloads", "Shell", "GoTemplate"]),
    room("World", "World", node + ["EngineAPI", "Dataplane", "NetTools", "Workloads", "SwarmModel", "SwarmStore"]),
    room("World", "Checkers", node + swarm + ["World", "Raft"]),
    room("World", "Chronicle", node + swarm + ["World", "Raft"]),
    room("World", "Lab", node + ["Checkers", "World", "EngineAPI", "Workloads", "SwarmModel", "SwarmStore"]),
    room("World", "Chaos", node + swarm + ["Lab", "Checkers", "World", "Raft"]),

    room("Doors", "DockerCLI", ["Decompression", "EngineTypes", "GoTemplate", "SimBase", "YAML"]),
    room("Doors", "Machines", ["DockerCLI", "EngineTypes", "GoTemplate", "SimBase"]),
    room(
      "Doors", "Aboard", ["Compose", "DockerCLI", "Engine", "EngineTypes", "Shell", "Sockets", "SimBase"]),
    room("Doors", "Compose", ["DockerCLI", "EngineTypes", "GoTemplate", "SimBase", "YAML"]),
    room(
      "Doors", "Personas", ["Engine", "EngineTypes", "Workloads", "Servers", "SimBase", "YAML"]),
    room(
      "Doors", "LabBook",
      node + [
        "Aboard", "Compose", "DockerCLI", "Machines", "Personas", "Lab", "World", "NetTools", "Workloads", "Shell",
      ]),
    .target(name: "CEmbeddedFiles", path: "Sources/Doors/CEmbeddedFiles"),
    room("Doors", "EmbeddedFiles", ["CEmbeddedFiles"]),
    .target(
      name: "Page", dependencies: ["EmbeddedFiles", "SimBase"], path: "Sources/Doors/Page", exclude: ["Files"],
      swiftSettings: standard),
    room("Doors", "BuildKit", ["Builder", "Decompression", "EngineTypes", "Shell", "SimBase"]),
    room(
      "Doors", "RealContainers",
      ["World", "BuildKit", "EngineAPI", "Engine", "EngineTypes", "Workloads", "Sockets", "SimBase"] + nio),
    room(
      "Doors", "EngineServer",
      node + swarm + [
        "Aboard", "BuildKit", "Chronicle", "Page", "Personas", "RealContainers", "Lab", "World", "EngineAPI",
      ] + nio),
    room(
      "Doors", "Desk",
      [
        "LabBook", "EngineServer", "Aboard", "Compose", "DockerCLI", "Personas", "Lab", "World", "Engine",
        "EngineTypes", "Shell", "SimBase",
      ]),
    .executableTarget(
      name: "swarmlab",
      dependencies: [
        "SimBase", "Engine", "EngineTypes", "EngineServer", "Compose", "DockerCLI", "Machines", "LabBook", "Personas",
        "Lab", "World", "Chaos", "Desk", "Page", "RealContainers", "YAML", "EmbeddedFiles",
        argumentParser,
      ],
      path: "Sources/Doors/swarmlab", swiftSettings: standard,
      linkerSettings: [
        .unsafeFlags(["-Xlinker", "-s"], .when(platforms: [.linux], configuration: .release))
      ]),
    .executableTarget(
      name: "swarmlab-bench",
      dependencies: node + swarm + ["Chaos", "Lab", "Checkers", "World", "EngineServer", "LabBook", "Personas"],
      path: "Sources/Doors/Bench", swiftSettings: standard),

    support("Transcripts", []),
    tests("SimBaseTests", ["Decompression", "SimBase"]),
    tests("SimKernelTests", ["Transcripts", "SimKernel", "SimBase"], resources: [.copy("Testdata")]),
    tests("YAMLTests", ["YAML"]),
    tests("ShellTests", ["Shell", "SimBase"]),
    tests("WorkloadsTests", ["Workloads", "Sockets", "Servers", "EngineTypes", "Shell", "SimBase"]),
    tests("NetToolsTests", ["NetTools", "Sockets", "SimBase"]),
    tests("ServersTests", ["Servers", "Sockets", "SimBase"]),
    tests("AddressesTests", ["Addresses", "SimBase"]),
    tests("EngineTests", ["Sockets", "Engine", "EngineTypes", "Workloads", "Shell", "SimBase"]),
    tests("BuilderTests", ["Builder", "Shell", "SimBase"]),
    tests("RaftTests", ["Transcripts", "Raft", "SimBase"], resources: [.copy("Testdata")]),
    tests("OrchestratorTests", ["SwarmManager", "SwarmStore", "SwarmModel", "SimBase"]),
    support("LeaderRig", ["SwarmManager", "SwarmStore", "SwarmModel", "SimBase"]),
    tests("SchedulerTests", ["LeaderRig", "SwarmManager", "SwarmStore", "SwarmModel", "SimBase"]),
    tests("AllocatorTests", ["LeaderRig", "SwarmManager", "SwarmStore", "SwarmModel", "SimBase"]),
    tests("DispatcherTests", ["LeaderRig", "SwarmManager", "SwarmStore", "SwarmModel", "SimBase", "EngineTypes"]),
    tests("WorkerTests", ["SwarmWorker", "SwarmModel", "Engine", "Workloads", "SimBase"]),
    tests("LeaderTests", ["LeaderRig", "SwarmManager", "SwarmStore", "SwarmModel", "EngineTypes", "SimBase"]),
    tests("ControlAPITests", ["SwarmManager", "EngineTypes", "SwarmStore", "SwarmModel", "GoTemplate", "SimBase"]),
    tests("EngineTypesTests", ["EngineTypes", "SimBase"]),
    tests(
      "EngineAPITests",
      ["EngineAPI", "SwarmNode", "SwarmManager", "SwarmStore", "SwarmModel", "EngineTypes", "SimBase"],
      resources: [.copy("Fixtures")]),
    tests(
      "EngineOperationTests", node + ["Lab", "World", "EngineAPI", "Workloads", "Shell"],
      resources: [.copy("Fixtures")]),
    tests("CheckersTests", node + swarm + ["Checkers", "Lab", "World", "Raft"]),
    tests("ChronicleTests", node + ["Chronicle", "Lab", "World", "EngineAPI"]),
    tests("HistoryTests", node + swarm + ["Chaos", "Lab", "Checkers", "World", "Raft"]),
    tests("DataplaneTests", ["Dataplane", "Engine", "Sockets", "SimKernel", "SimBase"]),
    tests("LabTests", node + swarm + ["Lab", "World"]),
    tests(
      "DockerCLITests", ["DockerCLI", "EngineTypes", "GoTemplate", "SimBase", "YAML"], resources: [.copy("Fixtures")]),
    tests("MachinesTests", ["Machines", "DockerCLI", "EngineTypes", "SimBase"]),
    tests("ComposeTests", ["Compose", "DockerCLI", "EngineTypes", "SimBase"]),
    tests("PersonasTests", ["Servers", "Engine", "EngineTypes", "Personas", "Workloads", "SimBase"]),
    tests("LabBookTests", ["LabBook", "Personas", "EngineTypes", "Shell", "SimBase"]),
    tests("EngineServerTests", ["EngineServer", "EngineAPI", "SwarmNode", "EngineTypes", "SimBase"] + nio),
    tests("BuildKitTests", ["BuildKit", "Builder", "Lab", "World", "EngineTypes", "SimKernel", "SimBase"]),
    tests("SwarmlabTests", ["swarmlab", "EngineServer", "EngineTypes", "SimBase"] + nio),
    tests("RealContainersTests", ["RealContainers", "Engine", "EngineTypes", "Sockets", "Workloads", "SimBase"]),
    // SwiftPM warns of a pinned package that no target names.
    tests(
      "TidyTests",
      [.product(name: "Atomics", package: "swift-atomics"), .product(name: "SystemPackage", package: "swift-system")]),
  ],
  swiftLanguageModes: [.v6]
)

import Foundation
import PackagePlugin

/// Compiles the sidecars' program with the toolchain's clang, and adds its bytes to the module `SidecarProgram`.
@main struct CompileSidecar: BuildToolPlugin {
  func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
    let script = target.directoryURL.appending(path: "compile.sh")
    let sources = target.directoryURL.appending(path: "C")
    let output = context.pluginWorkDirectoryURL
    let arguments = [script, try context.tool(named: "clang").url, sources, output].map {
      $0.path(percentEncoded: false)
    }
    let inputs = try FileManager.default.contentsOfDirectory(at: sources, includingPropertiesForKeys: nil)
    return [
      .buildCommand(
        displayName: "Compiling the sidecar", executable: URL(filePath: "/bin/sh"), arguments: arguments,
        environment: ["PATH": "/usr/bin:/bin"], inputFiles: [script] + inputs.sorted { $0.path() < $1.path() },
        outputFiles: [output.appending(path: "Programs.swift")])
    ]
  }
}

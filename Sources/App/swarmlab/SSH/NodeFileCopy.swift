import ArgumentParser
import DockerMachineCLI
import OSSupport
import SimBase

/// An scp command between the user's machine and nodes.
struct NodeFileCopy {
  private enum Place {
    case local(String)
    case node(NodeLogin, path: String)

    var path: String {
      switch self {
      case .local(let path), .node(_, let path): path
      }
    }

    func isFolder() throws -> Bool {
      guard case .node(let login, _) = self else { return Files.isFolder(path) }
      return try login.execute(["test", "-d", path]).isSuccess
    }
  }

  private let sources: [Place]
  private let target: Place
  private let isRecursive: Bool

  init(_ line: OpenSSHCommandLine, logins: [String: NodeLogin]) throws {
    let places = line.operands.map { operand -> Place in
      guard let remote = RemoteLocation(file: operand), let login = logins[remote.host] else { return .local(operand) }
      return .node(login, path: remote.pathOnNode)
    }
    guard let last = places.last, places.count > 1 else { throw LabError.refused("name a source and a target.") }
    sources = places.dropLast()
    target = last
    isRecursive = line.options.contains("r")
    for login in logins.values { try login.connect() }
  }

  func run() throws -> ExitCode {
    if sources.count > 1, try !target.isFolder() { return fail("\(target.path): Not a directory") }
    return try sources.map(copy).allSatisfy(\.isSuccess) ? .success : .failure
  }

  private func copy(_ source: Place) throws -> ExitCode {
    if !isRecursive, try source.isFolder() { return fail("\(source.path): not a regular file") }
    let command = ["cp", "--quiet", "--follow-link"]
    switch (source, target) {
    case (.local(let from), .node(let login, let to)):
      return try login.runOnLaptop(command + [Self.dockerArgument(from), "\(login.node):\(to)"])
    case (.node(let login, let from), .local(let to)):
      return try login.runOnLaptop(command + ["\(login.node):\(from)", Self.dockerArgument(to)])
    default: return fail("\(source.path): in a lab, one end must be a node and the other this machine")
    }
  }

  /// Keeps docker from taking a local path for an option, a container or a stream.
  private static func dockerArgument(_ path: String) -> String { path.hasPrefix("/") ? path : "./" + path }

  private func fail(_ message: String) -> ExitCode {
    CommandLineIO.writeError("scp: \(message)")
    return .failure
  }
}

import ClusterControl
import Compose
import DockerCLI
import EngineTypes
import LabFiles
import LiveBackend
import Shell
import SimBase
import Simulation
import World

/// Tab completion in the dashboard's terminals.
extension LiveLabSession {
  /// Returns the last word of a command line, and its possible completions.
  func completeCommandLine(_ line: String, at place: LabLocation) -> (word: String, choices: [String]) {
    let command = line.split(omittingEmptySubsequences: false) { "|;&(`\n".contains($0) }.last ?? ""
    var words = command.split(omittingEmptySubsequences: false) { " <>".contains($0) }.map(String.init)
    let word = words.removeLast()
    let isRedirection = command.dropLast(word.count).last { $0 != " " }.map("<>".contains) ?? false
    let all =
      isRedirection
      ? pathCompletions(word, at: place)
      : completionCandidates(for: word, after: words.filter { !$0.isEmpty }, at: place)
    return (word, Set(all.filter { $0.hasPrefix(word) }).sorted())
  }

  private func completionCandidates(for word: String, after words: [String], at place: LabLocation) -> [String] {
    let rest = Array(words.dropFirst())
    switch words.first {
    case nil where !word.contains("/"): return place.programs + LabLocation.pagePrograms + ShellLanguage.ownCommands
    case "swarmlab" where rest.first != "chaos": return SwarmlabAtPromptCommand.completions(after: rest)
    case "swarmlab" where rest == ["chaos"]: return FaultParser.verbs.map(\.word) + ["ls"]
    case "swarmlab" where rest.first == "chaos":
      return backend.nodeNames + ["all", "followers", "leader", "managers", "workers"]
    case "ping", "curl", "wget", "nc", "nslookup", "dig": return backend.nodeNames
    case "docker-machine": return rest.isEmpty ? [] : backend.nodeNames
    case "docker-compose": return completionCandidates(for: word, after: ["docker", "compose"] + rest, at: place)
    case "docker":
      switch DockerShellCompletion(after: rest, wantsFlag: word.hasPrefix("-"), plugins: [ComposeCommandLine.outline]) {
      case .words(let words): return words
      case .names(let kind): return fetchObjectNames(of: kind, at: place) ?? pathCompletions(word, at: place)
      }
    default: return pathCompletions(word, at: place)
    }
  }

  /// Returns the names of an engine's objects of a kind, such as `SERVICE`, or nil for an unknown kind.
  private func fetchObjectNames(of kind: String, at place: LabLocation) -> [String]? {
    let engine = place == .laptop ? backend.firstNodeNames.first.map(LabLocation.node) ?? place : place
    func list(_ path: String) -> [JSON] {
      let answer = fetchJSON(path, at: engine)
      return answer.array ?? answer["Volumes"].array ?? []
    }
    return switch kind {
    case "SERVICE", "SECRET", "CONFIG": list("/\(kind.lowercased())s").compactMap { $0["Spec"]["Name"].string }
    case "NETWORK", "VOLUME": list("/\(kind.lowercased())s").compactMap { $0["Name"].string }
    case "STACK": list("/services").compactMap { $0["Spec"]["Labels"]["com.docker.stack.namespace"].string }
    case "NODE": list("/nodes").compactMap { $0["Description"]["Hostname"].string }
    case "CONTAINER", "NAME":
      list("/containers/json?all=1").flatMap { $0["Names"].strings }.map { String($0.dropFirst()) }
    case "IMAGE": list("/images/json").flatMap { $0["RepoTags"].strings }
    default: nil
    }
  }

  /// Returns the entries of the folder that a partial path names. Folders end in a slash.
  private func pathCompletions(_ word: String, at place: LabLocation) -> [String] {
    let prompt = prompts.session(at: place)
    prompt.files.syncWithNode()
    let typed = word.lastIndex(of: "/").map { String(word[...$0]) } ?? ""
    let folder = FileTree.absolutePath(
      (typed.hasPrefix("~/") ? place.home + typed.dropFirst() : typed) + ".", from: prompt.directory)
    return ((try? prompt.files.tree.listDirectory(folder)) ?? []).filter { !$0.hasPrefix(".") || word != typed }.map {
      name in
      let quoted = name.map { $0.isLetter || $0.isNumber || "._-+=:,@".contains($0) ? "\($0)" : "\\\($0)" }.joined()
      return typed + quoted + (prompt.files.tree.isDirectory(FileTree.absolutePath(name, from: folder)) ? "/" : "")
    }
  }
}

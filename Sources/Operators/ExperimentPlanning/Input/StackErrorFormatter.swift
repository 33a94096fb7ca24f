import DockerCLI
import SimBase
import YAML

/// Adds a file name, a line number and a remedy to docker's error message about a stack file.
struct StackErrorFormatter {
  let errorMessage: String
  let files: [(path: String, text: String)]
  let unsetVariables: [String]

  private static let obstacleLimit: Int = 100

  func message(reading host: any CLIHost) -> String {
    if let variable = errorMessage.firstMatch(of: /required variable (\w+)/)?.1 {
      return
        "\(sourceLocation(ofVariable: String(variable)) ?? files[0].path): the required variable \(variable) is not set. "
        + "Export it, or add --env \(variable)=VALUE."
    }
    for (path, text) in files {
      do { _ = try YAMLField.parseDocuments(of: text, file: path) } catch { return error.description }
    }
    let unset = unsetVariables.filter { sourceLocation(ofVariable: $0) != nil }
    let obstacles = obstacleLines(reading: host)
    // An unset variable is to blame only for a value, which leaves the file's structure without an obstacle.
    let mayBeUnset = !unset.isEmpty && (obstacles.isEmpty || obstacles.contains(where: \.hasUnsetVariable))
    let remedy =
      mayBeUnset
      ? "These variables are not set: \(unset.joined(separator: ", ")). Export them, or add --env NAME=VALUE."
      : "`docker stack deploy` refuses it too; correct \(obstacles.isEmpty ? "that entry." : "these entries:")"
    let shown = obstacles.prefix(Self.obstacleLimit).map(\.text)
    let more = obstacles.count > shown.count ? ["and \(obstacles.count - shown.count) more."] : []
    let first = errorMessage.split(separator: "\n").first?.trimmed().replacing(/:$/, with: "") ?? ""
    let opening = "\(locationOfBestMatch): \(obstacles.isEmpty ? errorMessage.trimmed() : first). \(remedy)"
    return ([opening] + shown + more).joined(separator: "\n  ")
  }

  /// Returns whether the files have an obstacle in a setting that uses no variable.
  func hasObstacleWithoutVariable(reading host: any CLIHost) -> Bool {
    obstacleLines(reading: host).contains { !$0.hasUnsetVariable }
  }

  /// Returns a line for each obstacle to a swarm, in the order of the files.
  private func obstacleLines(reading host: any CLIHost) -> [(text: String, hasUnsetVariable: Bool)] {
    let missingImages = StackFileObstacle.missingImages(in: files.map { Array($0.text.utf8) })
    return files.flatMap { path, text -> [(text: String, hasUnsetVariable: Bool)] in
      guard let root = (try? YAMLField.parseDocuments(of: text, file: path))?.first else { return [] }
      let own = missingImages.filter { root.setting(at: $0.path) != nil }
      let located = (StackFileObstacle.all(in: Array(text.utf8), host: host) + own).map { obstacle in
        (obstacle: obstacle, setting: root.setting(at: obstacle.path))
      }
      return located.sorted { $0.setting?.line ?? 0 < $1.setting?.line ?? 0 }.map { obstacle, setting in
        let place = path + (setting.map { ":\($0.line)" } ?? "")
        let hasVariable = setting?.field.node.text?.contains("$") == true
        return ("\(place): \(obstacle.path) \(obstacle.problem). \(obstacle.correction)", hasVariable)
      }
    }
  }

  func sourceLocation(ofVariable name: String) -> String? {
    for (path, text) in files {
      let index = text.split(separator: "\n", omittingEmptySubsequences: false).firstIndex { line in
        line.matches(of: /\$\{?(\w+)/).contains { $0.1 == name }
      }
      if let index { return "\(path):\(index + 1)" }
    }
    return nil
  }

  /// The file and line of the YAML entry that most likely caused the error. Only entries whose key occurs in the error
  /// message are considered. Of those, the one whose key path shares the most words with the message wins.
  var locationOfBestMatch: String {
    let tokens = Set(errorMessage.split { !($0.isLetter || $0.isNumber || "_-".contains($0)) }.map(String.init))
    var best = (score: 0, location: files[0].path)
    func searchForBestMatch(in field: YAMLField, score: Int) {
      for (key, value) in (try? field.pairs()) ?? [] {
        let score = score + (tokens.contains(key) ? 1 : 0)
        if tokens.contains(key), score > best.score { best = (score, "\(field.file):\(field.lineNumber(ofKey: key))") }
        searchForBestMatch(in: value, score: score)
      }
      if case .sequence = field.node.content {
        for element in (try? field.elements()) ?? [] { searchForBestMatch(in: element, score: score) }
      }
    }
    for (path, text) in files {
      for root in (try? YAMLField.parseDocuments(of: text, file: path)) ?? [] { searchForBestMatch(in: root, score: 0) }
    }
    return best.location
  }
}

extension YAMLField {
  /// Returns the value at a path of keys and indices that are joined by dots, and its line. A key may have dots itself.
  fileprivate func setting(at path: some StringProtocol) -> (field: YAMLField, line: Int)? {
    var children = ((try? pairs()) ?? []).map { (key: $0.key, field: $0.value, line: lineNumber(ofKey: $0.key)) }
    if case .sequence = node.content {
      children = ((try? elements()) ?? []).enumerated().map { (String($0.offset), $0.element, $0.element.node.line) }
    }
    if let child = children.first(where: { $0.key == path }) { return (child.field, child.line) }
    return children.lazy.filter { path.hasPrefix($0.key + ".") }
      .compactMap { $0.field.setting(at: String(path.dropFirst($0.key.count + 1))) }.first
  }
}

import DockerCLI
import ServiceReading
import SimBase

/// Decides what a capture keeps of a command or a health check: well-known words, the names of long flags, and the
/// values that `SettingAllowList` accepts.
struct CommandAllowList {
  let settings: SettingAllowList

  private static let knownWords: Set<String> = [
    "CMD", "CMD-SHELL", "NONE", "sh", "bash", "exec", "exit", "sleep", "infinity", "tail", "&&", "||", "curl", "wget",
    "nc", "ping", "nginx", "daemon", "off;", "haproxy", "caddy", "reverse-proxy", "traefik", "healthcheck", "httpd",
    "redis-server", "redis-cli", "valkey-server", "pg_isready", "mysqld", "mysqladmin", "mongod", "server", "agent",
    "start", "run", "docker-entrypoint.sh", "/docker-entrypoint.sh", "/entrypoint.sh",
  ]
  /// Other words with one dash can contain a value, as `-pSECRET` does.
  private static let knownFlags: Set<String> = [
    "-js", "-sd", "-join", "-routes", "-peers", "-initial-cluster", "-bootstrap-expect", "-server", "-listen", "-fs",
    "-fsS", "-sf", "-qO-", "--replSet",
  ]
  /// Short flags that commonly precede a password.
  private static let credentialFlags: Set<String> = ["-p", "-P", "-a", "-u", "-w"]

  /// Returns the part to keep of each argument.
  func keptParts(of arguments: [String]) -> [String] {
    var previous = ""
    return arguments.map { argument in
      // An argument with spaces is a script, unless it is the value of a flag.
      let isFlagWithValue = argument.hasPrefix("-") && argument.prefix { !$0.isWhitespace }.contains("=")
      let isOneWord = isFlagWithValue || Self.precedesCredential(previous)
      let words = isOneWord ? [argument] : argument.split(whereSeparator: \.isWhitespace).map(String.init)
      var kept: [String] = []
      for word in words {
        kept.append(keptPart(ofWord: word, after: previous))
        previous = word.contains("=") || word.contains(":") ? "" : word
      }
      return kept == words ? argument : kept.filter { !$0.isEmpty }.joined(separator: " ")
    }
  }

  private func keptPart(ofWord word: String, after previous: String) -> String {
    if Self.knownFlags.contains(word) { return word }
    if Self.precedesCredential(previous) { return "" }
    if Self.knownWords.contains(word) || Self.isFlag(word) { return word }
    if let (flag, value) = word.splitOnce("="), Self.isFlag(flag) {
      let kept = Self.credentialFlags.contains(flag) ? "" : settings.keptPart(ofSetting: flag, value: value)
      return "\(flag)=\(kept)"
    }
    let isNamed = Self.isFlag(previous) || ["sleep", "exit"].contains(previous)
    return settings.keptPart(ofSetting: isNamed ? previous : "", value: word)
  }

  private static func precedesCredential(_ word: String) -> Bool {
    if word.contains("/") || knownWords.contains(word) || RoutingAllowList.isTraefikFlag(word) { return false }
    return credentialFlags.contains(word) || word.hasPrefix("-") && SettingName(word).suggestsCredential
  }

  private static func isFlag(_ word: String) -> Bool {
    if knownFlags.contains(word) || word.hasPrefix("-") && word.count == 2 { return true }
    return word.hasPrefix("--") && word.dropFirst(2).first?.isLowercase == true
      && word.isAlphanumeric(allowing: "._-[]")
  }
}

import DockerCLI
import SimBase

/// The options and operands of an OpenSSH client, split by the rules of getopt(3).
package struct OpenSSHCommandLine {
  /// The letters of the options. Their values concern keys and connections, which a lab does not have.
  package private(set) var options: [Character] = []
  package private(set) var operands: [String] = []
  /// The value of `-l` or of `-o User`.
  private var loginName: String?

  /// Makes `$HOME`. In a lab that 1.2.0 has stored, that is a link to `/root`, which becomes a copy of it.
  private static let homeScript: String = [
    #"if [ "$(readlink "$HOME")" = /root ]; then cp -a /root "$HOME.new" && rm "$HOME" && mv "$HOME.new" "$HOME"; fi"#,
    #"mkdir -p "$HOME""#,
  ].joined(separator: "; ")

  package var sessionUser: String { loginName ?? RemoteLocation(destination: operands.first ?? "").user ?? "root" }
  private var sessionScript: String { operands.dropFirst().joined(separator: " ") }

  /// The command that runs the session as `sessionUser` on a real machine.
  package var realSessionCommand: [String] {
    ["bash", "-c", "cd; export USER=$(id -un); " + (sessionScript.isEmpty ? "exec bash -l" : sessionScript)]
  }

  /// The command that runs an ssh session on its node. A login has its own name and home, and root's rights.
  package var sessionCommand: [String] {
    let (script, user) = (sessionScript, sessionUser)
    if user == "root" { return script.isEmpty ? ["bash"] : ["bash", "-c", script] }
    let variables =
      ["HOME=" + LoginHome.path(of: user)] + ["USER", "LOGNAME", "SSH_LOGIN"].map { "\($0)=\(user)" }
    let session: String = Self.homeScript + #"; cd "$HOME"; "# + (script.isEmpty ? "bash" : script)
    return ["env"] + variables + ["bash", "-c", session]
  }

  /// Returns the command that creates the home for an operand of scp; nil for root. If it fails, so does a copy that
  /// needs the folder, with its own message.
  package func homeCommand(for remote: RemoteLocation) -> [String]? {
    let user: String = user(of: remote)
    if user == "root" { return nil }
    return ["env", "HOME=" + LoginHome.path(of: user), "sh", "-c", Self.homeScript]
  }

  /// Returns the path on a node that an operand of scp means.
  package func locate(_ remote: RemoteLocation, in files: any SCPFiles) -> SCPLocation {
    SCPLocation(remote.path(from: LoginHome.path(of: user(of: remote))), in: files)
  }

  private func user(of remote: RemoteLocation) -> String { remote.user ?? loginName ?? "root" }

  /// The options that take a value. Source: openssh-portable `ssh.c`, `scp.c`, `sftp.c` and `ssh-keyscan.c`.
  private static let optionsWithValue: [String: String] = [
    "ssh": "bceilmopBDEFIJLOPQRSwW", "scp": "cDFiJlMoPSX", "sftp": "bBcDFiJloPRsSX", "ssh-keyscan": "fOpTt",
  ]

  /// True after `-t` and false after `-T`, whichever comes last; nil without either.
  package var wantsTerminal: Bool? { options.last(where: "tT".contains).map { $0 == "t" } }

  /// Why a lab cannot serve this ssh command; nil if it can.
  package var sessionRefusal: String? {
    options.first(where: "DfGLMNORsWw".contains).map {
      "-\($0) needs an SSH server, which a lab's nodes do not have. `swarmlab ports` shows where their ports answer."
    }
  }

  /// Returns ssh's error, unless the messages of `nc -zvv HOST 22` show that the port can be reached.
  ///
  /// A refusal counts too: a service may have taken the port, and a real swarm's nodes have no SSH server.
  package static func connectionFailure(to host: String, probeMessages: String) -> String? {
    if ["Connection refused", "succeeded!", ") open"].contains(where: { probeMessages.includes($0) }) { return nil }
    let reason = probeMessages.includes("timed out") ? "Connection timed out" : "No route to host"
    return "connect to host \(host) port 22: \(reason)"
  }

  package init(of program: String, _ arguments: [String]) {
    let optionsWithValue = Self.optionsWithValue[program] ?? ""
    var rest = arguments[...]
    while let word = rest.popFirst() {
      if word == "--" { break }
      guard word.hasPrefix("-"), word.count > 1 else {
        operands.append(word)
        // The remote command begins after the destination.
        if program == "ssh", operands.count == 2 { break }
        continue
      }
      var letters = word.dropFirst()
      while let letter = letters.popFirst() {
        options.append(letter)
        guard optionsWithValue.contains(letter) else { continue }
        let value = letters.isEmpty ? rest.popFirst() ?? "" : String(letters)
        if letter == "l", program == "ssh" { loginName = loginName ?? value }
        if letter == "o", let user = value.wholeMatch(of: /(?i)user[ =]+(.+)/) {
          loginName = loginName ?? String(user.1)
        }
        break
      }
    }
    operands += rest
  }
}

/// A host, and a path on it.
package struct RemoteLocation {
  package let host: String
  let user: String?
  private var path: String = ""

  func path(from home: String) -> String {
    let relative = path == "~" || path.hasPrefix("~/") ? path.dropFirst(2) : path[...]
    return relative.hasPrefix("/") ? path : "\(home)/\(relative)"
  }

  /// Parses `[user@]host` or `ssh://[user@]host[:port]`.
  package init(destination: String) {
    let isURL = destination.includes("://")
    let authority = isURL ? destination.split(separator: "/").dropFirst().first ?? "" : destination[...]
    let name = authority.split(separator: "@").last ?? ""
    user = authority.lastIndex(of: "@").map { String(authority[..<$0]) }
    host = String(isURL ? name.prefix { $0 != ":" } : name)
  }

  /// Parses `[user@]host:[path]` or `scp://[user@]host[:port][/path]`; nil for a local path.
  ///
  /// Source: openssh-portable `misc.c` (`colon`, `parse_uri`).
  package init?(file: String) {
    if file.hasPrefix("scp://") || file.hasPrefix("sftp://") {
      self.init(destination: file)
      path = String(file.drop { $0 != "/" }.dropFirst(2)).splitOnce("/")?.after ?? ""
      return
    }
    guard let (owner, remotePath) = file.splitOnce(":"), !owner.isEmpty, !owner.contains("/") else { return nil }
    self.init(destination: owner)
    path = remotePath
  }
}

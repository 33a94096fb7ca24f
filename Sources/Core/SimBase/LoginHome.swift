/// Where a node keeps the files of those who log in with `ssh` or `scp`.
package enum LoginHome {
  /// Has a folder for each login and for root, once somebody else than root has logged in.
  package static let recordsFolder: String = "/var/lib/logins"

  package static func path(of user: String) -> String { user == "root" ? "/root" : "/home/" + user }

  package static func recordPath(of user: String) -> String { recordsFolder + "/" + user }
}

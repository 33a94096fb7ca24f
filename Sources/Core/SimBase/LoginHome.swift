/// Where a node keeps the files of those who log in with `ssh` or `scp`.
package enum LoginHome {
  package static func path(of user: String) -> String { user == "root" ? "/root" : "/home/" + user }
}

/// A door that connections come in by.
struct Door: Sendable {
  /// The number of the node behind it; nil for the control socket.
  let node: Int?
  /// Who keeps web pages out; nil for a node's unix socket, which no browser can reach and where clients name any host.
  let pages: PageGuard?
  /// Where what a client has yet to read may wait.
  let folder: String
  /// Whether connections of other users of this machine are refused.
  var isOwnerOnly: Bool = false

  static let otherUserRefusal: String =
    "only this node's owner and root may use this port; the owner admits others by starting it with --allow-other-users"
  static let unknownUserRefusal: String =
    "this system cannot tell who connects to a port: use the node's unix socket, or start it with --allow-other-users"
}

/// What all doors of a lab have in common.
struct Entrance: Sendable {
  /// Who keeps web pages out.
  let pages: PageGuard
  /// Where what clients have yet to read may wait.
  let folder: String
  /// `--allow-other-users`.
  var allowsOtherUsers: Bool = false

  /// The socket for the lab's own verbs.
  var control: Door { Door(node: nil, pages: pages, folder: folder) }
  /// A node's unix socket.
  func socket(of node: Int) -> Door { Door(node: node, pages: nil, folder: folder) }
  /// A node's port.
  func port(of node: Int) -> Door { Door(node: node, pages: pages, folder: folder, isOwnerOnly: !allowsOtherUsers) }
}

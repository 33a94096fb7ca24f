import NIOCore

/// A listener that connections come in by.
package struct ListenerPolicy: Sendable {
  /// The number of the node behind it; nil for the control socket.
  package let node: Int?
  /// Who keeps web pages out; nil for a node's unix socket, which no browser can reach and where clients name any host.
  package let pages: OriginGuard?
  /// Where what a client has yet to read may wait.
  package let folder: String
  /// Whether connections of other users of this machine are refused.
  package var isOwnerOnly: Bool = false
  /// For a listener that strangers reach: the largest body, and how long a client may take to make a request.
  package var bodyLimit: Int?
  package var idleLimit: TimeAmount?

  package init(node: Int?, pages: OriginGuard?, folder: String, isOwnerOnly: Bool = false) {
    self.node = node
    self.pages = pages
    self.folder = folder
    self.isOwnerOnly = isOwnerOnly
  }

  static let otherUserRefusal: String =
    "only this node's owner and root may use this port; the owner admits others by starting it with --allow-other-users"
  static let unknownUserRefusal: String =
    "this system cannot tell who connects to a port: use the node's unix socket, or start it with --allow-other-users"
}

/// What all listeners of a lab have in common.
package struct ListenerPolicies: Sendable {
  /// Who keeps web pages out.
  package let pages: OriginGuard
  /// Where what clients have yet to read may wait.
  package let folder: String
  /// `--allow-other-users`.
  package var allowsOtherUsers: Bool = false

  package init(pages: OriginGuard, folder: String, allowsOtherUsers: Bool = false) {
    self.pages = pages
    self.folder = folder
    self.allowsOtherUsers = allowsOtherUsers
  }

  /// The socket for the lab's own verbs.
  package var control: ListenerPolicy { ListenerPolicy(node: nil, pages: pages, folder: folder) }
  /// A node's unix socket.
  package func socket(of node: Int) -> ListenerPolicy { ListenerPolicy(node: node, pages: nil, folder: folder) }
  /// A node's port.
  package func port(of node: Int) -> ListenerPolicy {
    ListenerPolicy(node: node, pages: pages, folder: folder, isOwnerOnly: !allowsOtherUsers)
  }
}

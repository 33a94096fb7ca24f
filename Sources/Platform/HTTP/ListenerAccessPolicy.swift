import NIOCore

/// The access rules and limits of one listener.
package struct ListenerAccessPolicy: Sendable {
  /// The number of the node that the listener serves; nil for the control socket.
  package let node: Int?
  /// The filter that blocks requests from web pages. It is nil for a node's Unix socket, because browsers cannot reach
  /// such a socket and its clients send arbitrary `Host` headers.
  package let originGuard: CrossSiteRequestFilter?
  /// The directory in which output for slow clients is buffered.
  package let folder: String
  /// Whether the listener refuses connections from other user accounts on this machine.
  package var isOwnerOnly: Bool = false
  /// Whether the listener's clients are real containers, which may do less than the lab's owner.
  package var isForRealContainers: Bool = false
  /// The maximum request body size, for a listener that untrusted clients can reach.
  package var bodyLimit: Int?
  package var idleLimit: TimeAmount?  // How long a client may take to send a request.

  package init(node: Int?, pages: CrossSiteRequestFilter?, folder: String, isOwnerOnly: Bool = false) {
    self.node = node
    self.originGuard = pages
    self.folder = folder
    self.isOwnerOnly = isOwnerOnly
  }

  static let otherUserRefusal: String =
    "only this node's owner and root may use this port; the owner admits others by starting it with --allow-other-users"
  static let unknownUserRefusal: String =
    "this system cannot tell who connects to a port: use the node's unix socket, or start it with --allow-other-users"
}

/// The settings that all of a lab's HTTP listeners share. Each listener's access policy is derived from them.
package struct SharedListenerSettings: Sendable {
  /// Blocks requests from web pages.
  package let originGuard: CrossSiteRequestFilter
  /// The directory in which output for slow clients is buffered.
  package let folder: String
  /// Whether other users of this machine may connect to TCP ports, as set by `--allow-other-users`.
  package var allowsOtherUsers: Bool = false

  package init(pages: CrossSiteRequestFilter, folder: String, allowsOtherUsers: Bool = false) {
    self.originGuard = pages
    self.folder = folder
    self.allowsOtherUsers = allowsOtherUsers
  }

  /// The policy of the control socket, which `swarmlab` commands use.
  package var control: ListenerAccessPolicy { ListenerAccessPolicy(node: nil, pages: originGuard, folder: folder) }
  /// Returns the policy of a node's Unix socket.
  package func unixSocketPolicy(forNode node: Int) -> ListenerAccessPolicy {
    ListenerAccessPolicy(node: node, pages: nil, folder: folder)
  }
  /// Returns the policy of a node's TCP port.
  package func tcpPortPolicy(forNode node: Int) -> ListenerAccessPolicy {
    ListenerAccessPolicy(node: node, pages: originGuard, folder: folder, isOwnerOnly: !allowsOtherUsers)
  }
}

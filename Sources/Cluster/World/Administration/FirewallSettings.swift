/// What `ufw` or `firewall-cmd` sees of a node's firewall, and the changes that it asks for.
struct FirewallSettings {
  enum Change {
    case setRunning(Bool)
    case activate([FirewallRule], newlyAdded: [FirewallRule])
    case savePermanently([FirewallRule])
    case reload
  }

  let isRunning: Bool
  let activeRules: [FirewallRule]
  let permanentRules: [FirewallRule]
  var changes: [Change] = []
}

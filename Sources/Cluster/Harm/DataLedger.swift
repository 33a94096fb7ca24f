import EngineTypes
import ServiceReading
import SimBase
import SwarmModel

/// Follows each store's data by its identity over a run: a container either opens data that its service had, or does not.
package struct DataLedger {
  /// A task's container. It may run although its manager has given it up.
  package struct Container {
    let taskID: String
    let slot: String
    let node: String
    let spec: Shared<ServiceSpec>
    var isServing: Bool = true
  }

  private struct Opening {
    let container: Container
    /// The volumes and folders that hold its data. Equal identities mean the same files.
    let identities: [String]
  }

  private struct Account {
    let use: DataUse
    /// The data of each slot at the start.
    var original: [[String]] = []
    /// The running containers, the oldest first.
    var openings: [Opening] = []
    /// The most containers that had one identity open, and the most copies that have served.
    var mostWriters: Int = 0
    var mostCopies: Int = 0
    var firstEmptyNode: String?

    /// The newest container of each slot. An older one is on its way out, or cut off.
    var current: [Opening] {
      openings.filter { one in
        openings.last { $0.container.slot == one.container.slot }?.container.taskID == one.container.taskID
      }
    }

    func hasOriginalData(_ opening: Opening) -> Bool {
      original.isEmpty || original.contains { $0.allSatisfy(opening.identities.contains) }
    }
  }

  private let dataUse: (ServiceSpec) -> DataUse?
  private var accounts: SortedMap<String, Account> = [:]
  private var servicesWithoutData: Set<String> = []

  /// `holders` are the containers that have the data at the start, or had it last.
  package init(holders: [Container], dataUse: @escaping (ServiceSpec) -> DataUse?) {
    self.dataUse = dataUse
    for container in holders where follows(container.spec.value) {
      accounts.update(container.spec.value.name) { $0.original.append(Self.identities(of: container, use: $0.use)) }
    }
  }

  /// Returns whether a service has data. Its first spec decides that.
  package mutating func follows(_ spec: ServiceSpec) -> Bool {
    if accounts.contains(spec.name) { return true }
    if !servicesWithoutData.contains(spec.name), let use = dataUse(spec) {
      accounts[spec.name] = Account(use: use)
      return true
    }
    servicesWithoutData.insert(spec.name)
    return false
  }

  /// Notes all containers that run now.
  package mutating func observe(_ containers: [Container]) {
    let followed = containers.filter { follows($0.spec.value) }
    for name in accounts.keys {
      accounts.update(name) { Self.observe(followed.filter { $0.spec.value.name == name }, in: &$0) }
    }
  }

  private static func observe(_ containers: [Container], in account: inout Account) {
    let earlier = account.openings
    func age(_ container: Container) -> Int { earlier.firstIndex { $0.container.taskID == container.taskID } ?? .max }
    let use = account.use
    account.openings = containers.sorted { age($0) < age($1) }.map {
      Opening(container: $0, identities: identities(of: $0, use: use))
    }
    // A start-first update stops a container only once its successor runs, even if no observation falls in between.
    let overlapped = earlier.filter { old in
      !containers.contains { $0.taskID == old.container.taskID }
        && containers.contains { new in
          age(new) == .max && new.slot == old.container.slot && new.spec.value.update?.order == .startFirst
            && new.spec.value.task != old.container.spec.value.task
        }
    }
    let open = account.openings + overlapped
    for one in open {
      account.mostWriters = max(
        account.mostWriters, open.count { $0.identities.contains(where: one.identities.contains) })
    }
    let serving = account.current.filter(\.container.isServing)
    let empty = serving.first { [account] in !account.hasOriginalData($0) }
    account.firstEmptyNode = account.firstEmptyNode ?? empty?.container.node
    let copies: [[String]] = serving.map(\.identities) + account.original.prefix(empty == nil ? 0 : 1)
    account.mostCopies = max(account.mostCopies, Set(copies).count)
  }

  private static func identities(of container: Container, use: DataUse) -> [String] {
    let settings = container.spec.value.task.container ?? ContainerSpec()
    func identity(of source: String, in scope: StorageScope) -> String {
      // A template such as `data-{{.Task.Slot}}` gives each slot, task or node a source of its own.
      let name = source.replacing(".Task.Slot", with: container.slot).replacing(".Task.", with: container.taskID)
        .replacing(".Node.", with: container.node)
      return switch use.scope ?? scope {
      case .task: "task \(container.taskID)"
      case .node: "node \(container.node) \(name)"
      case .shared: "shared \(name)"
      }
    }
    let mounts = use.folders.flatMap(settings.mounts(holding:))
    if mounts.isEmpty { return [identity(of: "", in: .task)] }
    return mounts.map { identity(of: $0.kind == .bind ? cleanPath($0.source) : $0.source, in: $0.scope) }
  }

  /// Returns the nodes on which a service now runs without the data that it had, and how many of its containers have it.
  package func holding(of service: String) -> (emptyNodes: [String], holderCount: Int) {
    guard let account = accounts[service] else { return ([], 0) }
    let empty = account.current.filter { !account.hasOriginalData($0) }
    return (empty.map(\.container.node), account.current.count - empty.count)
  }

  /// Returns where a service first served without its data, even if it has returned to them since.
  package func firstEmptyNode(of service: String) -> String? { accounts[service]?.firstEmptyNode }

  /// What was lost so far. The members of a clustered store may have copied data to each other, which the caller knows.
  package var losses: [Loss] {
    accounts.flatMap { name, account -> [Loss] in
      let (emptyNodes, holderCount) = holding(of: name)
      let isLost = holderCount == 0 && !emptyNodes.isEmpty
      var losses = isLost ? [Loss(.dataLost, of: name)] : []
      guard account.use.isSingleWriter else { return losses }
      if account.mostWriters > 1 { losses.append(Loss(.twoWriters, of: name, count: account.mostWriters)) }
      if account.mostCopies > 1, emptyNodes.count != 1 || !isLost {
        losses.append(Loss(.dataSplit, of: name, count: account.mostCopies))
      }
      return losses
    }
  }
}

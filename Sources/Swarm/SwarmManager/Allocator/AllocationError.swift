import Addresses
import SwarmModel

/// The reason why a network, service or task could not be allocated.
///
/// Docker never shows these errors to the user: the object stays unallocated, its tasks stay NEW, and the message goes
/// to a manager's log. `swarmlab explain` may show it. Source: moby/swarmkit `manager/allocator/network.go`, moby/moby
/// `daemon/libnetwork/cnmallocator/networkallocator.go`.
public enum AllocationError: Error, Sendable, Equatable {
  /// The service publishes ports through the routing mesh, but there is no ingress network.
  case ingressMissing
  /// The task's service is gone.
  case serviceNotFound(ServiceID, task: TaskID)
  /// The task's service has no addresses or ports yet.
  case servicePending(ServiceID, task: TaskID)
  /// A network that the task was to join is gone.
  case networkNotFound(NetworkID, task: TaskID)
  /// A network that the task joins has no subnet yet.
  case networkPending(NetworkID, task: TaskID)
  /// No such network driver.
  case driverNotFound(String)
  /// No such address management driver.
  case ipamDriverNotFound(String)
  /// The network is not allocated.
  case unknownNetwork(NetworkID)
  /// The requested address cannot be parsed.
  case notAnAddress(String)
  /// No address is left for a task or node.
  case noAddress
  /// No address is left for a service.
  case noVirtualIP
  /// IPAM rejected the request.
  case addresses(IPAMError)
  /// No VXLAN ID could be allocated for a subnet.
  case vxlan(VXLANError, subnet: String)
  /// A published port could not be allocated.
  case port(IntegerAllocator.ReservationError)
}

extension AllocationError: CustomStringConvertible {
  /// The text that the manager logs.
  public var description: String {
    switch self {
    case .ingressMissing: "ingress network is missing"
    case .serviceNotFound(let service, let task): "could not find service \(service) for task \(task)"
    case .servicePending(let service, let task):
      "service \(service) to which task \(task) belongs has pending allocations"
    case .networkNotFound(let network, let task): "failed to retrieve network \(network) while allocating task \(task)"
    case .networkPending(let network, let task): "network \(network) attached to task \(task) not allocated yet"
    case .driverNotFound(let name): "network driver \(name) not found"
    case .ipamDriverNotFound(let name): "could not resolve IPAM driver \(name)"
    case .unknownNetwork(let network): "could not find network allocator state for network \(network)"
    case .notAnAddress(let text): "could not parse address string \(text)"
    case .noAddress: "could not find an available IP"
    case .noVirtualIP: "could not find an available IP while allocating VIP"
    case .addresses(let error): "\(error)"
    case .vxlan(.invalid(let text), _): "invalid vxlan id value \"\(text)\" passed"
    case .vxlan(.refused(let reason, _), let subnet): "could not assign vxlan id to pool \(subnet): \(reason)"
    case .port(let reason): "\(reason)"
    }
  }
}

extension Allocator {
  /// Returns and clears the allocation failures for the manager to log.
  public mutating func takeAllocationFailures() -> [DaemonLogError] {
    defer { failures = [] }
    return failures
  }

  /// Records a failure. Only the first 20 are kept, because a retry may fail for thousands of tasks at once.
  mutating func recordAllocationFailure(_ message: @autoclosure () -> String, cause: @autoclosure () -> String) {
    if failures.count < 20 { failures.append(DaemonLogError(message(), cause: cause())) }
  }
}

import SimBase
import SwarmModel
import SwarmStore

extension Allocator {
  /// Whether a service has the ports and virtual addresses that its spec asks for.
  func isAllocated(_ service: Service, atLeaderStart atStart: Bool = false) -> Bool {
    if !networks.hasRequiredVirtualIPs(service) { return false }
    let wantsPorts = !(service.spec.value.endpoint?.ports.isEmpty ?? true)
    let hasPorts = !(service.endpoint?.ports.isEmpty ?? true)
    return !wantsPorts && !hasPorts || ports.hasRequiredPorts(service, atLeaderStart: atStart)
  }

  /// Allocates the ports and virtual IPs of a newly created service.
  mutating func handleServiceCreated(_ id: ServiceID, in tx: inout Transaction) {
    guard let service = tx.store.services[id]?.value, !isAllocated(service) else { return }
    allocateService(service, existingOnly: false, in: &tx)
  }

  /// Reallocates the ports and virtual IPs of an updated service.
  mutating func handleServiceUpdated(_ id: ServiceID, in tx: inout Transaction) {
    guard var service = tx.store.services[id]?.value else { return }
    if !isAllocated(service) {
      allocateService(service, existingOnly: false, in: &tx)
    } else if ports.endpointLacksHostPorts(service) {
      ports.copyHostPortsFromSpec(&service)
      unallocatedServices[id] = nil
      tx.put(service)
    }
  }

  /// Allocates a service's ports and virtual IPs when a new leader starts. If `existingOnly` is true, a service that
  /// has no virtual IPs yet is skipped.
  mutating func allocateServiceAtLeaderStart(_ id: ServiceID, existingOnly: Bool, in tx: inout Transaction) {
    guard let service = tx.store.services[id]?.value, !isAllocated(service, atLeaderStart: true) else { return }
    if existingOnly && (service.endpoint?.virtualIPs.isEmpty ?? true) { return }
    if existingOnly && networks.tryReserveIncompleteVirtualIPs(of: service) { return }
    allocateService(service, existingOnly: existingOnly, in: &tx)
  }

  /// Frees a removed service's ports and virtual IPs. It does nothing if this leader never reserved them, because they
  /// may belong to another service by now.
  mutating func handleServiceRemoved(_ service: Service) {
    unallocatedServices[service.id] = nil
    somethingWasFreed = true
    if !networks.hasAllocation(for: service.id) { return }
    var service = service
    networks.releaseVirtualIPs(of: &service)
    ports.releasePorts(of: &service)
  }

  /// Retries the allocation of one failed service: the first whose ID is greater than `id`. The remaining failed
  /// services are queued to be retried afterwards.
  mutating func retryFailedServiceAllocations(after id: ServiceID?, in tx: inout Transaction) {
    for (candidate, failed) in unallocatedServices.entries(from: id ?? ServiceID(raw: 0)) where candidate != id {
      if !isAllocated(failed.service) { allocateService(failed.service, existingOnly: false, in: &tx) }
      pushFollowUpWork(.retryServices(after: candidate))
      return
    }
  }

  /// Allocates a service's ports and virtual IPs and writes its endpoint. A failure is recorded for a later retry.
  private mutating func allocateService(_ storedService: Service, existingOnly: Bool, in tx: inout Transaction) {
    var service = storedService
    do {
      try allocateEndpoint(for: &service, existingOnly: existingOnly)
    } catch {
      recordAllocationFailure("Failed allocation for service \(service.id)", cause: error.description)
      // Without an ingress network nothing was tried: only the next change of the service helps.
      if error != .ingressMissing { unallocatedServices[service.id] = (service, error) }
      return
    }
    unallocatedServices[service.id] = nil
    // A service that waited may have changed since, without asking for anything else.
    guard var stored = tx.store.services[service.id]?.value else { return }
    stored.endpoint = service.endpoint
    tx.put(stored)
  }

  private mutating func allocateEndpoint(for service: inout Service, existingOnly: Bool) throws(AllocationError) {
    let spec = service.spec.value
    if spec.endpoint != nil {
      if service.endpoint == nil {
        service.endpoint = ServiceEndpoint()
        service.endpoint?.spec = spec.endpoint
      }
      if spec.publishesByMesh {
        guard let ingress else { throw .ingressMissing }
        if service.endpoint?.virtualIPs.contains(where: { $0.network == ingress }) == false {
          service.endpoint?.virtualIPs.append(VirtualIP(network: ingress, addr: ""))
        }
      }
    } else if service.endpoint != nil && !existingOnly {
      networks.releaseVirtualIPs(of: &service)
      ports.releasePorts(of: &service)
      somethingWasFreed = true
    }
    try ports.allocatePorts(for: &service)
    do {
      try networks.allocateVirtualIPs(for: &service)
    } catch {
      ports.releasePorts(of: &service)
      throw error
    }
    if !spec.publishesByMesh, let ingress,
      let index = service.endpoint?.virtualIPs.firstIndex(where: { $0.network == ingress })
    {
      service.endpoint?.virtualIPs.remove(at: index)
    }
  }
}

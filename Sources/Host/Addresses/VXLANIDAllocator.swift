import SimBase

/// The allocator for the VXLAN IDs of a swarm's overlay networks. Each subnet needs one ID.
///
/// Dynamic allocation starts at 4096, above the VLAN IDs that Windows rejects, and is serial: a released ID is reused
/// only after 16 777 215 is reached. A user can request any ID through the driver option.
///
/// Source: moby/moby `daemon/libnetwork/drivers/overlay/ovmanager/ovmanager.go`.
public struct VXLANIDAllocator: Sendable {
  /// The driver option that holds a network's ids, comma-separated, one per subnet.
  public static let option = "com.docker.network.driver.overlay.vxlanid_list"
  /// The range of dynamically allocated IDs.
  public static let dynamic: ClosedRange<UInt32> = 4096...16_777_215

  private var ids = IntegerAllocator(0...16_777_215)

  public init() {}

  /// Allocates one VXLAN ID for each of `count` subnets. The IDs requested in `text`, a comma-separated list, are used
  /// first. The remaining subnets get free IDs.
  ///
  /// If any allocation fails, no ID is allocated.
  public mutating func allocate(count: Int, requestedIDList text: String?) throws(VXLANError) -> [UInt32] {
    var wanted: [UInt32] = []
    for part in text?.split(separator: ",", omittingEmptySubsequences: false) ?? [] {
      guard let id = UInt32(part) else { throw .invalid(String(part)) }
      wanted.append(id)
    }
    var taken: [UInt32] = []
    do {
      for index in 0..<count {
        if index < wanted.count {
          try ids.reserve(wanted[index])
          taken.append(wanted[index])
        } else {
          taken.append(try ids.allocate(in: VXLANIDAllocator.dynamic, afterLastAllocated: true))
        }
      }
    } catch {
      release(taken)
      throw .refused(error, subnet: taken.count)
    }
    return taken
  }

  /// Releases VXLAN IDs for reuse.
  public mutating func release(_ vxlanIDs: [UInt32]) {
    for id in vxlanIDs { ids.release(id) }
  }
}

/// The reason why VXLAN IDs could not be allocated.
public enum VXLANError: Error, Sendable, Equatable {
  /// The driver option that lists VXLAN IDs contains a value that is not a number.
  case invalid(String)
  /// No VXLAN ID could be allocated for a subnet, because the requested ID is in use or no IDs are left. `subnet` is
  /// the subnet's zero-based index.
  case refused(IntegerAllocator.ReservationError, subnet: Int)
}

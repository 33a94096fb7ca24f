import SimBase

/// An IP address management (IPAM) error, with Docker's message.
///
/// Source: moby/moby `daemon/libnetwork/ipamapi/contract.go`.
public enum IPAMError: Error, Sendable, Equatable {
  /// The subnet overlaps one that is in use.
  case poolOverlaps
  /// All predefined pools are used up.
  case noMoreSubnets
  /// The subnet is malformed, or no pool can provide a subnet of that size.
  case invalidPool
  /// The IP range is malformed, or was given without a subnet.
  case invalidSubPool
  /// No such subnet is in use.
  case unknownPool
  /// The subnet is full.
  case noAvailableAddresses
  /// The requested address is in use.
  case addressInUse
  /// The requested address is outside the subnet.
  case addressOutOfRange
}

extension IPAMError: CustomStringConvertible {
  /// Docker's exact error message.
  public var description: String {
    switch self {
    case .poolOverlaps: "invalid pool request: Pool overlaps with other one on this address space"
    case .noMoreSubnets: "all predefined address pools have been fully subnetted"
    case .invalidPool: "invalid address pool"
    case .invalidSubPool: "invalid address subpool"
    case .unknownPool: "address space does not contain specified address pool"
    case .noAvailableAddresses: "no available addresses on this pool"
    case .addressInUse: "Address already in use"
    case .addressOutOfRange: "requested address is out of range"
    }
  }
}

/// A default address pool: a large block that is divided into subnets of one size.
public struct DefaultAddressPool: Sendable, Equatable {
  /// The address block that is divided into subnets.
  public var block: IPv4Subnet
  /// The prefix length of the subnets.
  public var subnetLength: Int

  /// Creates a pool. Precondition: the subnets are not larger than the block.
  public init(_ block: IPv4Subnet, subnetLength: Int) {
    precondition(block.prefixLength <= subnetLength && subnetLength <= 32, "\(block) has no /\(subnetLength)")
    self.block = block
    self.subnetLength = subnetLength
  }

  /// The default pools for an engine's local networks: 15 subnets of /16, then 16 of /20.
  ///
  /// Source: moby/moby `daemon/libnetwork/ipamutils/utils.go`.
  public static let local: [DefaultAddressPool] = [
    (172, 17, 16, 16), (172, 18, 16, 16), (172, 19, 16, 16), (172, 20, 14, 16), (172, 24, 14, 16), (172, 28, 14, 16),
    (192, 168, 16, 20),
  ].map { first, second, length, cut in
    let base = IPv4Address(raw: UInt32(first) << 24 | UInt32(second) << 16)
    return DefaultAddressPool(IPv4Subnet(containing: base, prefixLength: length), subnetLength: cut)
  }

  /// The default pool for a swarm's overlay networks: 10.0.0.0/8 divided into /24 subnets.
  public static let swarm = [
    DefaultAddressPool(IPv4Subnet(containing: IPv4Address(raw: 10 << 24), prefixLength: 8), subnetLength: 24)
  ]
}

/// Identifies an allocated pool by its subnet and the range that addresses are allocated from.
public struct AddressPoolID: Hashable, Sendable {
  public let subnet: IPv4Subnet
  /// The range (`--ip-range`); nil for the whole subnet.
  public let range: IPv4Subnet?
}

/// The IPAM allocator of one scope: a swarm has one, and each engine has one for its local networks.
///
/// A network gets the subnet that it requests, unless that subnet overlaps one in use. With no request it gets the
/// **lowest free** subnet of the predefined pools. An endpoint gets the lowest free address or, in serial mode, the
/// next free address after the one allocated last. The network and broadcast addresses are never allocated, except in a
/// /31 or /32.
///
/// Docker's quirks are reproduced: a subnet with a range is not checked for overlaps, several ranges can share one
/// subnet, and a range's first address is allocated like any other.
///
/// **Differs from Docker**: IPv4 only. A subnet between two overlapping ones is never allocated twice, which Docker's
/// algorithm does not guarantee.
///
/// Source: moby/moby `daemon/libnetwork/ipams/defaultipam/address_space.go`, `allocator.go`.
public struct IPAMAddressSpace: Sendable {
  private struct Pool: Sendable {
    var addresses: IntegerAllocator
    /// The IP ranges (`--ip-range`) that are in use in this subnet. A pool that was created for a range is released
    /// together with its last range.
    var ranges: [IPv4Subnet] = []
    var goesWithLastRange = false
  }

  private let predefined: [DefaultAddressPool]
  private var pools = SortedMap<IPv4Subnet, Pool>()

  /// Creates an address space that allocates from these pools in address order. A pool inside another is ignored.
  public init(_ pools: [DefaultAddressPool]) {
    var kept: [DefaultAddressPool] = []
    for pool in pools.sorted(by: { $0.block < $1.block })
    where kept.last.map({ !$0.block.overlaps(pool.block) }) ?? true {
      kept.append(pool)
    }
    predefined = kept
  }

  /// The subnets in use, ascending.
  public var subnets: [IPv4Subnet] { pools.keys }

  /// Allocates a subnet for an IPAM request.
  ///
  /// - Parameters:
  ///   - subnet: a CIDR; empty for any subnet, or `0.0.0.0/N` for any subnet of that size.
  ///   - range: a CIDR within the subnet to allocate addresses from; empty for the whole subnet.
  ///   - avoiding: subnets that must not be chosen automatically, such as the host's routes.
  public mutating func requestPool(
    subnet: String, range: String = "", avoiding: [IPv4Subnet] = []
  ) throws(IPAMError) -> AddressPoolID {
    if subnet.isEmpty {
      if !range.isEmpty { throw .invalidSubPool }
      return try allocateSubnet(length: nil, avoiding: avoiding)
    }
    guard let wanted = IPv4AddressWithPrefix(subnet) else { throw .invalidPool }
    if wanted.address.raw == 0 {
      if !range.isEmpty { throw .invalidSubPool }
      return try allocateSubnet(length: wanted.prefixLength == 0 ? nil : wanted.prefixLength, avoiding: avoiding)
    }
    if range.isEmpty { return try reserveSubnet(wanted.subnet, range: nil) }
    guard let part = IPv4AddressWithPrefix(range)?.subnet else { throw .invalidSubPool }
    // A range larger than its subnet is treated as the whole subnet.
    return try reserveSubnet(wanted.subnet, range: part.prefixLength < wanted.prefixLength ? wanted.subnet : part)
  }

  /// Releases a subnet or one of its ranges. The subnet is freed once it is unused. An unknown pool is ignored.
  public mutating func releasePool(_ id: AddressPoolID) {
    guard pools.contains(id.subnet) else { return }
    let isUnused = pools.update(id.subnet) { pool in
      if let range = id.range { pool.ranges.removeAll { $0 == range } } else { pool.goesWithLastRange = true }
      return pool.ranges.isEmpty && pool.goesWithLastRange
    }
    if isUnused == true { pools[id.subnet] = nil }
  }

  /// Allocates the requested address in a pool, or any free address if none is requested.
  public mutating func requestAddress(
    in id: AddressPoolID, specificAddress wanted: IPv4Address? = nil, afterLastAllocated isSerial: Bool
  ) throws(IPAMError) -> IPv4AddressWithPrefix {
    guard pools.contains(id.subnet) else { throw .unknownPool }
    if let wanted, !id.subnet.contains(wanted) { throw .addressOutOfRange }
    do {
      if let wanted {
        try pools[existing: id.subnet].addresses.reserve(wanted.raw)
        return IPv4AddressWithPrefix(wanted, prefixLength: id.subnet.prefixLength)
      }
      let raw = try pools[existing: id.subnet].addresses.allocate(in: id.range?.range, afterLastAllocated: isSerial)
      return IPv4AddressWithPrefix(IPv4Address(raw: raw), prefixLength: id.subnet.prefixLength)
    } catch {
      switch error {
      case .taken: throw .addressInUse
      case .exhausted: throw .noAvailableAddresses
      case .outside: throw .addressOutOfRange
      }
    }
  }

  /// Releases an address. Does nothing if the address is free or belongs to another subnet.
  public mutating func releaseAddress(_ address: IPv4Address, in id: AddressPoolID) {
    pools.update(id.subnet) { $0.addresses.release(address.raw) }
  }

  private mutating func reserveSubnet(_ subnet: IPv4Subnet, range: IPv4Subnet?) throws(IPAMError) -> AddressPoolID {
    if let range {
      if pools[subnet]?.ranges.contains(range) == true { throw .poolOverlaps }
      if !pools.contains(subnet) {
        pools[subnet] = IPAMAddressSpace.makeEmptyPool(subnet)
        pools[existing: subnet].goesWithLastRange = true
      }
      pools[existing: subnet].ranges.append(range)
    } else {
      if pools.keys.contains(where: subnet.overlaps) { throw .poolOverlaps }
      pools[subnet] = IPAMAddressSpace.makeEmptyPool(subnet)
    }
    return AddressPoolID(subnet: subnet, range: range)
  }

  private mutating func allocateSubnet(length: Int?, avoiding: [IPv4Subnet]) throws(IPAMError) -> AddressPoolID {
    var usable = predefined
    if let length {
      usable = predefined.filter { $0.block.prefixLength <= length }
        .map { DefaultAddressPool($0.block, subnetLength: length) }
    }
    if usable.isEmpty { throw .invalidPool }
    let blocked = avoiding.isEmpty ? pools.keys : (pools.keys + avoiding).sorted()
    guard let free = IPAMAddressSpace.lowestFreeSubnet(in: usable, avoiding: blocked) else { throw .noMoreSubnets }
    pools[free] = IPAMAddressSpace.makeEmptyPool(free)
    return AddressPoolID(subnet: free, range: nil)
  }

  /// Returns the first subnet of these pools that overlaps nothing in the sorted list `blocked`; nil if there is none.
  public static func lowestFreeSubnet(in pools: [DefaultAddressPool], avoiding blocked: [IPv4Subnet]) -> IPv4Subnet? {
    for pool in pools { if let free = lowestFreeSubnet(in: pool, avoiding: blocked) { return free } }
    return nil
  }

  /// Returns the lowest subnet of a pool that overlaps nothing in the sorted list `blocked`.
  private static func lowestFreeSubnet(in pool: DefaultAddressPool, avoiding blocked: [IPv4Subnet]) -> IPv4Subnet? {
    var candidate = IPv4Subnet(containing: pool.block.base, prefixLength: pool.subnetLength)
    for used in blocked where used.last >= candidate.base {
      if used.base > candidate.last { break }
      // Use 64 bits so that the end of the IPv4 address space does not overflow.
      let next = UInt64(max(used.last.raw, candidate.last.raw)) + 1
      guard next <= UInt64(pool.block.last.raw) else { return nil }
      candidate = IPv4Subnet(containing: IPv4Address(raw: UInt32(next)), prefixLength: pool.subnetLength)
    }
    return pool.block.contains(candidate) ? candidate : nil
  }

  private static func makeEmptyPool(_ subnet: IPv4Subnet) -> Pool {
    var addresses = IntegerAllocator(subnet.range)
    if subnet.prefixLength < 31 {
      for edge in [subnet.base, subnet.last] { try? addresses.reserve(edge.raw) }
    }
    return Pool(addresses: addresses)
  }
}

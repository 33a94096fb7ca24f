import NIOCore
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Chooses the loopback addresses and ports on which a lab's nodes listen.
///
/// Linux routes all of 127.0.0.0/8, so each node has its own address and Docker's usual ports. macOS has only 127.0.0.1,
/// so nodes share that address and the system picks their ports.
package enum LoopbackAddresses {
  package static let localhost: String = "127.0.0.1"

  /// Whether only 127.0.0.1 is usable. Detected at run time; `SWARMLAB_LOOPBACK=single` forces it.
  package static let isSingleAddress: Bool =
    CurrentProcess.environmentVariable(named: "SWARMLAB_LOOPBACK") == "single"
    || errnoFromTestBind(to: "127.99.0.1", port: 0) == EADDRNOTAVAIL

  /// Returns the port to bind: the well-known port, or 0 (any free port) if all nodes share one address.
  package static func portToBind(wellKnownPort: Int) -> Int { isSingleAddress ? 0 : wellKnownPort }

  /// Returns whether the loopback address range 127.N.0.0/16 is unused by other labs, where N is `block`.
  package static func isAddressBlockFree(secondOctet block: Int) -> Bool {
    isSingleAddress || errnoFromTestBind(to: "127.\(block).0.1", port: 2_375) == nil
  }

  /// Returns the address of a lab's HTTP proxy. The lab uses the loopback range 127.N.0.0/16, where N is `block`.
  package static func proxyAddress(inAddressBlock block: Int) -> String {
    isSingleAddress ? localhost : "127.\(block).255.1"
  }

  private static func errnoFromTestBind(to address: String, port: UInt16) -> Int32? {
    do {
      close(try ListeningSocket(on: address, port: port, isUDP: false).file)
      return nil
    } catch {
      return error.errnoCode
    }
  }
}

import EngineTypes
import ImageCatalog
import SimBase
import SwarmModel

/// Whether a service's program is meant to end.
package enum ServiceLifetime: Sendable {
  /// It publishes a port, or runs a server that the catalogue knows.
  case serving
  /// It is a job, or its restart policy leaves it alone after a success.
  case once
  /// Its restart delay serves as a timer.
  case periodic
  case unknown

  /// A shorter delay is a back-off.
  private static let shortestPeriod: Duration = .minutes(1)

  package init(of spec: ServiceSpec) {
    if spec.mode.isJob {
      self = .once
    } else if spec.endpoint?.ports.isEmpty == false || spec.task.container?.profileOfServer != nil {
      self = .serving
    } else if spec.task.restart?.condition ?? .any != .any {
      self = .once
    } else {
      self = spec.task.restartDelay >= Self.shortestPeriod ? .periodic : .unknown
    }
  }

  package var isMeantToEnd: Bool { self == .once || self == .periodic }
}

extension ContainerSpec {
  /// What the catalogue knows of the image, if the container runs its server and not a client or a script.
  var profileOfServer: ImageProfile? {
    guard let profile = (try? ImageReference(image)).flatMap({ ImageCatalog.profile(for: $0, settings: args + env) }),
      profile.match != .similar, !profile.model.servers.isEmpty || !profile.config.tcpPorts.isEmpty
    else { return nil }
    guard let first = (command + args).first else { return profile }
    return first.hasPrefix("-") || profile.model.programs.contains(first) ? profile : nil
  }
}

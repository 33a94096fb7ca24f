import EngineTransport
import EngineTypes
import OSSupport
import RegistryClient
import SimBase
import Workloads

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Reads images from their registries, with the user's logins, certificates and proxies.
package final class RegistryImageReader {
  private let insecureRegistries: InsecureRegistries
  private let timeout: Duration
  private let showProgress: (String) -> Void
  private var curl: LibCurl?
  private var sessions: [String: RegistrySession] = [:]
  /// The registries that cannot be used. They are not asked again for each of their images.
  private var failures: [String: RegistryError] = [:]
  /// A private folder for the bundles of CAs.
  private let folder: String

  package init(insecureRegistries: [String], timeout: Duration, showProgress: @escaping (String) -> Void)
    throws(LabError)
  {
    self.insecureRegistries = try InsecureRegistries(insecureRegistries)
    self.timeout = timeout
    self.showProgress = showProgress
    folder = "\(Self.variable("TMPDIR") ?? "/tmp")/swarmlab-\(UInt64.random(in: 0...UInt64.max))"
    try Files.makeFolder(folder)
  }

  deinit { try? Files.remove(folder) }

  package func read(_ reference: ImageReference) throws(LabError) -> ImageFacts {
    do throws(RegistryError) {
      if let failure = failures[reference.domain] { throw failure }
      let image = try RegistryImage(reference, from: session(for: reference))
      return ImageFacts(
        reference, origin: .registry, digest: image.digest, platforms: image.platforms,
        config: ImageConfig(inspected: image.config))
    } catch {
      if case .unreachable = error { failures[reference.domain] = error }
      throw .refused(error.reason)
    }
  }

  /// Returns whether the registry confirms, without sending the image's manifest, that it is as it was read.
  package func confirms(_ facts: ImageFacts) -> Bool {
    let reference = facts.reference
    guard facts.origin == .registry, let digest = facts.digest, failures[reference.domain] == nil else { return false }
    do { return try RegistryImage.currentDigest(of: reference, from: session(for: reference)) == digest } catch {
      failures[reference.domain] = error
      return false
    }
  }

  private func session(for reference: ImageReference) throws(RegistryError) -> RegistrySession {
    let domain = reference.domain
    if let session = sessions[domain] { return session }
    let curl: LibCurl = if let curl { curl } else { try LibCurl() }
    self.curl = curl
    var tls = try RegistryTLSSettings(host: domain, bundlePath: "\(folder)/\(domain).pem", environment: Self.variable)
    tls.verifiesServer = !insecureRegistries.contains(domain)
    let host = RegistrySession.Host(
      send: { request throws(RegistryError) in try curl.send(request, through: Self.proxy(for: request.url)) },
      login: { DockerClientSettings().login(forImage: reference.familiar) ?? .null },
      wait: { [showProgress] delay in
        showProgress("\(domain) is busy; waiting \(delay)")
        sleep(UInt32(clamping: delay.seconds))
      }, now: { .nanoseconds(SystemTimeSource.system.monotonic()) })
    let session = RegistrySession(domain: domain, tls: tls, timeout: timeout, host: host)
    sessions[domain] = session
    return session
  }

  /// A token server and the target of a redirect are judged by their own address, and not by the registry's.
  private static func proxy(for url: RegistryURL) -> String? {
    guard let (host, port) = EngineAddress.hostAndPort(in: url.host[...]) else { return nil }
    let defaultPort: UInt16 = url.isSecure ? 443 : 80
    return DockerClientSettings().proxy(forHost: host, port: port ?? defaultPort, usesTLS: url.isSecure)?.url
  }

  private static func variable(_ name: String) -> String? {
    CurrentProcess.environmentVariable(named: name).flatMap { $0.isEmpty ? nil : $0 }
  }
}

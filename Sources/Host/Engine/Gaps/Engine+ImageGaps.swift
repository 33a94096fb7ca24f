import EngineTypes
import SimBase
import SimServers
import Workloads

/// Reports where a container's real image may behave differently from its model.
extension Engine {
  func imageGaps(of containerNumber: ContainerNumber) -> [String] {
    [ipv6HealthCheckGap(of: containerNumber)].compactMap { $0 } + (behavior(of: containerNumber)?.warnings ?? [])
  }

  func unlistedTagGap(of containerNumber: ContainerNumber) -> Gap? {
    guard lookUpPersonaReadOnly(of: containerNumber).hasUnlistedTag,
      let image = disk.images[disk.containers[existing: containerNumber].image],
      let reference = try? ImageReference("\(image.persona):\(image.personaTag ?? "latest")"),
      config.library.value.imageFacts.facts(for: reference) == nil
    else { return nil }
    let text: String =
      "the lab does not know whether \(reference.familiar) exists, and runs its model of \(image.persona)"
    return Gap(.guessedImage, text).onlyHidingFailure
  }

  /// Alpine's wget takes `::1` for localhost, and does not fall back to IPv4. The lab has no IPv6.
  ///
  /// Source: wallabag/docker#407.
  private func ipv6HealthCheckGap(of containerNumber: ContainerNumber) -> String? {
    let check = disk.containers[existing: containerNumber].config.value.healthCheck
    guard let command = check?.command?.joined(separator: " "), command.includes("wget"),
      let match = command.firstMatch(of: /\bwget\b[^|;&]*\blocalhost(?::(\d+))?/)
    else { return nil }
    let persona = lookUpPersonaReadOnly(of: containerNumber)
    let port = String(match.1 ?? "80")
    let mayLackIPv6 =
      switch persona.proxyKind {
      case .nginx: !nginxListensOnIPv6(port: port, in: containerNumber)
      case .haproxy: true
      default: persona.usesGenericServer && check != persona.config.healthCheck
      }
    guard persona.isOnAlpine, mayLackIPv6 else { return nil }
    return "its health check passes here, but Alpine's wget takes ::1 for localhost, and fails unless the server "
      + "listens on IPv6; write 127.0.0.1"
  }

  private func nginxListensOnIPv6(port: String, in containerNumber: ContainerNumber) -> Bool {
    if loadedReverseProxyConfig(of: containerNumber) == nil { return true }
    let sites = ["/etc/nginx/conf.d/", "/etc/nginx/templates/"].flatMap { folder in
      (listDirectory(at: String(folder.dropLast()), of: containerNumber) ?? []).map { folder + $0 }
    }
    return (sites + ["/etc/nginx/nginx.conf"]).contains { path in
      let text = String(decoding: readFile(at: path, in: containerNumber) ?? [], as: UTF8.self)
      let addresses = text.split { $0.isWhitespace || $0 == ";" }
      return addresses.contains("[::]:\(port)") || port == "80" && text == Persona.nginxDefaultSite.text
    }
  }
}

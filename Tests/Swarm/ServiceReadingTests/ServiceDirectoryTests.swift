import EngineTypes
import SimBase
import SwarmModel
import Testing

@testable import ServiceReading

@Suite struct ServiceDirectoryTests {
  /// Makes the service `STACK_NAME` as `docker stack deploy` does, with its short name as an alias on each network.
  private static func service(_ stack: String, _ name: String, on networks: String...) -> ServiceSpec {
    var container = ContainerSpec()
    container.hosts = ["192.0.2.1 legacy"]
    var spec = ServiceSpec()
    spec.annotations.name = "\(stack)_\(name)"
    spec.annotations.labels = ["com.docker.stack.namespace": stack]
    spec.task.runtime = .container(container)
    spec.task.networks = networks.map { network in
      var attachment = NetworkAttachmentConfig()
      attachment.target = network
      attachment.aliases = network == "host" ? [] : [name]
      return attachment
    }
    return spec
  }

  private static let services = [
    service("blog", "db", on: "public"), service("blog", "mail", on: "blog"), service("shop", "db", on: "back"),
    service("shop", "api", on: "public", "back", "host"), service("shop", "queue", on: "jobs"),
    service("shop", "agent", on: "host"), service("shop", "legacy", on: "back"),
  ]

  @Test(arguments: [
    ("db", "shop_db, and blog_db"), ("tasks.shop_db", "shop_db"), ("blog_db", "blog_db"),
    ("queue", "no way to shop_queue"), ("agent", "no way to shop_agent"), ("shop_agent", "no way to shop_agent"),
    ("blog_mail", "no way to blog_mail"), ("mail", "unknown"), ("example.com", "unknown"),
    ("api", "local"), ("legacy", "local"),
  ])
  func aNameLeadsToAServiceOnlyOverASharedNetwork(host: String, expected: String) {
    let found =
      switch ServiceDirectory(Self.services).destination(of: host, from: Self.services[3]) {
      case .local: "local"
      case .reachable(let service, let others): ([service] + others).map(\.name).joined(separator: ", and ")
      case .unreachable(let service): "no way to \(service.name)"
      case .unknown: "unknown"
      }
    #expect(found == expected)
  }

  @Test(arguments: [("public", "blog_app"), ("web", "shop_app"), ("shop_default", "shop_app")])
  func theFirstNetworkByNameAnswers(shared: String, expected: String) {
    let proxy = Self.service("shop", "proxy", on: "shop_default", shared)
    let services = [Self.service("blog", "app", on: shared), Self.service("shop", "app", on: "shop_default"), proxy]
    for order in [services, services.reversed()] {
      #expect(ServiceDirectory(order).answeringService(at: "app", from: proxy)?.name == expected)
    }
  }
}

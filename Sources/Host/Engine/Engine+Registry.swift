import EngineTypes
import SimBase
import SimServers
import SimSockets
import Workloads

/// Names a question to a registry in the lab. Numbers never repeat within an engine.
public struct RegistryCallID: Hashable, Comparable, Sendable {
  /// The number.
  public let number: Int

  /// Earlier calls come first.
  public static func < (a: RegistryCallID, b: RegistryCallID) -> Bool { a.number < b.number }
}

/// What an engine asks of a registry at an address in the lab: `localhost:5000`, `10.99.0.12:5000`.
public struct RegistryCall: Sendable {
  /// Its number.
  public let id: RegistryCallID
  /// The image's name, with the registry's address. Without tag and digest it asks for all tags.
  public let reference: ImageReference
  /// The image that is to be stored; nil to get one.
  public let image: Image?
  /// The credentials that come with it, as `X-Registry-Auth` has them.
  public let login: String

  /// The registry's address: `localhost:5000`, `docker.io`.
  public var address: String { reference.domain }
}

/// What comes of it.
public enum RegistryReply: Sendable, Equatable {
  /// The address is none of the lab's: what is there is only made up.
  case elsewhere
  /// Nothing listens there.
  case refused
  /// What listens there speaks no TLS, which is asked of every registry that is not on the machine itself.
  case plainText
  /// The image is stored; the registry had these of its layers.
  case stored(known: [String])
  /// The image.
  case found(Image)
  /// The tags of a repository.
  case tags([String])
  /// There is no such image.
  case absent
  /// The registry asks for a login.
  case unauthorized
  /// No machine has the name.
  case unknownHost
  /// Why the real engine could not get the image.
  case failed(String)
  /// A fault keeps it from answering, in these words.
  case unavailable(String)
}

/// What has been pushed to a registry.
public struct RegistryShelf: Equatable, Sendable {
  /// Images by path and tag, and by path and digest.
  private var images: Table<String, Image> = [:]

  /// An empty one.
  public init() {}

  /// Whether nothing has been pushed.
  public var isEmpty: Bool { images.isEmpty }

  /// What is stored, a line `repository tag` each.
  var catalog: String {
    images.keys.filter { !$0.contains("@") }.map { key in
      let colon = key.lastIndex(of: ":") ?? key.endIndex
      return "\(key[..<colon]) \(key[colon...].dropFirst())\n"
    }.joined()
  }

  /// Stores an image, or finds one.
  public mutating func answer(_ call: RegistryCall) -> RegistryReply {
    let path = "\(call.reference.domain == "docker.io" ? "hub/" : "")\(call.reference.path)"
    if call.reference.tag == nil, call.reference.digest == nil {
      let tags = images.keys.filter { $0.hasPrefix(path + ":") }.map { String($0.dropFirst(path.count + 1)) }
      return tags.isEmpty ? .absent : .tags(tags)
    }
    let tagged = "\(path):\(call.reference.tag ?? "latest")"
    guard let image = call.image else {
      return images[call.reference.digest.map { "\(path)@\($0)" } ?? tagged].map { .found($0) } ?? .absent
    }
    let here = Set(images.flatMap { $0.value.layers.map(\.digest) })
    var stored = image
    // Which image it was made of is nothing that a registry knows.
    stored.parent = nil
    images[tagged] = stored
    images["\(path)@\(image.digest)"] = stored
    return .stored(known: image.layers.map(\.digest).filter(here.contains))
  }
}

extension RegistryShelf {
  /// The images that are gone, new or changed since an earlier copy; when reading, the shelf takes them in.
  public mutating func archiveChanges(_ a: inout Archive, since old: RegistryShelf) {
    a.changes(of: &images, since: old.images, "", Image(), key: { $0.field(&$1) }, value: { $0.field(&$1) })
  }
}

/// A registry that runs in the lab, as `registry:2`: what was pushed to it can be pulled from it, by any node.
///
/// Packets do not travel between containers, so the world carries the calls: it takes them from the engine that asks,
/// and gives them to the engine on which the registry's container runs. That container holds what was pushed.
extension Engine {
  /// Whether anything is asked that has yet to be carried.
  public var hasRegistryCalls: Bool { !memory.registryCalls.isEmpty }

  /// Takes out what is asked.
  public mutating func drainRegistryCalls() -> [RegistryCall] {
    defer { memory.registryCalls = [] }
    return memory.registryCalls
  }

  /// Asks a registry for an image, or to store one. `.registryReplied` follows.
  public mutating func callRegistry(
    _ reference: ImageReference, storing image: Image? = nil, login: String = ""
  ) -> RegistryCallID {
    memory.nextRegistryCall += 1
    let id = RegistryCallID(number: memory.nextRegistryCall)
    memory.registryCalls.append(RegistryCall(id: id, reference: reference, image: image, login: login))
    return id
  }

  /// A registry has answered: a pull or a push goes on, or whoever has asked hears of it.
  public mutating func registryReplied(
    _ id: RegistryCallID, _ reply: RegistryReply, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    guard config.reachesLab else { return }
    if let pull = memory.pulls.first(where: { $0.value.call == id })?.key {
      memory.pulls.update(pull) {
        $0.call = nil
        $0.reply = reply
      }
      return continuePull(pull, at: now, into: &out)
    }
    if let push = memory.pushes.first(where: { $0.value.call == id })?.key {
      return finishPush(push, reply, at: now, into: &out)
    }
    out.post(.registryReplied(id, reply))
  }

  /// What a registry's answer says an image is.
  public func image(_ reply: RegistryReply, of reference: ImageReference) throws(EngineError) -> Image {
    switch reply {
    case .found(let image): return image
    case .unavailable(let why): throw .system(why)
    case .elsewhere, .stored, .tags: return try resolve(reference)
    case .plainText: throw .registrySpeaksNoTLS(reference.domain)
    case .absent: throw .manifestUnknown(reference.withDefaultTag.familiar)
    case .unauthorized:
      let place = "\(reference.path)/manifests/\(reference.digest.map(\.description) ?? reference.tag ?? "latest")"
      throw .noCredentials("Head \"http://\(reference.domain)/v2/\(place)\": ")
    case .failed(let why): throw .real(why)
    case .unknownHost: throw .registryUnreachable(reference.domain)
    case .refused:
      // Tutorials copy images to registries of their own, and leave out the registry.
      let isReal = config.real?.includes(reference) ?? false
      if !isReal, config.library.value.likeness(of: reference) != nil { return try resolve(reference) }
      throw .registryRefused(reference.domain)
    }
  }

  /// The answer that needs no registry; nil where one must be asked.
  var replyWithoutCall: RegistryReply? { config.reachesLab ? nil : .elsewhere }

  // MARK: The registry's side

  /// Whether a registry runs in a container and listens on a port.
  public func hasRegistry(_ id: ContainerID, port: ContainerPort) -> Bool {
    guard let number = disk.numbers[id], let place = service(behind: port, of: number) else { return false }
    return services(of: number)[place].server == .registry
  }

  /// What a registry that runs in a container answers; nil if none does.
  public mutating func serveRegistry(_ id: ContainerID, port: ContainerPort, _ call: RegistryCall) -> RegistryReply? {
    if !hasRegistry(id, port: port) { return nil }
    if let number = disk.numbers[id], !admits(RegistryLogin(header: call.login), to: number) { return .unauthorized }
    return disk.shelves[id, default: RegistryShelf()].answer(call)
  }

  /// Whether a registry's variables and its file of passwords let somebody in. Without that file, any login will do.
  private func admits(_ login: RegistryLogin?, to number: ContainerNumber) -> Bool {
    let variables = disk.containers[existing: number].config.value.env
    if !variables.contains(where: { $0.hasPrefix("REGISTRY_AUTH") }) { return true }
    let name = "REGISTRY_AUTH_HTPASSWD_PATH="
    let file = variables.last { $0.hasPrefix(name) }.flatMap {
      contents(of: String($0.dropFirst(name.count)), in: number)
    }
    guard let login, let file else { return login != nil }
    return login.isListed(in: file)
  }

  /// Whether the engine asks a registry in the clear, should it not speak TLS.
  public func trusts(registry address: String) -> Bool {
    let ip = IPv4Address(String(address.prefix { $0 != ":" }))
    return config.daemon.settings.list("insecure-registry").contains { entry in
      [address, "http://" + address].contains(entry) || ip.flatMap { IPv4Subnet(entry)?.contains($0) } == true
    }
  }
}

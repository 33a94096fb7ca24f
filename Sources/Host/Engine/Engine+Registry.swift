import EngineTypes
import SimBase
import SimServers
import SimSockets
import Workloads

/// Identifies a request to a registry in the lab. IDs are never reused within an engine.
public struct RegistryRequestID: Hashable, Comparable, Sendable {
  public let number: Int

  /// Orders registry requests by when they were created.
  public static func < (a: RegistryRequestID, b: RegistryRequestID) -> Bool { a.number < b.number }
}

/// An engine's request to a registry, such as `localhost:5000` or `10.99.0.12:5000`.
public struct RegistryRequest: Sendable {
  public let id: RegistryRequestID
  /// The image reference, including the registry's address. A reference without a tag or digest requests a list of all
  /// tags.
  public let reference: ImageReference
  /// The image to push; nil for a pull.
  public let image: Image?
  /// The credentials, encoded as in the `X-Registry-Auth` header.
  public let login: String
  /// Whether the request asks for the image's platforms.
  public var listsPlatforms: Bool = false
  public var platform: RequestedPlatform = .native

  /// The registry's address, such as `localhost:5000` or `docker.io`.
  public var address: String { reference.domain }
}

/// A registry's reply to a `RegistryRequest`.
public enum RegistryReply: Sendable, Equatable {
  /// The registry is not one of the simulated registries. The engine generates the image from swarmlab's built-in
  /// definition instead.
  case outsideLab
  /// The connection was refused.
  case refused
  /// The registry serves only plain HTTP, but Docker requires TLS for registries on other machines.
  case plainText
  /// The image was stored. The value lists the layers that the registry already had.
  case stored(known: [String])
  case found(Image)
  /// The tags of a repository.
  case tags([String])
  /// There is no such image.
  case absent
  /// Docker Hub has no such repository, which it does not tell from a private one.
  case noSuchRepository
  /// The registry requires a login.
  case unauthorized
  /// The registry's host name does not resolve.
  case unknownHost
  /// The real Docker engine could not get the image. The value is its error message.
  case failed(String)
  /// An injected fault makes the registry unavailable. The value is the error message.
  case unavailable(String)
}

/// The images that have been pushed to one registry.
public struct RegistryImageStore: Equatable, Sendable {
  /// Images keyed by `path:tag` and by `path@digest`.
  var images: SortedMap<String, Image> = [:]
  public var imageIDs: [ImageID] { images.values.map(\.id) }

  public init() {}

  /// Whether nothing has been pushed.
  public var isEmpty: Bool { images.isEmpty }

  /// A listing of the stored tags. Each line has the form `REPOSITORY TAG`.
  var catalog: String {
    images.keys.filter { !$0.contains("@") }.map { key in
      let colon = key.lastIndex(of: ":") ?? key.endIndex
      return "\(key[..<colon]) \(key[colon...].dropFirst())\n"
    }.joined()
  }

  /// Returns whether an image that was built in the lab has been pushed to a reference's repository.
  public func hasBuiltImage(inRepositoryOf reference: ImageReference) -> Bool {
    let prefix = Self.path(of: reference) + ":"
    return images.entries(from: prefix).prefix { $0.key.hasPrefix(prefix) }.contains { $0.value.isLocallyCreated }
  }

  static func path(of reference: ImageReference) -> String {
    (reference.domain == "docker.io" ? "hub/" : "") + reference.path
  }

  /// Stores an image, looks one up, or lists tags, as the registry call requests.
  public mutating func respond(to call: RegistryRequest) -> RegistryReply {
    let path = Self.path(of: call.reference)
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
    // A registry does not record an image's parent.
    stored.parent = nil
    images[tagged] = stored
    images["\(path)@\(image.digest)"] = stored
    return .stored(known: image.layers.map(\.digest).filter(here.contains))
  }
}

extension RegistryImageStore {
  /// Archives the images added, changed or removed since `old`. When reading, applies those changes.
  public mutating func archiveChanges(_ a: inout Archive, since old: RegistryImageStore) {
    a.archiveMapChanges(
      of: &images, since: old.images, blankKey: "", blankValue: Image(), key: { $0.field(&$1) },
      value: { $0.field(&$1) })
  }
}

/// Simulates registries that run in the lab as `registry:2` containers. Any node can pull the images pushed to them.
///
/// Registry traffic is not simulated as packets. Instead, the cluster simulation (`World`) passes each request directly
/// to the engine that runs the registry's container. That engine stores the pushed images.
extension Engine {
  /// Removes and returns the pending registry calls.
  public mutating func drainRegistryRequests() -> [RegistryRequest] {
    defer { queues.registryCalls = [] }
    return queues.registryCalls
  }

  /// Queues a request to fetch an image from a registry or to store one. `handleRegistryReply` receives the reply.
  public mutating func queueRegistryRequest(
    _ reference: ImageReference, imageToPush image: Image? = nil, login: String = "", listsPlatforms: Bool = false,
    platform: RequestedPlatform = .native
  ) -> RegistryRequestID {
    memory.nextRegistryCall += 1
    let id = RegistryRequestID(number: memory.nextRegistryCall)
    queues.registryCalls.append(
      RegistryRequest(
        id: id, reference: reference, image: image.map(pinningArchitecture), login: login,
        listsPlatforms: listsPlatforms, platform: platform))
    return id
  }

  /// Handles a registry's reply by continuing the pull or push, or else by posting `.registryReplied`.
  public mutating func handleRegistryReply(
    to id: RegistryRequestID, reply: RegistryReply, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard config.isConnectedToLab else { return }
    if let pull = memory.pulls.first(where: { $0.value.call == id })?.key {
      memory.pulls.update(pull) {
        $0.call = nil
        $0.reply = reply
      }
      return continuePull(pull, at: now, into: &out)
    }
    if let push = memory.pushes.first(where: { $0.value.call == id })?.key {
      return finishPush(push, reply: reply, at: now, into: &out)
    }
    out.post(.registryReplied(id, reply))
  }

  /// Returns the image described by a registry's reply. If the reply is a failure, throws the error that `docker pull`
  /// would report.
  public func imageFromRegistryReply(_ reply: RegistryReply, for reference: ImageReference) throws(EngineError) -> Image
  {
    switch reply {
    case .found(let image): return image
    // The user's own registry is outside the lab, whatever its address is.
    case .unknownHost where config.library.value.isKnownToBeInRegistry(reference),
      .refused where config.library.value.isKnownToBeInRegistry(reference) && config.real == nil:
      return try resolvePublicImage(reference)
    case .unavailable(let why): throw .system(why)
    case .outsideLab, .stored, .tags: return try resolvePublicImage(reference)
    case .plainText: throw .registrySpeaksNoTLS(reference.domain)
    case .absent: throw .manifestUnknown(reference.withDefaultTag.familiar)
    case .noSuchRepository: throw .pullDenied(repository: reference.familiarName)
    case .unauthorized:
      let path = "\(reference.path)/manifests/\(reference.digest.map(\.description) ?? reference.tag ?? "latest")"
      throw .noCredentials("Head \"http://\(reference.domain)/v2/\(path)\": ")
    case .failed(let why): throw .real(why)
    case .unknownHost: throw .registryUnreachable(reference.domain)
    case .refused:
      // Tutorials often use a private registry without starting it, so a recognized image name still resolves.
      let isReal = config.real?.includes(reference) ?? false
      if !isReal, config.library.value.matchingPersona(of: reference) != nil {
        return try resolvePublicImage(reference)
      }
      throw .registryRefused(reference.domain)
    }
  }

  /// The reply to use instead of contacting a registry when the engine runs outside a simulated cluster. Nil inside a
  /// cluster, where requests are delivered to simulated registries.
  var replyWithoutCall: RegistryReply? { config.isConnectedToLab ? nil : .outsideLab }

  // MARK: The registry's side

  /// Returns whether a container runs a registry on a port.
  public func isRegistryListening(in id: ContainerID, onPort port: ContainerPort) -> Bool {
    guard let number = disk.numbers[id], let index = indexOfServer(listeningOn: port, of: number) else { return false }
    return serversAndWorkers(of: number)[index].server == .registry
  }

  /// Handles a request to the image registry that runs in a container. Returns nil if no registry listens on the port.
  public mutating func handleRegistryRequest(in id: ContainerID, port: ContainerPort, request call: RegistryRequest)
    -> RegistryReply?
  {
    guard isRegistryListening(in: id, onPort: port), let number = disk.numbers[id] else { return nil }
    if !registryAcceptsLogin(RegistryLogin(header: call.login), registryContainer: number) { return .unauthorized }
    let key = disk.registryKey(of: disk.containers[existing: number])
    return disk.registries[key, default: RegistryImageStore()].respond(to: call)
  }

  private mutating func registryAcceptsLogin(_ login: RegistryLogin?, registryContainer number: ContainerNumber) -> Bool
  {
    guard let accounts = RegistryAccounts(in: programEnvironment(of: number)) else { return true }
    guard let login, let hash = accounts.hashes[login.user] else { return false }
    return login.matches(hash: hash, using: &memory.registryPasswords)
  }

  /// Returns the password hashes that this engine's registries have for a user.
  public func registryPasswordHashes(ofUser user: String) -> [String] {
    disk.containers.keys.filter(mayBeRegistryWithLogins).compactMap {
      RegistryAccounts(in: programEnvironment(of: $0))?.hashes[user]
    }
  }

  /// The running registries that require a login. They read their users' file for each request.
  public var registriesWithLogins: [ContainerID] {
    let running: [ContainerNumber] = memory.running.keys.filter(mayBeRegistryWithLogins)
    return running.filter { RegistryAccounts(in: programEnvironment(of: $0)) != nil }.map {
      disk.containers[existing: $0].id
    }
  }

  /// A container that does not run is known only by its variables.
  private func mayBeRegistryWithLogins(_ number: ContainerNumber) -> Bool {
    if runsOnRealDocker(number) { return false }
    if serversAndWorkers(of: number).contains(where: { $0.server == .registry }) { return true }
    return disk.containers.read(number) { $0.config.value.env.contains { $0.hasPrefix("REGISTRY_AUTH") } } == true
  }

  /// Returns whether `--insecure-registry` allows plain HTTP to this registry.
  public func allowsInsecureRegistry(at address: String) -> Bool {
    let ip = IPv4Address(String(address.prefix { $0 != ":" }))
    return config.daemon.settings.allValues(ofOption: "insecure-registry").contains { entry in
      [address, "http://" + address].contains(entry) || ip.flatMap { IPv4Subnet(entry)?.contains($0) } == true
    }
  }
}

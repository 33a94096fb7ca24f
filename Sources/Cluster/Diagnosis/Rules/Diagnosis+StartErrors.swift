import Causes
import EngineTypes
import ImageCatalog
import ServiceReading
import SimBase
import SwarmManager
import SwarmModel

/// Rules for tasks whose program never started.
extension Diagnosis {
  // MARK: Images

  private static let overrulingAdvice: String =
    "A lab asks no registry. If the image exists, describe it with --personas, or record it with `swarmlab images lock`."

  /// Before Docker 29 a task says only `No such image`. The reason is in the node's journal, and the registry has one too.
  func describeFailedPull(_ group: FailureGroup) -> Finding {
    let service = group.service
    let image = group.tasks[0].image.withoutDigest
    var quotes: [Finding.Quote] = []
    var reason: TaskFailure.Kind? = group.failure.kind == .imageNotFound ? nil : group.failure.kind
    if let (machine, line) = pullError(of: group) {
      quotes = [quoteJournal(of: machine, line: line)]
      reason = TaskFailure(error: line.suffix(after: "error=\"").map { String($0.dropLast()) } ?? line).kind
    } else if reason == nil, group.tasks[0].isCurrent, case .error(let status, let message) = service.registryAnswer {
      let url = "http://localhost" + EvidenceReader.registryPath(of: service.container.image)
      quotes = [
        Finding.Quote(node: nil, words: ["curl", "--unix-socket", "/var/run/docker.sock", url], lines: [message])
      ]
      reason = Self.pullFailure(status: status, message: message)
    } else if reason == nil, !group.error.isEmpty, !group.error.hasPrefix("No such image") {
      reason = .imageNotFound
    }

    let elsewhere = service.runningTasks.filter { $0.image == group.tasks[0].image }.compactMap(\.node).distinct
    let copies = elsewhere.isEmpty ? "" : " It runs only on \(elsewhere.listed), where it is already stored."
    let registry = (try? ImageReference(image))?.domain ?? "its registry"
    let push = Remedy.advice("Correct the image's name and tag, or push it to a registry that every node reaches.")
    // If the manager could not find a digest either, and copies of the repository run, a login is not what is missing.
    let repository = (try? ImageReference(image))?.familiarName
    let runsOwnCopy = service.runningTasks.contains {
      $0.image == $0.image.withoutDigest && (try? ImageReference($0.image))?.familiarName == repository
    }
    let overruling: [Remedy] = evidence.source == .lab ? [.advice(Self.overrulingAdvice)] : []
    let reference: ImageReference? = try? ImageReference(image)
    switch reason {
    case .loginDenied where runsOwnCopy && group.tasks[0].image == image:
      let cause = elsewhere.isEmpty ? " Its tag may be misspelt, or was never built." : copies
      let message =
        "The image \(image) is in no registry that the nodes can pull from: a build stays on its node.\(cause)"
      let others = Remedy.advice(
        "Or build it on each node, or copy it with `docker save \(image) | ssh NODE docker load`. If it was pushed to a "
          + "private registry, run `docker login` and deploy with --with-registry-auth.")
      return group.finding(.missingImage, message, quotes: quotes, remedies: [push, others])
    case .loginDenied where reference.map(ImageCatalog.isLocalOnly) == true:
      let guess: String = reference.flatMap(ImageCatalog.suggestion).map { " Did you mean \($0)?" } ?? ""
      let message: String =
        "The image \(image) has no owner in its name and is no official image, so only a node that has built it has it."
      return group.finding(.missingImage, message + guess + copies, quotes: quotes, remedies: [push] + overruling)
    case .imageNotFound:
      let isPinned = group.tasks[0].image != image
      let message =
        "The image \(image) does not exist in its registry\(isPinned ? " with the digest in the service" : "").\(copies)"
      let isListed: Bool = reference.map(ImageCatalog.isListed) == true
      let again = isPinned ? [service.remedy(.image(image), "Let the tag be resolved again.")] : []
      return group.finding(
        .missingImage, message, quotes: quotes, remedies: again + [push] + (isListed ? overruling : []))
    case .loginDenied:
      let login = Remedy.run(
        [.docker(["service", "update", "--detach", "--with-registry-auth", "--force", service.name])],
        cost: .keepsSettings
      )
      .advising("Send your login to the nodes.", after: "Run `docker login \(registry)` where you deploy.")
      .costing("The login is stored in the swarm.")
      let message =
        "The image \(image) cannot be pulled without a login: the nodes have none, because --with-registry-auth was left "
        + "out or the login has expired. A registry also answers so for a repository that does not exist.\(copies)"
      return group.finding(.registryLogin, message, quotes: quotes, remedies: [login, push])
    case .registryRateLimit:
      let advice = Remedy.advice("Wait, or log in and deploy with --with-registry-auth, or use a mirror.")
      return group.finding(
        .registryUnavailable, "The image \(image) cannot be pulled: \(registry) has reached its rate limit.",
        quotes: quotes, remedies: [advice])
    case .registryUnreachable, .startError:
      let isTLS = (quotes.flatMap(\.lines) + [group.error]).contains { $0.includes(anyOf: ["HTTPS client", "x509"]) }
      let advice =
        isTLS
        ? "Give the registry a certificate that the nodes trust, or list it under insecure-registries in each daemon.json."
        : "Bring the registry back, or let every node reach it."
      let problem =
        isTLS ? "the nodes do not trust the registry \(registry)" : "the registry \(registry) is unreachable"
      return group.finding(
        .registryUnavailable, "The image \(image) cannot be pulled: \(problem).\(copies)", quotes: quotes,
        remedies: [.advice(advice)])
    case .wrongPlatform, .diskFull:
      let known = FailureGroup(service: service, failure: TaskFailure(reason ?? .startError), tasks: group.tasks)
      var finding = describeStartError(known)
      finding.quotes += quotes
      return finding
    default:
      let journal = Finding.Quote.on(group.nodes.first ?? "", "docker", "pull", image)
      guard case .hasImage = service.registryAnswer, group.tasks[0].isCurrent else {
        let message =
          "The image \(image) cannot be pulled: it does not exist, needs a login, or its registry is unreachable.\(copies)"
        return group.finding(.missingImage, message, quotes: [journal], remedies: [push])
      }
      let message =
        "The image \(image) cannot be pulled on \(group.nodes.listed), although the manager finds it in the registry: "
        + "the registry is unreachable or not trusted there, or has no build for that platform."
      return group.finding(
        .registryUnavailable, message, quotes: [journal], remedies: [.advice("Pull it on that node to see the reason.")]
      )
    }
  }

  private static func pullFailure(status: Int, message: String) -> TaskFailure.Kind? {
    let kind = TaskFailure(error: message).kind
    if kind.isFailedPull { return kind }
    // Any other answer may be that of a gateway in front of the manager.
    return status == 401 ? .loginDenied : nil
  }

  /// The engine logs a failed pull just before the task's end.
  private func pullError(of group: FailureGroup) -> (ObservedMachine, String)? {
    for task in group.tasks {
      guard let machine = evidence.machine(named: task.node),
        let end = machine.journal.lastIndex(where: { $0.text.includes(task.id) }),
        let line = machine.journal[...end].suffix(2).first(where: { $0.text.includes("pulling image failed") })
      else { continue }
      return (machine, line.text)
    }
    return nil
  }

  // MARK: The container

  func describeStartError(_ group: FailureGroup) -> Finding {
    let service = group.service
    let container = service.container
    let error = group.error
    let nodes = group.nodes.listed
    func finding(_ kind: Cause.Kind, _ reason: String, _ remedies: Remedy...) -> Finding {
      group.finding(kind, "\(group.phrase) could not start: \(reason).", remedies: remedies)
    }
    let program = error.suffix(after: "exec: \"")?.prefix(before: "\"") ?? "that it should run"
    switch group.failure.kind {
    case .wrongPlatform:
      let advice = Remedy.advice("Build the image for these nodes, or constrain the service by node.platform.arch.")
      return finding(.unsupportedPlatform, "the image is for another platform or architecture than \(nodes)", advice)
    case .bindSourceMissing: return describeMissingBindSource(group)
    case .invalidMount:
      let advice = Remedy.advice("Correct the mount: paths are absolute, and a file cannot take a folder's place.")
      return finding(.mountFailed, "a mount is not valid", advice)
    case .volumeNotMounted:
      let volumes = container.mounts.filter { $0.kind == .volume }
      let named =
        volumes.first { error.includes("/\($0.source)/") } ?? volumes.first { $0.volumeOptions?.driver != nil }
      let name = named.map { $0.source.contains(where: "=@".contains) ? "" : " " + $0.source } ?? ""
      let hint = Self.mountHints.first { error.includes(anyOf: $0.key) }.map { ", because " + $0.value } ?? ""
      let advice =
        "Mount it by hand on \(nodes) to test it. A node keeps a volume's first options until the volume is removed there."
      return finding(.mountFailed, "Docker could not mount the volume\(name)\(hint)", .advice(advice))
    case .pluginMissing:
      return finding(
        .missingPlugin, "a volume or log plugin is missing",
        .advice("Install it with `docker plugin install`, or correct its name."))
    case .secretOrConfigMissing:
      return finding(
        .startError, "the node did not get a secret or config", .advice("Check the secret's driver and template."))
    case .logOptionInvalid:
      let option = error.suffix(after: "unknown log opt '").map { "does not know the option " + $0.prefix(before: "'") }
      return finding(
        .loggingDriver, "its log driver \(option ?? "refuses an option")", logOptionRemedy(for: service, error: error))
    case .logCollectorUnreachable:
      let driver = service.spec.task.logDriver?.name ?? "of the engine"
      let advice = Remedy.advice(
        "The engine connects from the node, so the collector needs a published port and must be up.")
      let reason =
        error.isEmpty || error.includes(anyOf: ["dial ", "connect"]) ? "cannot reach its collector" : "cannot be set up"
      return finding(.loggingDriver, "the log driver \(driver) \(reason)", advice, service.localLoggingRemedy)
    case .portInUse:
      let ports = service.ports.filter { $0.mode == .host }.map { "\($0.publishedPort)" }.distinct.listed
      var result = finding(
        .hostPortInUse, "the host port \(ports) is in use by a program or container that the scheduler does not know",
        .advice("Stop what holds the port, or publish another one."))
      result.quotes.append(.on(group.nodes[0], "netstat", "-ltnp"))
      return result
    case .subnetOverlaps:
      let advice = Remedy.advice(
        "Remove the local network with that subnet on \(nodes), or give the overlay another one.")
      return finding(.subnetOverlap, "the subnet of one of its networks overlaps a network of the node", advice)
    case .networkNotJoined:
      return finding(
        .startError, "the node could not connect it to a network", .advice("See `journalctl -u docker` on \(nodes)."))
    case .executableMissing:
      return finding(
        .startError, "the program \(program) does not exist in the image",
        .advice("Correct the command, or add the program to the image."))
    case .notExecutable:
      return finding(
        .startError, "the program \(program) is not executable",
        .advice("Give it mode 755 in the image, or in its config or secret."))
    case .userMissing:
      let user = container.user.isEmpty ? "that it should run as" : container.user
      return finding(
        .startError, "the user \(user) does not exist in the image",
        .advice("Give --user a number, or add the user or group to the image."))
    case .settingRefused where error.includes("not in a separate kernel namespace"):
      return finding(
        .startError, "one of its sysctls belongs to the whole machine, so a container cannot have it",
        .advice("Remove it from the service, and set it on each node in /etc/sysctl.d."))
    case .settingRefused:
      return finding(
        .startError, "the node refuses one of its settings",
        .advice("Correct or remove the setting that the error names."))
    case .diskFull:
      let advice = Remedy.advice("Free space on \(nodes); `docker system df` shows what Docker uses.")
      return finding(.diskFull, "the disk has no space left", advice)
    case .nodeNoLongerFits:
      return finding(.unsatisfiedConstraints, "the node no longer meets its constraints or reservations")
    default: return finding(.startError, "the engine could not create or start the container")
    }
  }

  /// What the kernel's errors mean for a mount. Source: mount(2), and the error numbers of NFS and CIFS.
  private static let mountHints: KeyValuePairs<[String], String> = [
    ["no such device"]: "the node's kernel lacks that file system",
    ["permission denied", "operation not permitted"]: "the server does not admit this node or login",
    ["no such file"]: "the folder does not exist",
    ["connection refused", "timed out", "no route", "unreachable", "no such host"]: "the server does not answer",
    ["invalid argument", "protocol not supported"]: "an option is wrong",
  ]

  private func logOptionRemedy(for service: ObservedService, error: String) -> Remedy {
    let advice = "Correct the option, or remove it."
    guard let driver = service.spec.task.logDriver,
      let wrong = error.suffix(after: "unknown log opt '")?.prefix(before: "'"),
      ["json-file", "local"].contains(driver.name)
    else { return .advice(advice) }
    let corrected = closestMatch(
      to: wrong, among: ["max-size", "max-file", "compress", "labels", "env", "tag", "mode"])
    let options = (driver.options ?? Labels()).compactMap { key, value in
      (key == wrong ? corrected : key).map { ($0, value) }
    }
    return service.remedy(options.reduce(.logDriver(driver.name)) { $0 + .logOption($1.0, $1.1) }, advice)
  }
}

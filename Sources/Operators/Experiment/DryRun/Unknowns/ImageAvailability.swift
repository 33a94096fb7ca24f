import Causes
import EngineTypes
import ExperimentPlanning
import ExperimentReports
import SimBase
import SwarmModel

/// Finds out whether the nodes of a real swarm can pull an image. Each question goes to the manager at most once.
final class ImageAvailability {
  private struct Question: Hashable {
    let image: String
    let usesLogin: Bool
  }

  private let registry: PlannedDockerCommand.RegistryLookup?
  private let services: [CapturedService]
  /// The services to which the command gives the user's login.
  private let servicesWithLogin: Set<String>
  private var answers: [Question: EngineResponse] = [:]

  init(registry: PlannedDockerCommand.RegistryLookup?, command: PlannedDockerCommand?, services: [CapturedService]) {
    self.registry = registry
    self.services = services
    let sendsLogin = command?.sendsLogin == true
    servicesWithLogin = sendsLogin ? Set((command?.serviceSpecs ?? []).compactMap { $0["Name"].string }) : []
    for (image, answer) in command?.registryAnswers ?? [:] {
      answers[Question(image: image, usesLogin: sendsLogin)] = answer
      // The new spec names the digest that the registry has just given.
      guard let digest = (try? JSON.parse(answer.body))?["Descriptor"]["digest"].string else { continue }
      answers[Question(image: "\(image)@\(digest)", usesLogin: sendsLogin)] = answer
    }
  }

  func getsLogin(_ service: String) -> Bool { servicesWithLogin.contains(service) }

  func check(_ image: String, usesLogin: Bool) -> ImageCheck {
    let question = Question(image: image, usesLogin: usesLogin)
    if answers[question] == nil { answers[question] = registry?(image, usesLogin) }
    return ImageCheck(of: image, answer: answers[question])
  }

  /// Returns whether the registry has confirmed an image in a way that holds for a service's tasks on every node.
  func isConfirmed(_ image: ImageReference, for service: String) -> Bool {
    if isOnlyOnManager(image) { return false }
    if registry != nil { return check(image.familiar, usesLogin: getsLogin(service)).status == .exists }
    // Without a manager to ask, a digest is the registry's answer at the time of the deployment.
    let isOfficial = image.domain == "docker.io" && image.path.hasPrefix("library/")
    return isOfficial ? services.contains { isPinned(image, in: $0.name) } : isPinned(image, in: service)
  }

  func isDenied(_ image: ImageReference, for service: String) -> Bool {
    let answer = check(image.familiar, usesLogin: getsLogin(service))
    return answer.status == .unknown && TaskFailure(error: answer.message).kind == .loginDenied
  }

  /// Returns whether a service already has an image with its digest, which docker adds only if the registry answers.
  func isPinned(_ image: ImageReference, in name: String) -> Bool {
    guard image.digest != nil, let service = services.first(where: { $0.name == name }) else { return false }
    let used = [service.image, service.history.previousSpec?.task.container?.image ?? ""]
    return used.contains { (try? ImageReference($0))?.digest == image.digest }
  }

  /// A registry on the manager's loopback address serves other nodes only if the routing mesh publishes its port.
  private func isOnlyOnManager(_ image: ImageReference) -> Bool {
    let parts = image.domain.split(separator: ":")
    guard parts.first == "localhost" || parts.first?.hasPrefix("127.") == true else { return false }
    let ports = services.flatMap { $0.spec.endpoint?.ports ?? [] }.filter { $0.mode == .ingress }
    return !ports.contains { parts.last == Substring(String($0.publishedPort)) }
  }
}

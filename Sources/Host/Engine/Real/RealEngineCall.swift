import EngineTypes
import SimBase

/// What an Engine API request needs from the real Docker engine. The request waits for the last `RealEngineReply`.
public enum RealEngineCall: Sendable {
  /// Updates the lab's copy of the real containers' files that a simulated container shows.
  case refreshFiles(ContainerID)
  /// Replies with the sizes of these containers' writable layers, as a JSON object by their IDs.
  case measure([ContainerID])
  /// Finds or pulls these images, and fails if one is missing.
  case fetchImages([ImageReference])
  /// Lets the real engine answer the request.
  case forward(ForwardedRequest)
}

/// A client's request that only the real engine can answer, such as one for files, statistics or a build.
public struct ForwardedRequest: Sendable {
  /// The object to whose API path on the real engine the request's target is appended.
  public enum Subject: Sendable {
    case engine
    case container(ContainerID)
    case exec(ExecID)
    /// A commit, which names its container in the query.
    case commit(ContainerID)
  }

  public enum Effect: Sendable, Equatable {
    case none
    /// The request reads or writes a container's files, also in its mounts.
    case copiesFiles
    case makesImages
    case logsIn
  }

  public var subject: Subject
  public var request: EngineRequest
  public var effect: Effect
  /// The IDs of the real images that the request may use, by their names on the simulated node.
  public var imageIDsByName: SortedMap<String, String> = [:]
  /// The images without which the node answers by itself. The laptop so builds from models while the internet is away.
  public var requiredImages: [ImageReference] = []

  public init(_ request: EngineRequest, about subject: Subject, effect: Effect = .none) {
    self.request = request
    self.subject = subject
    self.effect = effect
  }

  /// Whether the real engine does something that the lab cannot restrict. A build, for example, can use the machine's
  /// network and replace the user's images.
  public var actsOutsideLab: Bool {
    switch effect {
    case .makesImages, .logsIn: true
    case .none, .copiesFiles: false
    }
  }

  /// Whether the body is the client's own. The lab writes that of a commit.
  public var hasClientsBody: Bool { if case .commit = subject { false } else { true } }
}

/// A part of the reply to a `RealEngineCall`. Only a forwarded request has a head and bytes.
public enum RealEngineReply: Sendable, Equatable {
  case head(EngineResponse)
  case bytes([UInt8])
  case end
  /// The error that prevented or interrupted the response.
  case failure(String)
}

/// What an engine must know about the rest of a lab with real containers. `World` keeps it current.
public struct RealLabFacts: Sendable {
  /// The names and addresses of the lab's machines.
  public var machineNames: [String] = []
  /// The paths in this machine's shell whose files the real engine stores.
  public var realPaths: [String] = []
  /// Who has sent the request that the engine is about to handle.
  public var client: Client = .outside

  public enum Client: Sendable {
    /// A program on the user's computer.
    case outside
    /// A command at a machine's prompt.
    case shell
    /// A container, which may do less than the lab's user.
    case container
  }

  public init() {}
}

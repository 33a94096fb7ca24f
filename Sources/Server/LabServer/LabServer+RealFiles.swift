import Engine
import EngineTypes
import HTTP
import LabStore
import NIOConcurrencyHelpers
import NIOCore
import OSSupport
import RealContainers
import Shell
import SimBase
import World

/// The simulation's writes to the files that the real engine owns.
struct RealFileWrites {
  /// The simulation's copies as the runtime was last told of them.
  var announced: SortedMap<LabFileSystem, FileTree> = [:]
  /// The latest write, until it has ended. Writes end in order.
  var pending: EventLoopFuture<Void>?
}

/// Keeps the nodes' files and those of real containers in step, and manages the folders that the user shares.
extension LabServer {
  /// Has the runtime write the files that the simulation has changed.
  func sendFileWritesToRealEngine() {
    let files = world.world.copiesOfRealFiles
    let announced = realFileWrites.announced
    let isUnchanged =
      files.count == announced.count && files.allSatisfy { announced[$0.key]?.isUnmodifiedCopy(of: $0.value) == true }
    guard let real, !isUnchanged else { return }
    let earlier = realFileWrites.pending ?? loop.makeSucceededVoidFuture()
    let write = earlier.recover { _ in }.flatMap { real.writeFiles() }
    realFileWrites = RealFileWrites(announced: files, pending: write)
    write.assumeIsolated().whenComplete { [self] result in
      if realFileWrites.pending === write { realFileWrites.pending = nil }
      if case .failure(let error) = result { log("a file has not reached the real engine: \(error)") }
    }
  }

  /// Calls `completion` once the real engine has the simulation's writes so far. Only then may one be acknowledged.
  func afterFileWritesReachRealEngine(_ completion: @escaping (LabError?) -> Void) {
    guard let pending = realFileWrites.pending else { return completion(nil) }
    pending.assumeIsolated().whenComplete { result in
      guard case .failure(let error) = result else { return completion(nil) }
      completion(.refused("the real engine has not stored a file: \(error)."))
    }
  }

  /// Calls `body` once a node's files show what its real containers have written.
  func afterRefreshingRealFiles(ofNode node: Int, _ body: @escaping () -> Void) {
    guard let real else { return body() }
    real.refreshFiles(ofNode: node).assumeIsolated().whenComplete { _ in body() }
  }

  /// Where the files of real containers behave otherwise than in a real swarm.
  var realFileGaps: [String] {
    let shared = (plan.real?.shared ?? []).map {
      "\($0): all nodes see this shared folder, where each node of a real swarm has its own"
    }
    guard let failure = real?.refreshFailure.withLockedValue(\.self) else { return shared }
    return shared + ["the nodes' shells may show older versions of real containers' files: \(failure)"]
  }

  /// Lets real containers bind these folders. The caller has stored them in `lab.json`.
  func handleShareRequest(folders: [String], from connection: HTTPConnection) {
    guard let real else {
      return sendErrorResponse(to: connection, status: 409, message: "this lab has no real containers")
    }
    plan.real?.shared = folders
    real.setSharedFolders(folders)
    sendJSONResponse(to: connection, body: encodeJSONObject { _ in })
  }
}

import EngineAPI
import EngineTypes
import HTTP
import LabStore
import NIOCore
import OSSupport
import RealContainers
import SimBase
import SwarmNode
import World

extension LabServer: HTTPService {
  package var date: Timestamp { epoch.date(at: world.now()) }

  package func handleRequest(_ request: EngineRequest, from connection: HTTPConnection) {
    // A lab's prompts share the nodes' calendar. Outside clients compare dates with the wall clock, so theirs are shifted.
    connection.epoch = request.header(EngineRequest.promptHeader) == nil ? nil : .fixed
    guard let node = connection.endpoint.node else {
      handleControlRequest(request, from: connection)
      return
    }
    noteLoginOfRealProgram(request, from: connection)
    // A request for a real container or machine passes the simulation by, so the user's files must go first.
    let uploads = real == nil ? [] : uploadsOfMountedFiles(before: request, from: connection, on: node)
    if uploads.isEmpty { return route(request, from: connection, to: node) }
    afterSnapshots(of: \.realPathsOfLaptop) { [self] in
      submit(uploads)
      afterFileWritesReachRealEngine { [self] _ in
        if connection.isWaiting { route(request, from: connection, to: node) }
      }
    }
  }

  private func route(_ request: EngineRequest, from connection: HTTPConnection, to node: Int) {
    // The laptop builds machines and offline too, so its own BuildKit reads each Dockerfile before the real engine's.
    if node == plan.nodes.count, tryHandleBuildKitRequest(request, from: connection, on: node) { return }
    if node == plan.nodes.count, tryForwardToRealMachine(request, from: connection) { return }
    if trySubmitForRealEngine(request, from: connection, to: node) { return }
    let hidden = loginHider.hideLogins(of: request, for: currentWorld)
    real?.rememberLogin(of: request, hiddenIn: hidden)
    submitEngineRequest(hidden, from: connection, to: node)
  }

  private func submitEngineRequest(_ request: EngineRequest, from connection: HTTPConnection, to node: Int) {
    if tryHandleBuildKitRequest(request, from: connection, on: node) { return }
    storeLargeBody(request.body) { [self] failure in
      guard connection.isWaiting else { return }  // The client has disconnected meanwhile.
      // A rewind may have taken the machine away under an open connection.
      if node >= machines.count { return connection.closeImmediately() }
      if let failure {
        return connection.sendErrorAndClose(
          status: 500, message: "nothing was changed, because it could not be stored: \(failure)")
      }
      let change = rewinder?.recordUndoableRequest(request, from: connection)
      if real == nil { submit(uploadsOfMountedFiles(before: request, from: connection, on: node)) }
      var request = RequestDateRewriter.convertingDatesToVirtualTime(in: request, epoch: connection.epoch ?? epoch)
      request.headers.removeAll { $0.name == EngineRequest.commandHeader }
      let id = registerRequest(replyingTo: .connection(connection), engineRequest: request)
      connection.request = id
      pendingChanges[id] = change
      submitInput(.request(id, node: node, request))
    }
  }

  /// Returns the uploads of the user's changed files for the laptop's bind mounts. Only a request on the owner's Unix
  /// socket may cause any.
  private func uploadsOfMountedFiles(before request: EngineRequest, from connection: HTTPConnection, on node: Int)
    -> [BindMountUploader.Upload]
  {
    guard connection.endpoint.originGuard == nil, !plan.isConfined else { return [] }
    // A node's containers may bind what is mounted into that node, but can name nothing of the laptop themselves.
    let isForNode = node != plan.nodes.count
    if isForNode, !(request.target.prefix { $0 != "?" }).hasSuffix("/create") { return [] }
    let looking = isForNode ? EngineRequest("POST", "/start", headers: request.headers) : request
    return laptopFiles.uploads(before: looking, existingMountSources: world.bindMountedHostPaths)
  }

  private func submit(_ uploads: [BindMountUploader.Upload]) {
    let laptop: Int = plan.nodes.count
    for (upload, answer) in uploads {
      submitInput(.request(registerRequest(replyingTo: .local(answer), engineRequest: upload), node: laptop, upload))
    }
  }

  /// A sentence for each mounted folder of the user that the lab cannot keep current.
  var outdatedMounts: [String] {
    if plan.isConfined { return [] }
    return laptopFiles.outdatedSources(among: world.bindMountedHostPaths(), wasUploaded: world.hasUploadedFiles)
  }

  /// Writes a large body to disk on another thread, then calls the completion handler. Other requests are not blocked,
  /// and may overtake this one.
  func storeLargeBody(_ body: [UInt8], then resume: @escaping (LabError?) -> Void) {
    guard let store, body.count >= StoredBlob.minimumSize, store.journalWritesFile(forBodyOfSize: body.count) else {
      return resume(nil)
    }
    StoredBlob.store(body, in: store.bodies.folder, for: loop).assumeIsolated().whenComplete { result in
      switch result {
      case .success(let stored):
        store.bodies.registerStoredBlob(stored)
        resume(nil)
      case .failure(let error): resume(error as? LabError ?? .refused("\(error)"))
      }
    }
  }

  package func handleHijackedBytes(_ bytes: [UInt8], from connection: HTTPConnection) {
    if let receiver = connection.receiver { return receiver.receive(bytes) }
    if let id = connection.request { submitInput(.bytes(id, bytes)) }
  }

  package func clientDidCloseWriteSide(of connection: HTTPConnection) {
    if let receiver = connection.receiver { return receiver.close() }
    if let id = connection.request { submitInput(.closeWriting(id)) }
  }

  package func clientDidDisconnect(from connection: HTTPConnection) {
    connection.receiver.take()?.close()
    waiting.removeAll { $0.connection === connection }
    exerciseChecks?.cancelRequest(of: connection)
    explanations.cancelRequest(of: connection)
    if jump?.connection === connection { endClockAdvance() }  // ^C ends an `advance` where it has got to.
    guard let id = connection.request else { return }
    connection.request = nil
    unregisterRequest(id)
    submitInput(.hangUp(id))
  }

  package func backpressureDidChange(on connection: HTTPConnection, isClientBehind isBehind: Bool) {
    slowReaderCount += isBehind ? 1 : -1
  }
}

extension EngineResponsePart {
  /// Whether this response part tells the client that its request was handled. True for all parts except stream chunks.
  package var acknowledges: Bool { if case .bytes = self { false } else { true } }
}

import Engine
import EngineTypes
import HTTP
import LabStore
import OSSupport
import Shell
import SimBase
import SimKernel
import World

/// The `/files` route, through which lab files and dashboard terminals read and write a node's files.
extension LabServer {
  /// Responds to GET with a node's files, or with 304 if the client's copy is current. Applies a POST's file changes.
  func handleFilesRequest(_ request: EngineRequest, from connection: HTTPConnection) {
    let name = request.header("Swarmlab-Node") ?? ""
    guard let node = machineIndex(named: name), !machines[node].isLaptop else {
      return sendErrorResponse(to: connection, status: 404, message: "the lab has no node \(name)")
    }
    guard request.method == "POST" else {
      return afterSnapshots(of: { $0.realPaths(shownOn: HostID(node)) }) { [self] in
        sendFiles(ofNode: node, for: request, to: connection)
      }
    }
    guard let changes = FileTreeChanges(archived: request.body) else {
      return sendErrorResponse(to: connection, status: 400, message: "the body is not a list of file changes")
    }
    // `up --project` writes without having read, and must replace what the machines have changed.
    let isForProject: Bool = plan.projectPath.map(changes.hasChange(overlapping:)) ?? false
    afterSnapshots(of: { isForProject ? [World.projectFolder].filter($0.realRecords.owns) : [] }) { [self] in
      apply(changes, toNode: node, replyingTo: connection)
    }
  }

  private func sendFiles(ofNode node: Int, for request: EngineRequest, to connection: HTTPConnection) {
    let shown = world.files(ofNode: node)
    let known = sentFiles[node].flatMap { $0.files.isUnmodifiedCopy(of: shown) ? $0.mark : nil }
    if known != nil, known == request.header("If-None-Match") {
      return connection.sendResponse(EngineResponse(status: 304), body: [])
    }
    let mark = known ?? String(clock.date().unixNanoseconds)
    sentFiles[node] = (shown, mark)
    // An archived tree does not say which of its paths are read-only.
    let readOnly: String = world.readOnlyPaths(ofNode: node).map { Base64.encode($0.utf8) }.joined(separator: " ")
    let headers = [HTTPHeader("ETag", mark), HTTPHeader("Swarmlab-Read-Only", readOnly)]
    connection.sendResponse(EngineResponse(status: 200, headers: headers), body: shown.archived())
  }

  private func apply(_ changes: FileTreeChanges, toNode node: Int, replyingTo connection: HTTPConnection) {
    rewinder?.recordUndoableChange(summary: "a change of files on \(machines[node].name)")
    applyInputImmediately(.files(node: node, changes))
    forwardActionsToRealEngine()
    afterFileWritesReachRealEngine { [self] writeFailure in
      if let error = persistStateReturningError(synced: true) {
        return sendErrorResponse(to: connection, status: 500, message: "the files are changed, but \(error)")
      }
      if let writeFailure { return sendErrorResponse(to: connection, status: 500, message: writeFailure.description) }
      sendJSONResponse(to: connection, body: encodeJSONObject { _ in })
    }
  }
}

import EngineTypes
import HTTP
import LabStore
import OSSupport
import Shell
import SimBase

/// The `/files` route, through which lab files and dashboard terminals read and write a node's files.
extension LabServer {
  /// Responds to GET with a node's files, or with 304 if the client's copy is current. Applies a POST's file changes.
  func handleFilesRequest(_ request: EngineRequest, _ connection: HTTPConnection) {
    let name = request.header("Swarmlab-Node") ?? ""
    guard let node = machineIndex(named: name), !machines[node].isLaptop else {
      return sendErrorResponse(connection, 404, "the lab has no node \(name)")
    }
    if request.method == "POST" { return applyFileChanges(node, by: request.body, connection) }
    let shown = world.nodeFiles(node)
    let known = sentFiles[node].flatMap { $0.files.isCopy(of: shown) ? $0.mark : nil }
    if known != nil, known == request.header("If-None-Match") {
      return connection.sendResponse(EngineResponse(status: 304), [])
    }
    let mark = known ?? String(clock.date().unixNanoseconds)
    sentFiles[node] = (shown, mark)
    connection.sendResponse(EngineResponse(status: 200, headers: [HTTPHeader("ETag", mark)]), shown.archived())
  }

  private func applyFileChanges(_ node: Int, by body: [UInt8], _ connection: HTTPConnection) {
    guard let changes = FileChanges(archived: body) else {
      return sendErrorResponse(connection, 400, "the body is not a list of file changes")
    }
    rewinder?.record(change: "a change of files on \(machines[node].name)")
    applyInputImmediately(.files(node: node, changes))
    if let error = persistState(synced: true) {
      return sendErrorResponse(connection, 500, "the files are changed, but \(error)")
    }
    sendJSONResponse(connection, encodeJSONObject { _ in })
  }
}

import EngineTypes
import HTTP

/// An error that rejects a request to the class server, with the HTTP status and the message to show.
struct ClassroomRequestError: Error, CustomStringConvertible {
  let status: Int
  /// The message as the pages look it up to translate it, with `{number}` in the place of `number`.
  let label: String
  let number: Int?

  init(_ status: Int, _ label: String, number: Int? = nil) {
    self.status = status
    self.label = label
    self.number = number
  }

  var description: String { number.map { label.replacing("{number}", with: String($0)) } ?? label }

  static let notFound: ClassroomRequestError = ClassroomRequestError(404, "page not found")
}

extension HTTPConnection {
  func respondWithError(_ error: any Error) {
    guard isWaiting else { return }
    let refusal = error as? ClassroomRequestError ?? ClassroomRequestError(500, "\(error)")
    guard let number = refusal.number else { return sendErrorAndClose(status: refusal.status, message: refusal.label) }
    let body: JSON = [
      "message": .string(refusal.description), "label": .string(refusal.label), "number": .int(Int64(number)),
    ]
    let response = EngineResponse(status: refusal.status, headers: [HTTPHeader("Content-Type", "application/json")])
    sendResponse(response, body: Array((body.text + "\n").utf8))
  }
}

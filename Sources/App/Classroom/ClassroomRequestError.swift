import HTTP

/// An error that rejects a request to the class server, with the HTTP status and the message to show.
struct ClassroomRequestError: Error, CustomStringConvertible {
  let status: Int
  let description: String

  init(_ status: Int, _ description: String) {
    self.status = status
    self.description = description
  }

  static let notFound: ClassroomRequestError = ClassroomRequestError(404, "page not found")
}

extension HTTPConnection {
  func respondWithError(_ error: any Error) {
    if isWaiting { sendErrorAndClose(status: (error as? ClassroomRequestError)?.status ?? 500, message: "\(error)") }
  }
}

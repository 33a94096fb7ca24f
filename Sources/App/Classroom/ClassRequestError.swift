import HTTP

/// An error that rejects a request to the class server, with the HTTP status and the message to show.
struct ClassRequestError: Error, CustomStringConvertible {
  let status: Int
  let description: String

  init(_ status: Int, _ description: String) {
    self.status = status
    self.description = description
  }

  static let notFound: ClassRequestError = ClassRequestError(404, "page not found")
}

extension HTTPConnection {
  func refuse(_ error: any Error) {
    if isWaiting { sendErrorAndClose((error as? ClassRequestError)?.status ?? 500, "\(error)") }
  }
}

import HTTP

/// A rejected request: its HTTP status and the message that the page shows.
struct Refusal: Error, CustomStringConvertible {
  let status: Int
  let description: String

  init(_ status: Int, _ description: String) { (self.status, self.description) = (status, description) }

  static let notFound: Refusal = Refusal(404, "page not found")
}

extension HTTPConnection {
  func refuse(_ error: any Error) { if isWaiting { refuse((error as? Refusal)?.status ?? 500, "\(error)") } }
}

import EngineTypes
import SimBase
import Workloads

/// The parameters of `GET /images/search`, which searches Docker Hub.
///
/// **Differs from Docker:** the results are the lab registry's built-in images whose names contain the term.
///
/// Source: moby/moby `api/server/router/image/image_routes.go` (`getImagesSearch`), `registry/search.go`.
public struct ImageSearchRequest: Sendable, Equatable {
  /// The text to search for in image names.
  public var term: String
  /// The maximum number of results.
  public var limit: Int
  /// Whether to list only official or only unofficial images; nil for both.
  public var isOfficial: Bool?

  init(_ query: URLQuery) throws(APIError) {
    term = query["term"]
    let text = query["limit"]
    switch GoNumberParser.parseInt(text) {
    case .success(let number): limit = number == 0 ? ImageSearchRequest.defaultLimit : Int(number)
    case .failure(let failure):
      if !text.isEmpty {
        throw APIError(
          .invalidParameter, "invalid limit specified: \(failure.goErrorMessage(functionName: "Atoi", input: text))")
      }
      limit = ImageSearchRequest.defaultLimit
    }
    let filters = try FilterArguments(query["filters"])
    try filters.validateNames("is-automated", "is-official", "stars")
    isOfficial = try filters.parseBool(ofFilter: "is-official")
    if !(1...100 ~= limit) {
      throw APIError(.invalidParameter, "limit \(limit) is outside the range of [1, 100]")
    }
  }

  private static let defaultLimit = 25

  /// Returns the response that lists the matching images.
  func execute() -> SimulatedAPIResponse {
    let names = ImagePersonaLibrary.builtInNames.filter { name in
      name.includes(term) && !name.hasPrefix("lab/") && (isOfficial.map { $0 == !name.includes("/") } ?? true)
    }
    return .jsonResponse { writer in
      writer.array(names.prefix(limit)) { writer, name in
        writer.object { writer in
          writer.field("star_count", 0)
          writer.field("is_official", !name.includes("/"))
          writer.field("name", name)
          writer.field("is_automated", false)
          writer.field("description", "")
        }
      }
    }
  }
}

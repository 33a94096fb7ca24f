import Testing

@testable import RealContainers

@Suite struct MadeImageFinderTests {
  private static let first = "sha256:" + String(repeating: "a", count: 64)
  private static let last = "sha256:" + String(repeating: "b", count: 64)

  private static let responses: [(names: [String], lines: [String], images: [String])] = [
    (["app"], [#"{"aux":{"ID":"\#(last)"}}"#], ["app"]),
    ([], [#"{"aux":{"ID":"\#(first)"}}"#, #"{"aux":{"ID":"\#(last)"}}"#, #"{"stream":"Successfully built"}"#], [last]),
    ([], [#"{"stream":"\#(last)\n"}"#], [last]),
    ([], [#"{"status":"\#(last)"}"#], [last]),
    ([], [#"{"Id":"\#(last)"}"#], [last]),
    ([], [#"{"stream":"Loaded image: a:1\n"}"#, #"{"stream":"Loaded image ID: \#(last)\n"}"#], ["a:1", last]),
    (["app"], [#"{"aux":{"ID":"\#(first)"}}"#, #"{"errorDetail":{"message":"failed"}}"#], []),
  ]

  @Test("a response names the images that were made, however it is cut into pieces", arguments: responses.indices)
  func images(index: Int) {
    let (names, lines, images) = Self.responses[index]
    var finder = MadeImageFinder(requestedNames: names)
    for byte in lines.map({ $0 + "\r\n" }).joined().utf8 { finder.read([byte]) }
    #expect(finder.images == images)
  }

  @Test(
    "a build that has met a registry's rate limit names `docker login`, and no other failure does",
    arguments: [
      ("toomanyrequests: no anonymous pulls are left", true),
      ("unexpected status from HEAD request to https://r.test/v2/a/manifests/1: 429 Too Many Requests", true),
      ("error from registry: You have reached your unauthenticated pull rate limit.", true),
      ("The command '/bin/sh -c sleep 429' returned a non-zero code: 1", false),
    ])
  func rateLimit(message: String, namesLogin: Bool) {
    let line = #"{"errorDetail":{"message":"\#(message)"}}"# + "\n"
    var finder = MadeImageFinder(requestedNames: [])
    let shown = String(decoding: finder.read(Array(line.utf8)), as: UTF8.self)
    #expect(shown.contains("docker login") == namesLogin)
    #expect(shown.hasSuffix(line))
  }
}

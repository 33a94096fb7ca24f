import Builder
import Crypto
import EngineTypes
import SimBase

/// What a client asks for, as far as a lab can do it; the rest is refused here, with the way out.
///
/// Source: moby/buildkit `frontend/dockerui/config.go`; docker/buildx `build/opt.go`, `build/build.go`.
struct BuildRequest {
  /// The order, without files so far.
  let order: BuildOrder
  /// The session that has them.
  let session: String
  /// The Dockerfile's name.
  let filename: String
  /// Where the session has the context as an archive, as in `docker build - < context.tar`.
  private(set) var upload: String?

  /// The options that make a difference to the image. Others have paths and random names, which no history needs.
  private static let kinds: Set<Substring> = [
    "add-hosts", "build-arg", "context", "force-network-mode", "image-resolve-mode", "label", "no-cache", "platform",
    "target",
  ]
  /// Where a result has its image's settings. Clients pass them on unread, so ours have the image's ID there.
  private static let configKey = "containerimage.config"

  /// The wish in a `ControlService.Solve` and the options for its frontend.
  init(_ request: Proto, frontend: String, _ options: Table<String, String>) throws(GRPCError) {
    guard frontend == "dockerfile.v0" || options["source"]?.includes("docker/dockerfile") == true else {
      throw GRPCError(
        "a lab builds Dockerfiles on your disk and runs no other frontend: use `docker build` on a folder")
    }
    if options.contains("requestid") {
      throw GRPCError("a lab does not check or outline a Dockerfile: build it, without --check or --call")
    }
    if let context = options["context"] {
      let uploads = "http://buildkit-session"
      guard context.hasPrefix(uploads + "/") else {
        throw GRPCError("a lab cannot fetch \(context): clone or download it, and build that folder")
      }
      upload = String(context.dropFirst(uploads.count))
    }
    var kept = Table<String, String>()
    for (key, value) in options where key != "context" && BuildRequest.kinds.contains(key.prefix { $0 != ":" }) {
      kept[key] = value
      guard key.hasPrefix("context:"), value.hasPrefix("input:"),
        let metadata = try? JSON.parse(options["input-metadata" + value.drop { $0 != ":" }] ?? ""),
        let id = metadata[BuildRequest.configKey].string.flatMap(Base64.bytes)
      else { continue }
      kept[key] = String(decoding: id, as: UTF8.self)
    }
    order = BuildOrder(options: kept, names: try BuildRequest.names(in: request))
    session = request.text(5)
    filename = options["filename"] ?? "Dockerfile"
  }

  static func names(in request: Proto) throws(GRPCError) -> [String]? {
    var exporters = request.messages(13).map { (type: $0.text(1), options: $0.map(2)) }
    // Older clients have one at most.
    if exporters.isEmpty, request.has(3) { exporters = [(request.text(3), request.map(4))] }
    var names: [String] = []
    for (type, options) in exporters {
      guard type == "moby" else {
        throw GRPCError(
          "a lab builds images and has no output of type \(type): build with -t, then use `docker save`, or "
            + "`docker create` and `docker cp`")
      }
      names += (options["name"] ?? "").split(separator: ",").map(String.init).filter { !names.contains($0) }
    }
    return exporters.isEmpty ? nil : names
  }

  /// An image as the gateway answers with it: `bake` may hand that to another build as a context.
  static func result(_ id: String) -> Proto {
    // The least that clients take for a graph of operations: a source with empty metadata, and an end that points to it.
    let source: Proto = [3: .message([1: .text("docker-image://" + id)])]
    let digest = "sha256:" + hexText(SHA256.digest(source.encoded))
    let end: Proto = [1: .message([1: .text(digest)])]
    var graph: Proto = [2: .entry(digest, "")]
    for operation in [source, end] { graph.add(1, .message(operation)) }
    return [3: .message([3: .message([1: .text(id), 2: .message(graph)]), 10: .entry(configKey, id)])]
  }
}

import EngineTypes
import SimBase

/// `docker images`: lists the node's images, one row per tag.
///
/// Source: docker/cli `cli/command/image/list.go`, `cli/command/formatter/image.go`. **Differs from Docker:** `--tree`
/// always has the layout of version 29.
enum ImageListCommand {
  static let command = CLICommand(
    use: "ls [OPTIONS] [REPOSITORY[:TAG]]", short: "List images",
    aliases: ["docker image ls", "docker image list", "docker images"], otherNames: ["list"], arity: .atMost(1),
    options: [
      CLIOption("quiet", "q", .bool, "Only show image IDs"),
      CLIOption("all", "a", .bool, "Show all images (default hides intermediate images)"),
      CLIOption("no-trunc", nil, .bool, "Don't truncate output"), CLIOption("digests", nil, .bool, "Show digests"),
      SharedCLIFlags.tableFormat, SharedCLIFlags.filter,
      CLIOption("tree", nil, .bool, "List multi-platform images as a tree (EXPERIMENTAL)"),
    ], run: run)

  private static let headers = [
    ("ID", "IMAGE ID"), ("Repository", "REPOSITORY"), ("Tag", "TAG"), ("Digest", "DIGEST"),
    ("CreatedSince", "CREATED"), ("CreatedAt", "CREATED AT"), ("Size", "SIZE"), ("Containers", "CONTAINERS"),
    ("VirtualSize", "VIRTUAL SIZE"), ("SharedSize", "SHARED SIZE"), ("UniqueSize", "UNIQUE SIZE"),
  ]

  static let listing = ListCommandFormatter(
    headers: headers, table: "{{.Repository}}\t{{.Tag}}\t{{.ID}}\t{{.CreatedSince}}\t{{.Size}}",
    raw: "repository: {{.Repository}}\ntag: {{.Tag}}\nimage_id: {{.ID}}\ncreated_at: {{.CreatedAt}}\n"
      + "virtual_size: {{.Size}}\n", rawQuiet: "image_id: {{.ID}}")

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    var filters = call.flags.filters()
    if let name = call.arguments.first { filters.add(key: "reference", value: name) }
    var query = filters.query
    if call.flags.boolValue("all") { query["all"] = "1" }
    let listsByName = call.session.release.cliListsImagesByName
    let isTree = listsByName || call.flags.boolValue("tree") ? try allowsTree(call) : false
    if isTree { query["manifests"] = "1" }
    var images = try call.session.daemonClient().get("/images/json", query: query).array ?? []
    if listsByName, !call.flags.boolValue("all"), !filters.contains("dangling") {
      images.removeAll { ($0["RepoTags"].array ?? []).isEmpty }
    }
    if isTree {
      call.session.write(ImageTreeFormatter(images: images, showsPlatforms: call.flags.boolValue("tree")).text)
    } else {
      call.session.write(try formatTable(of: images, for: call))
    }
    if images.isEmpty, let name = call.arguments.first, isDockerImageSubcommand(name) {
      call.session.printError(
        "\nNo images found matching \(name.goQuoted): did you mean \"docker image \(name)\"?")
    }
  }

  /// Returns whether no flag or setting asks for the older table. Throws if such a flag comes with `--tree`.
  private static func allowsTree(_ call: CommandInvocation) throws(CLIError) -> Bool {
    var tableFlags: [String] = ["quiet", "no-trunc", "digests"].filter(call.flags.boolValue)
    if !call.flags.stringValue("format").isEmpty { tableFlags.append("format") }
    guard call.flags.boolValue("tree") else {
      return tableFlags.isEmpty && (call.session.settings["imagesFormat"].string ?? "").isEmpty
    }
    guard let flag = tableFlags.first else { return true }
    throw CLIError("--\(flag == "digests" ? "show-digest" : flag) is not yet supported with --tree")
  }

  private static func formatTable(of images: [JSON], for call: CommandInvocation) throws(CLIError) -> String {
    let format = call.listOutputFormat(configKey: "imagesFormat")
    let showsDigest = call.flags.boolValue("digests") || format.includes("{{.Digest}}")
    let now = call.session.now
    let isTruncated = !call.flags.boolValue("no-trunc")
    let rows = images.flatMap { self.makeTableRows($0, isTruncated: isTruncated, showsDigest: showsDigest, now: now) }
    var listing = listing
    if call.flags.boolValue("digests") {
      listing.table = "{{.Repository}}\t{{.Tag}}\t{{.Digest}}\t{{.ID}}\t{{.CreatedSince}}\t{{.Size}}"
      listing.raw = listing.raw?.replacing("image_id", with: "digest: {{.Digest}}\nimage_id")
    }
    return try listing.formatRows(rows, format: format, quiet: call.flags.boolValue("quiet"))
  }

  private static func isDockerImageSubcommand(_ name: String) -> Bool {
    DockerCommandTree.image.subcommand(name) != nil
  }

  /// Returns a row for each tag of an image. An untagged image has a row per digest, or a single row.
  static func makeTableRows(_ image: JSON, isTruncated: Bool, showsDigest: Bool, now: Timestamp) -> [TableRow] {
    func stringList(_ key: String) -> [String] { (image[key].array ?? []).compactMap(\.string) }
    let tags = stringList("RepoTags").compactMap { $0 == "<none>:<none>" ? nil : try? ImageReference($0) }
    let digests = stringList("RepoDigests").compactMap { try? ImageReference($0) }
    if tags.isEmpty {
      let names = digests.isEmpty ? [nil] : digests.map(Optional.init)
      return names.map {
        makeTableRow(
          image: image, repository: $0?.familiarName, tag: nil, digest: $0?.digest, isTruncated: isTruncated, now: now)
      }
    }
    var rows: [TableRow] = []
    for reference in tags {
      let own = digests.filter { $0.name == reference.name }.map(\.digest)
      for digest in showsDigest && !own.isEmpty ? own : [nil] {
        rows.append(
          makeTableRow(
            image: image, repository: reference.familiarName, tag: reference.tag, digest: digest,
            isTruncated: isTruncated, now: now))
      }
    }
    return rows
  }

  private static func makeTableRow(
    image: JSON, repository: String?, tag: String?, digest: String?, isTruncated: Bool, now: Timestamp
  ) -> TableRow {
    let id = image["Id"].string ?? ""
    let created = Timestamp(unixNanoseconds: (image["Created"].int ?? 0) * 1_000_000_000)
    let size = image["Size"].int ?? 0
    let shared = image["SharedSize"].int ?? -1
    let containers = image["Containers"].int ?? -1
    func formatOrNotAvailable(value: Int64, formattedText text: String) -> GoValue {
      .string(value == -1 ? "N/A" : text)
    }
    return TableRow(
      "formatter.imageContext",
      [
        ("ID", .string(isTruncated ? truncatedID(id) : id)), ("Repository", .string(repository ?? "<none>")),
        ("Tag", .string(tag ?? "<none>")), ("Digest", .string(digest ?? "<none>")),
        (
          "CreatedSince",
          .string(created.unixNanoseconds <= 0 ? "N/A" : formatAgeSince(created, now: now) + " ago")
        ),
        ("CreatedAt", .string(formatGoTime(created))), ("Size", .string(formatDecimalSize(Double(size), digits: 3))),
        ("Containers", formatOrNotAvailable(value: containers, formattedText: String(containers))),
        ("VirtualSize", .string(formatDecimalSize(Double(size)))),
        ("SharedSize", formatOrNotAvailable(value: shared, formattedText: formatDecimalSize(Double(shared)))),
        (
          "UniqueSize",
          .string(shared == -1 ? "N/A" : formatDecimalSize(Double(size - shared)))
        ),
      ])
  }
}

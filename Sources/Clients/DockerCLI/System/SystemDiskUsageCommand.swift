import EngineTypes
import SimBase

/// `docker system df`: shows the disk usage of images, containers, volumes and the build cache.
///
/// Source: docker/cli `cli/command/system/df.go`, `cli/command/formatter/disk_usage.go`.
enum SystemDiskUsageCommand {
  static let command = CLICommand(
    use: "df [OPTIONS]", short: "Show docker disk usage",
    options: [
      CLIOption("verbose", "v", .bool, "Show detailed information on space usage"), SharedCLIFlags.tableFormat,
    ], run: run)

  private static let listing = ListCommandFormatter(
    headers: [
      ("Type", "TYPE"), ("TotalCount", "TOTAL"), ("Active", "ACTIVE"), ("Size", "SIZE"),
      ("Reclaimable", "RECLAIMABLE"),
    ],
    table: "{{.Type}}\t{{.TotalCount}}\t{{.Active}}\t{{.Size}}\t{{.Reclaimable}}")

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let usage = try call.session.daemonClient().get("/system/df")
    let format = call.flags.stringValue("format")
    if call.flags.boolValue("verbose") {
      let isJSON = format == "json" || format == "{{json .}}"
      return try isJSON ? printJSON(usage, in: call.session) : printVerboseUsage(usage, in: call.session)
    }
    let rows = [imageUsageRow(usage), containerUsageRow(usage), volumeUsageRow(usage), buildCacheUsageRow(usage)]
    call.session.write(try listing.formatRows(rows, format: format, quiet: false))
  }

  private static func makeUsageRow(
    type: String, totalCount total: Int, activeCount active: Int, sizeBytes size: Int64, reclaimableBytes free: Int64
  )
    -> TableRow
  {
    let share = size > 0 ? " (\(free * 100 / size)%)" : ""
    return TableRow(
      "formatter.diskUsage\(type.split(separator: " ").joined())Context",
      [
        ("Type", .string(type)), ("TotalCount", .string(String(total))), ("Active", .string(String(active))),
        ("Size", .string(formatDecimalSize(Double(size)))),
        ("Reclaimable", .string(formatDecimalSize(Double(free)) + (type == "Build Cache" ? "" : share))),
      ])
  }

  private static func imageUsageRow(_ usage: JSON) -> TableRow {
    let images = usage["Images"].array ?? []
    let size = usage["LayersSize"].int ?? 0
    var used: Int64 = 0
    for image in images where (image["Containers"].int ?? 0) != 0 {
      let whole = image["Size"].int ?? 0
      let shared = image["SharedSize"].int ?? 0
      if whole == -1 || shared == -1 { continue }
      used += whole - shared
    }
    // From API 1.52 on, the engine says what can be reclaimed.
    if !usage["ImageUsage"].isNull { used = size - (usage["ImageUsage"]["Reclaimable"].int ?? 0) }
    return makeUsageRow(
      type: "Images", totalCount: images.count, activeCount: images.count { ($0["Containers"].int ?? 0) > 0 },
      sizeBytes: size, reclaimableBytes: size - used)
  }

  private static func containerUsageRow(_ usage: JSON) -> TableRow {
    let containers = usage["Containers"].array ?? []
    let live = ["running", "paused", "restarting"]
    var (size, free): (Int64, Int64) = (0, 0)
    for container in containers {
      size += container["SizeRw"].int ?? 0
      if !live.contains(container["State"].string ?? "") { free += container["SizeRw"].int ?? 0 }
    }
    return makeUsageRow(
      type: "Containers", totalCount: containers.count,
      activeCount: containers.count { live.contains($0["State"].string ?? "") }, sizeBytes: size, reclaimableBytes: free
    )
  }

  private static func volumeUsageRow(_ usage: JSON) -> TableRow {
    let volumes = usage["Volumes"].array ?? []
    var (size, free): (Int64, Int64) = (0, 0)
    for volume in volumes {
      let own = volume["UsageData"]["Size"].int ?? -1
      let links = volume["UsageData"]["RefCount"].int ?? 0
      if own == -1 { continue }
      size += own
      if links == 0 { free += own }
    }
    return makeUsageRow(
      type: "Local Volumes", totalCount: volumes.count,
      activeCount: volumes.count { ($0["UsageData"]["RefCount"].int ?? 0) > 0 }, sizeBytes: size, reclaimableBytes: free
    )
  }

  private static func buildCacheUsageRow(_ usage: JSON) -> TableRow {
    let records = usage["BuildCache"].array ?? []
    var (size, used): (Int64, Int64) = (0, 0)
    for record in records {
      if record["Shared"].bool != true { size += record["Size"].int ?? 0 }
      if record["InUse"].bool == true, record["Shared"].bool != true { used += record["Size"].int ?? 0 }
    }
    return makeUsageRow(
      type: "Build Cache", totalCount: records.count, activeCount: records.count { $0["InUse"].bool == true },
      sizeBytes: size, reclaimableBytes: size - used)
  }

  /// Prints the verbose usage as one JSON object, without truncation.
  private static func printJSON(_ usage: JSON, in session: CLISession) throws(CLIError) {
    let now = session.now
    func formatJSONList(named name: String, rows: [TableRow]) throws(CLIError) -> String {
      let listing = ListCommandFormatter(headers: [], table: "")
      let lines = try listing.formatRows(rows, format: "json", quiet: false).split(separator: "\n")
      return "\"\(name)\":[\(lines.joined(separator: ","))]"
    }
    let images = (usage["Images"].array ?? []).flatMap { makeImageRows($0, isTruncated: false, now: now) }
    let containers = (usage["Containers"].array ?? []).map {
      ContainerListCommand.makeTableRow($0, isTruncated: false, now: now).truncatingField("Size", atFirst: "(")
    }
    let lists = [
      try formatJSONList(named: "Images", rows: images), try formatJSONList(named: "Containers", rows: containers),
      try formatJSONList(named: "Volumes", rows: (usage["Volumes"].array ?? []).map(VolumeListCommand.makeTableRow)),
      try formatJSONList(named: "BuildCache", rows: []),
    ]
    session.print("{\(lists.joined(separator: ","))}")
  }

  /// Returns an image's table rows for `docker system df -v`, with the digest left empty. An untagged image shows
  /// `<none>` as its repository.
  private static func makeImageRows(_ image: JSON, isTruncated: Bool, now: Timestamp) -> [TableRow] {
    ImageListCommand.makeTableRows(image, isTruncated: isTruncated, showsDigest: false, now: now).map { row in
      var row = row
      let isTagged = row.member("Tag", arguments: [])?.string != "<none>"
      for index in row.fields.indices {
        if row.fields[index].name == "Digest" { row.fields[index].value = "" }
        if row.fields[index].name == "Repository", !isTagged { row.fields[index].value = "<none>" }
      }
      return row
    }
  }

  private static func printVerboseUsage(_ usage: JSON, in session: CLISession) throws(CLIError) {
    let now = session.now
    func formatSection(
      title: String, formatter listing: ListCommandFormatter, tableTemplate table: String, rows: [TableRow]
    ) throws(CLIError) -> String {
      var listing = listing
      listing.table = table
      return "\(title)\n\n" + (try listing.formatRows(rows, format: "", quiet: false))
    }
    // An image shows under its first name only.
    let images = (usage["Images"].array ?? []).compactMap { makeImageRows($0, isTruncated: true, now: now).first }
    let containers = (usage["Containers"].array ?? []).map {
      ContainerListCommand.makeTableRow($0, isTruncated: true, now: now)
    }
    let cache = ListCommandFormatter(
      headers: [
        ("ID", "CACHE ID"), ("CacheType", "CACHE TYPE"), ("Size", "SIZE"), ("CreatedSince", "CREATED"),
        ("LastUsedSince", "LAST USED"), ("UsageCount", "USAGE"), ("Shared", "SHARED"),
      ], table: "")
    let sections = [
      try formatSection(
        title: "Images space usage:", formatter: ImageListCommand.listing,
        tableTemplate:
          "{{.Repository}}\t{{.Tag}}\t{{.ID}}\t{{.CreatedSince}}\t{{.Size}}\t{{.SharedSize}}\t{{.UniqueSize}}\t"
          + "{{.Containers}}", rows: images),
      try formatSection(
        title: "Containers space usage:", formatter: ContainerListCommand.listing,
        tableTemplate:
          "{{.ID}}\t{{.Image}}\t{{.Command}}\t{{.LocalVolumes}}\t{{.Size}}\t{{.RunningFor}}\t{{.Status}}\t{{.Names}}",
        rows: containers.map { $0.truncatingField("Size", atFirst: "(") }),
      try formatSection(
        title: "Local Volumes space usage:", formatter: VolumeListCommand.listing,
        tableTemplate: "{{.Name}}\t{{.Links}}\t{{.Size}}",
        rows: (usage["Volumes"].array ?? []).map(VolumeListCommand.makeTableRow)),
      try formatSection(
        title: "Build cache usage: 0B", formatter: cache,
        tableTemplate:
          "{{.ID}}\t{{.CacheType}}\t{{.Size}}\t{{.CreatedSince}}\t{{.LastUsedSince}}\t{{.UsageCount}}\t{{.Shared}}",
        rows: []),
    ]
    session.write(sections.joined(separator: "\n"))
  }
}

extension TableRow {
  /// Returns a copy of the row in which the field `name` is cut off at the first occurrence of `mark`. For example,
  /// cutting at `(` turns `0B (virtual 2MB)` into `0B`.
  fileprivate func truncatingField(_ name: String, atFirst mark: Character) -> TableRow {
    var row = self
    for index in row.fields.indices where row.fields[index].name == name {
      let text = row.fields[index].value.string ?? ""
      row.fields[index].value = .string(String(text.prefix { $0 != mark }).trimmed())
    }
    return row
  }
}

import EngineTypes
import SimBase

/// The table that `docker image ls` prints from version 29 on: a row for each name, or with `--tree` for each platform.
///
/// Source: docker/cli `cli/command/image/tree.go`. **Differs from Docker:** a terminal gets the same text as a pipe,
/// without colours or a legend.
struct ImageTreeFormatter {
  private struct Row {
    var names: [String]
    let id: String
    let diskBytes: Int64
    let contentBytes: Int64
    let isInUse: Bool
    var platforms: [Row] = []
  }

  private static let untagged = "<untagged>"
  private var rows: [Row] = []

  init(images: [JSON], showsPlatforms: Bool) {
    for image in images {
      let manifests: [JSON] = image["Manifests"].array ?? []
      let tags: [String] = (image["RepoTags"].array ?? []).compactMap(\.string).sorted()
      let names: [String] = tags.isEmpty ? [Self.untagged] : tags
      var row = Row(
        names: names, id: image["Id"].string ?? "", diskBytes: image["Size"].int ?? 0,
        contentBytes: manifests.reduce(0) { $0 &+ ($1["Size"]["Content"].int ?? 0) },
        isInUse: (image["Containers"].int ?? 0) > 0)
      if showsPlatforms { row.platforms = Self.platformRows(of: manifests.filter { $0["Kind"] == "image" }) }
      for group in showsPlatforms ? [names] : names.map({ [$0] }) {
        row.names = group
        rows.append(row)
      }
    }
    let named = rows.filter { $0.names != [Self.untagged] }.sorted { $0.names[0] < $1.names[0] }
    rows = named + rows.filter { $0.names == [Self.untagged] }
  }

  var text: String {
    let platforms: [Row] = rows.flatMap(\.platforms)
    // Docker measures the first column in bytes, and pads it in characters.
    let width: Int = (rows + platforms).flatMap(\.names).map(\.utf8.count).reduce("IMAGE".count, max)
    var text = "IMAGE".padded(to: width) + "   ID             DISK USAGE   CONTENT SIZE   EXTRA\n"
    for row in rows {
      for line in [row] + row.platforms { text += Self.format(line, nameWidth: width) }
      if !platforms.isEmpty { text += "\n" }
    }
    return text
  }

  private static func platformRows(of manifests: [JSON]) -> [Row] {
    manifests.enumerated().map { index, manifest in
      let parts: [String] = ["os", "architecture", "variant"].compactMap {
        manifest["ImageData"]["Platform"][$0].string
      }
      let branch: String = index == manifests.count - 1 ? "└─ " : "├─ "
      return Row(
        names: [branch + parts.joined(separator: "/")], id: manifest["ID"].string ?? "",
        diskBytes: manifest["Size"]["Total"].int ?? 0, contentBytes: manifest["Size"]["Content"].int ?? 0,
        isInUse: manifest["ImageData"]["Containers"].array?.isEmpty == false)
    }
  }

  private static func format(_ row: Row, nameWidth: Int) -> String {
    func rightAligned(bytes: Int64, width: Int) -> String {
      return formatDecimalSize(Double(bytes), digits: 3).leftPadded(to: width)
    }
    let columns: [String] = [
      row.names.map { $0.padded(to: nameWidth) }.joined(separator: "\n"), truncatedID(row.id),
      rightAligned(bytes: row.diskBytes, width: 10), rightAligned(bytes: row.contentBytes, width: 12),
      (row.isInUse ? "U" : "").padded(to: 5),
    ]
    return columns.joined(separator: "   ") + "\n"
  }
}

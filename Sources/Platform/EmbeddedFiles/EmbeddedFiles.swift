import CEmbeddedFiles

/// The files that are compiled into the binary, by file name.
public enum EmbeddedFiles {
  /// The lessons and tutorials of `labs/`, `dind.backend.yml` and `docker-compose.lab.yml`.
  public static let labs: [String: String] = loadFiles(embedded_labs())
  /// The dashboard's HTML, styles and scripts.
  public static let dashboard: [String: String] = loadFiles(embedded_dashboard())
  /// What experiments know of common images, as YAML.
  public static let imageCatalog: String = String(cString: embedded_image_catalog())

  private static func loadFiles(_ list: UnsafePointer<EmbeddedFile>) -> [String: String] {
    var files: [String: String] = [:]
    var entry = list
    while let name = entry.pointee.name, let text = entry.pointee.text {
      files[String(cString: name)] = String(cString: text)
      entry += 1
    }
    return files
  }
}

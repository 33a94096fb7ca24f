/// The labels that Compose sets to identify its containers, networks and volumes.
///
/// Source: docker/compose `pkg/api/labels.go`.
enum ComposeLabel {
  private static let prefix = "com.docker.compose."
  static let project = prefix + "project"
  static let service = prefix + "service"
  static let hash = prefix + "config-hash"
  static let number = prefix + "container-number"
  static let oneOff = prefix + "oneoff"
  static let image = prefix + "image"
  static let dependencies = prefix + "depends_on"
  static let files = prefix + "project.config_files"
  static let folder = prefix + "project.working_dir"
  static let environmentFiles = prefix + "project.environment_file"
  static let version = prefix + "version"
  static let network = prefix + "network"
  static let volume = prefix + "volume"
  static let slug = prefix + "slug"
  static let replaces = prefix + "replace"
}

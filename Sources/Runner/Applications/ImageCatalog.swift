import EmbeddedFiles
import EngineTypes
import SimBase
import YAML

/// What is known of common images. The data is in `images.yml`, which also documents its keys.
package struct ImageCatalog: Sendable {
  package struct Entry: Sendable {
    /// How many members a clustered data store needs in order to serve requests: a majority, or just one.
    enum QuorumRule: String, CaseIterable, Sendable {
      case majority, one
    }

    package var images: [String] = []
    var names: [String] = []
    var namesApplyToAnyImage: Bool = false
    var requiredSettings: [String] = []
    package var role: ServiceDescription.ApplicationRole = .app
    package var state: ServiceDescription.Statefulness = .stateless
    var durableSettings: [String] = []
    package var paths: [String] = []
    /// Whether only one container of this image may write to its data at a time. If nil, this is inferred from whether
    /// the image keeps data.
    package var isSingleWriter: Bool?
    var isNeededForEveryRequest: Bool = true
    var defaultHosts: [String] = []
    var needsNothing: Bool = false
    package var needsManager: Bool = false
    package var startup: Duration?
    var clusterSettings: [String] = []
    var quorumRule: QuorumRule?
    var routeKeys: [String] = []
    package var note: String?
  }

  let entries: [Entry]

  package static let builtIn: ImageCatalog = {
    do { return try ImageCatalog(EmbeddedFiles.imageCatalog) } catch { preconditionFailure("\(error)") }
  }()

  init(_ text: String) throws(YAMLFileError) {
    var entries: [Entry] = []
    for document in try YAMLField.parseDocuments(of: text, file: "images.yml") {
      for element in try document.elements() { entries.append(try Entry(element)) }
    }
    self.entries = entries
  }

  /// Returns the first entry for an image, given as the service's own image or the one that it is built from.
  package func entry(forImage image: String, of service: StackService) -> Entry? {
    guard let reference = try? ImageReference(image) else { return nil }
    let fullName = "/" + reference.familiarName
    let taggedName = reference.lastComponent + ":" + (reference.withDefaultTag.tag ?? "")
    return entries.first { entry in
      let isMeant = entry.images.contains { pattern in
        if pattern.contains(":") { return taggedName.matches(wildcard: pattern) }
        return pattern.contains("/")
          ? fullName.matches(wildcard: "*/" + pattern) : reference.lastComponent.matches(wildcard: pattern)
      }
      return isMeant
        && (entry.requiredSettings.isEmpty || service.firstSetting(matching: entry.requiredSettings) != nil)
    }
  }

  /// Returns the first catalogue entry whose name patterns match the service's name. Entries that must not override
  /// `imageEntry`, the entry for the service's image, are skipped.
  package func entry(matchingNameOf service: StackService, overriding imageEntry: Entry?) -> Entry? {
    let name = service.shortName.lowercased()
    return entries.first { entry in
      // A worker is often built from the image of its app.
      let applies =
        entry.namesApplyToAnyImage || imageEntry == nil || imageEntry?.role == .app && entry.role.isBackground
      return applies && entry.names.contains { name.matches(wildcard: $0) }
    }
  }
}

extension ImageCatalog.Entry {
  fileprivate init(_ field: YAMLField) throws(YAMLFileError) {
    var hasSource = false
    for (key, value) in try field.pairs() {
      switch key {
      case "source": hasSource = true
      case "images": images = try value.stringValues()
      case "names": names = try value.stringValues()
      case "any-image": namesApplyToAnyImage = try value.boolValue()
      case "when": requiredSettings = try value.stringValues()
      case "role": role = try value.enumValue()
      case "state": state = try value.enumValue()
      case "durable-when": durableSettings = try value.stringValues()
      case "paths": paths = try value.stringValues()
      case "writers": isSingleWriter = try value.parseChoice([("one", true), ("many", false)])
      case "needed": isNeededForEveryRequest = try value.parseChoice([("always", true), ("sometimes", false)])
      case "hosts": defaultHosts = try value.stringValues()
      case "needs-nothing": needsNothing = try value.boolValue()
      case "manager": needsManager = try value.boolValue()
      case "startup": startup = try value.durationValue()
      case "cluster":
        for (part, setting) in try value.pairs() {
          if part == "when" {
            clusterSettings = try setting.stringValues()
          } else {
            quorumRule = try setting.enumValue()
          }
        }
      case "route-keys": routeKeys = try value.stringValues()
      case "note": note = try value.stringValue()
      default: throw value.validationError("the catalogue has no such key.")
      }
    }
    if !paths.isEmpty, !hasSource { throw field.validationError("`paths` needs a `source`, which may be `assumed`.") }
  }
}

extension YAMLField {
  /// Parses the value as one of an enum's raw values.
  func enumValue<Value: RawRepresentable<String> & CaseIterable>() throws(YAMLFileError) -> Value {
    try parseChoice(Value.allCases.map { ($0.rawValue, $0) })
  }
}

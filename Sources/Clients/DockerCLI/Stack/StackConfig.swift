import EngineTypes
import SimBase

/// `docker stack config`: prints the merged Compose files in long syntax.
///
/// Source: docker/cli `cli/command/stack/config.go`.
enum StackConfig {
  static let command = Command(
    use: "config [OPTIONS]", short: "Outputs the final config file, after doing merges and interpolations",
    options: [
      StackDeploy.composeFile,
      Option("skip-interpolation", nil, .bool, "Skip interpolation and output only merged config"),
    ],
    run: { (call: Invocation) throws(CLIError) in
      let file = try ComposeFile(
        call.flags.list("compose-file"), in: call.session, interpolates: !call.flags.isOn("skip-interpolation"),
        explains: false)
      call.session.write(YAMLWriter.text(document(file)))
    })

  private static func document(_ file: ComposeFile) -> JSON {
    func section(_ entries: SortedMap<String, JSON>, _ record: ComposeRecord) -> JSON {
      YAMLWriter.map(entries.map { .init($0.key, canonicalValue($0.value, .record(record))) })
    }
    var fields: [JSON.Field] = [
      .init("version", .string(file.version)), .init("services", section(file.services, ComposeSchema.service)),
    ]
    for (kind, record, entries) in ComposeFile.sections where !file[keyPath: entries].isEmpty {
      fields.append(.init(kind + "s", section(file[keyPath: entries], record)))
    }
    return .object(fields + inOrder(file.extensions))
  }

  /// Returns a value as Docker prints it: keys in schema order, with empty values omitted.
  private static func canonicalValue(_ value: JSON, _ shape: ComposeValueType) -> JSON {
    switch shape {
    case .text, .truth, .signed, .unsigned, .command, .test, .textOrTexts, .exposed, .hosts, .external: return value
    case .fraction: return .double(Double(Float(value.double ?? 0).description) ?? 0)
    case .duration: return .string(Duration.nanoseconds(value.int ?? 0).description)
    case .size: return .string(value.text)
    case .labels, .variables, .options, .ulimits: return YAMLWriter.map(value.fields ?? [])
    case .ports: return canonicalValue(value, .list(.record(ComposeSchema.port)))
    case .mounts: return canonicalValue(value, .list(.record(ComposeSchema.mount)))
    case .references: return canonicalValue(value, .list(.record(ComposeSchema.reference)))
    case .build: return canonicalValue(value, .record(ComposeSchema.build))
    case .attachments:
      return YAMLWriter.map(
        (value.fields ?? []).map { .init($0.key, canonicalValue($0.value, .record(ComposeSchema.attachment))) })
    case .list(let element): return .array((value.array ?? []).map { canonicalValue($0, element) })
    case .record(let record):
      if value.isNull { return value }
      let fields = record.fields.compactMap { field -> JSON.Field? in
        guard let held = value[field: field.key].map({ canonicalValue($0, field.shape) }) else { return nil }
        return held.isZero && field.keeping != .always ? nil : .init(field.key, held)
      }
      return .object(fields + inOrder(record.extensions(of: value)))
    }
  }

  private static func inOrder(_ fields: [JSON.Field]) -> [JSON.Field] {
    YAMLWriter.withSortedKeys(.object(fields)).fields ?? []
  }
}

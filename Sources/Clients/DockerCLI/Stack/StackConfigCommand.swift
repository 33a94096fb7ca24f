import EngineTypes
import SimBase

/// `docker stack config`: prints the merged Compose files in long syntax.
///
/// Source: docker/cli `cli/command/stack/config.go`.
enum StackConfigCommand {
  static let command = CLICommand(
    use: "config [OPTIONS]", short: "Outputs the final config file, after doing merges and interpolations",
    options: [
      StackDeployCommand.composeFile,
      CLIOption("skip-interpolation", nil, .bool, "Skip interpolation and output only merged config"),
    ],
    run: { (call: CommandInvocation) throws(CLIError) in
      let file = try MergedStackFile(
        call.flags.allValues("compose-file"), in: call.session,
        interpolates: !call.flags.boolValue("skip-interpolation"),
        explainsErrors: false)
      call.session.write(YAMLWriter.serialize(makeComposeDocument(file)))
    })

  static func makeComposeDocument(_ file: MergedStackFile) -> JSON {
    func encodeSection(_ entries: SortedMap<String, JSON>, schema record: StackFileMappingSchema) -> JSON {
      YAMLWriter.sortedMapping(entries.map { .init($0.key, canonicalValue($0.value, as: .record(record))) })
    }
    var fields: [JSON.Field] = [
      .init("version", .string(file.version)),
      .init("services", encodeSection(file.services, schema: StackFileSchema.service)),
    ]
    for (kind, record, entries) in MergedStackFile.sections where !file[keyPath: entries].isEmpty {
      fields.append(.init(kind + "s", encodeSection(file[keyPath: entries], schema: record)))
    }
    return .object(fields + sortedByKey(file.extensions))
  }

  /// Returns a value as Docker prints it: keys in schema order, with empty values omitted.
  private static func canonicalValue(_ value: JSON, as valueType: StackFileValueType) -> JSON {
    switch valueType {
    case .text, .truth, .signed, .unsigned, .command, .test, .textOrTexts, .exposed, .hosts, .external: return value
    case .fraction: return .double(Double(Float(value.double ?? 0).description) ?? 0)
    case .duration: return .string(Duration.nanoseconds(value.int ?? 0).description)
    case .size: return .string(value.text)
    case .labels, .variables, .options, .ulimits: return YAMLWriter.sortedMapping(value.fields ?? [])
    case .ports: return canonicalValue(value, as: .list(.record(StackFileSchema.port)))
    case .mounts: return canonicalValue(value, as: .list(.record(StackFileSchema.mount)))
    case .references: return canonicalValue(value, as: .list(.record(StackFileSchema.reference)))
    case .build: return canonicalValue(value, as: .record(StackFileSchema.build))
    case .attachments:
      return YAMLWriter.sortedMapping(
        (value.fields ?? []).map { .init($0.key, canonicalValue($0.value, as: .record(StackFileSchema.attachment))) })
    case .list(let element): return .array((value.array ?? []).map { canonicalValue($0, as: element) })
    case .record(let record):
      if value.isNull { return value }
      let fields = record.fields.compactMap { field -> JSON.Field? in
        guard let held = value[field: field.key].map({ canonicalValue($0, as: field.shape) }) else { return nil }
        return held.isZero && field.keeping != .always ? nil : .init(field.key, held)
      }
      return .object(fields + sortedByKey(record.extensionFields(of: value)))
    }
  }

  private static func sortedByKey(_ fields: [JSON.Field]) -> [JSON.Field] {
    YAMLWriter.withSortedKeys(.object(fields)).fields ?? []
  }
}

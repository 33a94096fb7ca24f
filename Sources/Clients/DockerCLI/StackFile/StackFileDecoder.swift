import EngineTypes
import SimBase

/// Converts the entries of a validated stack file to long syntax, so that later steps see only one form of each field.
///
/// Durations become nanoseconds and sizes bytes. A zero or empty scalar is dropped; an empty list or mapping stays.
/// Source: docker/cli `cli/compose/loader/loader.go` (`Transform`); go-viper/mapstructure for the error messages.
struct StackFileDecoder {
  private let session: CLISession
  /// The text of each YAML scalar that was parsed as a date. Dates are allowed only as values of environment variables
  /// and labels.
  private let dates: [String]
  private var errors: [String] = []

  init(session: CLISession, dates: [String]) {
    self.session = session
    self.dates = dates
  }

  /// Returns a section's entry in long syntax. Throws all decoding errors together, each with its path.
  func decodeEntry(_ value: JSON, as record: StackFileMappingSchema, at keyPath: String = "") throws(CLIError) -> JSON {
    var decoder = self
    let result = decoder.decodeValue(value, as: .record(record), at: keyPath)
    if decoder.errors.isEmpty { return result }
    throw CLIError("decoding failed due to the following error(s):\n\n" + decoder.errors.joined(separator: "\n"))
  }

  private mutating func decodeValue(_ value: JSON, as valueType: StackFileValueType, at keyPath: String) -> JSON {
    do throws(FlagError) { return try expandToLongSyntax(value, as: valueType, at: keyPath) } catch {
      return recordDecodingErrorReturningNull(error, at: keyPath)
    }
  }

  private mutating func expandToLongSyntax(_ value: JSON, as valueType: StackFileValueType, at keyPath: String)
    throws(FlagError)
    -> JSON
  {
    switch valueType {
    case .truth, .fraction, .external: return value
    case .text:
      if goTypeName(value) == "string" { return value }
      return recordErrorReturningNull(
        "'\(keyPath)' expected type 'string', got unconvertible type '\(goTypeName(value))', value: '\(ComposeValueConverter.scalarToString(value))'"
      )
    case .unsigned where value.double ?? 0 < 0:
      return recordErrorReturningNull("cannot parse '\(keyPath)', \(value.text) overflows uint")
    case .signed, .unsigned: return .int(value.int ?? Int64(exactly: (value.double ?? 0).rounded(.towardZero)) ?? 0)
    case .duration:
      guard let duration = Duration(go: value.string ?? "") else {
        throw FlagError(Duration.goParseErrorMessage(for: value.string ?? ""))
      }
      return .int(duration.nanoseconds)
    case .size: return .int(try parseByteSize(value.string ?? ""))
    case .command:
      guard let line = value.string else { return decodeValue(value, as: .list(.text), at: keyPath) }
      return .array(try splitShellWords(line).map(JSON.string))
    case .test: return decodeValue(value.array == nil ? ["CMD-SHELL", value] : value, as: .list(.text), at: keyPath)
    case .textOrTexts: return decodeValue(.array(ComposeValueConverter.toList(value)), as: .list(.text), at: keyPath)
    case .exposed: return .array(value.stringElements.map(JSON.string))
    case .labels, .options:
      return .object(ComposeValueConverter.keyValuePairsAsStringMap(value).map { .init($0.key, .string($0.value)) })
    case .variables:
      let variables = SortedMap(
        (ComposeValueConverter.keyValuePairsAsObject(value).fields ?? []).map { ($0.key, $0.value) })
      return .object(
        variables.map {
          .init($0.key, $0.value.isNull ? .null : .string(ComposeValueConverter.scalarToString($0.value)))
        })
    case .hosts: return .array(normalizeExtraHosts(value).map(JSON.string))
    case .ports:
      var all: [JSON] = []
      for entry in value.array ?? [] { all += try expandPortEntry(entry) }
      return decodeValue(.array(all), as: .list(.record(StackFileSchema.port)), at: keyPath)
    case .mounts: return .array((value.array ?? []).enumerated().map { decodeMount($1, at: "\(keyPath)[\($0)]") })
    case .references:
      let references = (value.array ?? []).map { entry -> JSON in entry.string == nil ? entry : ["source": entry] }
      return decodeValue(.array(references), as: .list(.record(StackFileSchema.reference)), at: keyPath)
    case .attachments:
      let networks = value.fields ?? value.stringElements.map { JSON.Field($0, .null) }
      return .object(networks.map { .init($0.key, decodeNetworkAttachment($0.value, at: "\(keyPath)[\($0.key)]")) })
    case .ulimits:
      return .object((value.fields ?? []).map { .init($0.key, decodeUlimit($0.value, at: "\(keyPath)[\($0.key)]")) })
    case .build:
      return decodeFields(value.string == nil ? value : ["context": value], as: StackFileSchema.build, at: keyPath)
    case .list(let element):
      return .array((value.array ?? []).enumerated().map { decodeValue($1, as: element, at: "\(keyPath)[\($0)]") })
    case .record(let record): return decodeFields(value, as: record, at: keyPath)
    }
  }

  private mutating func decodeFields(_ value: JSON, as record: StackFileMappingSchema, at keyPath: String) -> JSON {
    guard value.fields != nil || value.isNull else {
      return recordErrorReturningNull("'\(keyPath)' expected a map, got '\(goTypeName(value))'")
    }
    var result: [JSON.Field] = []
    for field in record.fields where field.keeping != .never && !value[field.key].isNull {
      let long = decodeValue(
        value[field.key], as: field.shape, at: keyPath.isEmpty ? field.title : "\(keyPath).\(field.title)")
      if field.keeping == .always || !long.isZero || long.array != nil || long.fields != nil {
        result.append(.init(field.key, long))
      }
    }
    return .object(result + record.extensionFields(of: value))
  }

  // MARK: Short syntax

  /// Returns `extra_hosts` as `name:address` strings. List entries split at `=` or `:`; addresses lose their brackets.
  private func normalizeExtraHosts(_ value: JSON) -> [String] {
    let mapped = (value.fields ?? []).filter { !$0.value.isNull }.map {
      "\($0.key):\(ComposeValueConverter.scalarToString($0.value))"
    }
    let listed = value.stringElements.compactMap { $0.splitOnce("=") ?? $0.splitOnce(":") }
    return (mapped.sorted().compactMap { $0.splitOnce(":") } + listed).map { name, address in
      let isBracketed = address.count > 2 && address.hasPrefix("[") && address.hasSuffix("]")
      return "\(name):\(isBracketed ? String(address.dropFirst().dropLast()) : address)"
    }
  }

  /// Expands a port entry into one entry per port. Docker sorts the ports of a range as strings.
  private func expandPortEntry(_ entry: JSON) throws(FlagError) -> [JSON] {
    if entry.fields != nil { return [entry] }
    if case .double = entry { throw FlagError("invalid type float64 for port") }
    let mapping = try PortMapping(ComposeValueConverter.scalarToString(entry))
    if !["", "0.0.0.0", "::"].contains(mapping.address) {
      let address = mapping.address.contains(":") ? "[\(mapping.address)]" : mapping.address
      for target in mapping.targets {
        let binding = "\(address):\(mapping.hostPort(forContainerPort: target)):\(target)/\(mapping.transport)"
        session.logWarning("ignoring IP-address (\(binding)) service will listen on '0.0.0.0'")
      }
    }
    return mapping.pairs.sorted { String($0.target) < String($1.target) }.map { target, published in
      [
        "mode": "ingress", "target": .int(Int64(target)), "published": .int(Int64(published)),
        "protocol": .string(mapping.transport),
      ]
    }
  }

  private mutating func decodeMount(_ entry: JSON, at keyPath: String) -> JSON {
    guard let text = entry.string else { return decodeFields(entry, as: StackFileSchema.mount, at: keyPath) }
    do throws(FlagError) { return try VolumeShortSyntaxParser.expandToLongSyntax(of: text) } catch {
      return recordDecodingErrorReturningNull(error, at: keyPath)
    }
  }

  private mutating func decodeNetworkAttachment(_ entry: JSON, at keyPath: String) -> JSON {
    entry.isNull ? .null : decodeFields(entry, as: StackFileSchema.attachment, at: keyPath)
  }

  private mutating func decodeUlimit(_ entry: JSON, at keyPath: String) -> JSON {
    switch entry {
    case .int(0): .object([])
    case .int, .null: entry
    case .object: decodeFields(entry, as: StackFileSchema.ulimit, at: keyPath)
    default: recordDecodingErrorReturningNull(FlagError("invalid type \(goTypeName(entry)) for ulimits"), at: keyPath)
    }
  }

  // MARK: Errors

  private mutating func recordDecodingErrorReturningNull(_ failure: FlagError, at keyPath: String) -> JSON {
    recordErrorReturningNull("error decoding '\(keyPath)': \(failure.reason)")
  }

  private mutating func recordErrorReturningNull(_ text: String) -> JSON {
    errors.append(text)
    return .null
  }

  private func goTypeName(_ value: JSON) -> String {
    value.string.map(dates.contains) == true ? "time.Time" : value.goTypeName
  }
}

extension JSON {
  /// The type that Go gives this value when it decodes YAML.
  package var goTypeName: String {
    switch self {
    case .null: "<nil>"
    case .bool: "bool"
    case .int: "int"
    case .double: "float64"
    case .string: "string"
    case .array: "[]interface {}"
    case .object: "map[string]interface {}"
    }
  }
}

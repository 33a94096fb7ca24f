import EngineTypes
import SimBase

/// Converts the entries of a validated stack file to long syntax, so that later steps see only one form of each field.
///
/// Durations become nanoseconds and sizes bytes. A zero or empty scalar is dropped; an empty list or mapping stays.
/// Source: docker/cli `cli/compose/loader/loader.go` (`Transform`); go-viper/mapstructure for the error messages.
struct ComposeDecoder {
  private let session: Session
  /// The scalars that YAML parsed as dates. A date is accepted only as a variable's or label's value.
  private let dates: [String]
  private var errors: [String] = []

  init(session: Session, dates: [String]) {
    self.session = session
    self.dates = dates
  }

  /// Returns a section's entry in long syntax. Throws all decoding errors together, each with its path.
  func decodeEntry(_ value: JSON, as record: ComposeRecord, at place: String = "") throws(CLIError) -> JSON {
    var decoder = self
    let result = decoder.decode(value, .record(record), at: place)
    if decoder.errors.isEmpty { return result }
    throw CLIError("decoding failed due to the following error(s):\n\n" + decoder.errors.joined(separator: "\n"))
  }

  private mutating func decode(_ value: JSON, _ shape: ComposeValueType, at place: String) -> JSON {
    do throws(FlagError) { return try longForm(value, shape, at: place) } catch {
      return recordDecodingError(error, at: place)
    }
  }

  private mutating func longForm(_ value: JSON, _ shape: ComposeValueType, at place: String) throws(FlagError) -> JSON {
    switch shape {
    case .truth, .fraction, .external: return value
    case .text:
      if goType(value) == "string" { return value }
      return recordError(
        "'\(place)' expected type 'string', got unconvertible type '\(goType(value))', value: '\(ComposeForms.scalar(value))'"
      )
    case .unsigned where value.double ?? 0 < 0:
      return recordError("cannot parse '\(place)', \(value.text) overflows uint")
    case .signed, .unsigned: return .int(value.int ?? Int64(exactly: (value.double ?? 0).rounded(.towardZero)) ?? 0)
    case .duration:
      guard let duration = Duration(go: value.string ?? "") else {
        throw FlagError(Duration.goParseErrorMessage(of: value.string ?? ""))
      }
      return .int(duration.nanoseconds)
    case .size: return .int(try parsedSize(value.string ?? ""))
    case .command:
      guard let line = value.string else { return decode(value, .list(.text), at: place) }
      return .array(try shellWords(line).map(JSON.string))
    case .test: return decode(value.array == nil ? ["CMD-SHELL", value] : value, .list(.text), at: place)
    case .textOrTexts: return decode(.array(ComposeForms.list(value)), .list(.text), at: place)
    case .exposed: return .array(value.texts.map(JSON.string))
    case .labels, .options: return .object(ComposeForms.map(value).map { .init($0.key, .string($0.value)) })
    case .variables:
      let variables = SortedMap((ComposeForms.dictionary(value).fields ?? []).map { ($0.key, $0.value) })
      return .object(variables.map { .init($0.key, $0.value.isNull ? .null : .string(ComposeForms.scalar($0.value))) })
    case .hosts: return .array(hosts(value).map(JSON.string))
    case .ports:
      var all: [JSON] = []
      for entry in value.array ?? [] { all += try ports(entry) }
      return decode(.array(all), .list(.record(ComposeSchema.port)), at: place)
    case .mounts: return .array((value.array ?? []).enumerated().map { mount($1, at: "\(place)[\($0)]") })
    case .references:
      let references = (value.array ?? []).map { entry -> JSON in entry.string == nil ? entry : ["source": entry] }
      return decode(.array(references), .list(.record(ComposeSchema.reference)), at: place)
    case .attachments:
      let networks = value.fields ?? value.texts.map { JSON.Field($0, .null) }
      return .object(networks.map { .init($0.key, attachment($0.value, at: "\(place)[\($0.key)]")) })
    case .ulimits:
      return .object((value.fields ?? []).map { .init($0.key, ulimit($0.value, at: "\(place)[\($0.key)]")) })
    case .build: return fields(value.string == nil ? value : ["context": value], ComposeSchema.build, at: place)
    case .list(let element):
      return .array((value.array ?? []).enumerated().map { decode($1, element, at: "\(place)[\($0)]") })
    case .record(let record): return fields(value, record, at: place)
    }
  }

  private mutating func fields(_ value: JSON, _ record: ComposeRecord, at place: String) -> JSON {
    guard value.fields != nil || value.isNull else {
      return recordError("'\(place)' expected a map, got '\(goType(value))'")
    }
    var result: [JSON.Field] = []
    for field in record.fields where field.keeping != .never && !value[field.key].isNull {
      let long = decode(value[field.key], field.shape, at: place.isEmpty ? field.title : "\(place).\(field.title)")
      if field.keeping == .always || !long.isZero || long.array != nil || long.fields != nil {
        result.append(.init(field.key, long))
      }
    }
    return .object(result + record.extensions(of: value))
  }

  // MARK: Short syntax

  /// Returns `extra_hosts` as `name:address` strings. List entries split at `=` or `:`; addresses lose their brackets.
  private func hosts(_ value: JSON) -> [String] {
    let mapped = (value.fields ?? []).filter { !$0.value.isNull }.map { "\($0.key):\(ComposeForms.scalar($0.value))" }
    let listed = value.texts.compactMap { $0.cut("=") ?? $0.cut(":") }
    return (mapped.sorted().compactMap { $0.cut(":") } + listed).map { name, address in
      let isBracketed = address.count > 2 && address.hasPrefix("[") && address.hasSuffix("]")
      return "\(name):\(isBracketed ? String(address.dropFirst().dropLast()) : address)"
    }
  }

  /// Expands a port entry into one entry per port. Docker sorts the ports of a range as strings.
  private func ports(_ entry: JSON) throws(FlagError) -> [JSON] {
    if entry.fields != nil { return [entry] }
    if case .double = entry { throw FlagError("invalid type float64 for port") }
    let mapping = try PortMapping(ComposeForms.scalar(entry))
    if !["", "0.0.0.0", "::"].contains(mapping.address) {
      let address = mapping.address.contains(":") ? "[\(mapping.address)]" : mapping.address
      for target in mapping.targets {
        let binding = "\(address):\(mapping.hostPort(of: target)):\(target)/\(mapping.transport)"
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

  private mutating func mount(_ entry: JSON, at place: String) -> JSON {
    guard let text = entry.string else { return fields(entry, ComposeSchema.mount, at: place) }
    do throws(FlagError) { return try ComposeVolume.longForm(of: text) } catch {
      return recordDecodingError(error, at: place)
    }
  }

  private mutating func attachment(_ entry: JSON, at place: String) -> JSON {
    entry.isNull ? .null : fields(entry, ComposeSchema.attachment, at: place)
  }

  private mutating func ulimit(_ entry: JSON, at place: String) -> JSON {
    switch entry {
    case .int(0): .object([])
    case .int, .null: entry
    case .object: fields(entry, ComposeSchema.ulimit, at: place)
    default: recordDecodingError(FlagError("invalid type \(goType(entry)) for ulimits"), at: place)
    }
  }

  // MARK: Errors

  private mutating func recordDecodingError(_ failure: FlagError, at place: String) -> JSON {
    recordError("error decoding '\(place)': \(failure.reason)")
  }

  private mutating func recordError(_ text: String) -> JSON {
    errors.append(text)
    return .null
  }

  private func goType(_ value: JSON) -> String {
    switch value {
    case .null: "<nil>"
    case .bool: "bool"
    case .int: "int"
    case .double: "float64"
    case .string(let text): dates.contains(text) ? "time.Time" : "string"
    case .array: "[]interface {}"
    case .object: "map[string]interface {}"
    }
  }
}

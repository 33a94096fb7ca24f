import EngineTypes
import SimBase

/// Prints objects for the `inspect` commands, as a JSON array or through a template.
///
/// Source: docker/cli `cli/command/inspect/inspector.go`.
struct InspectOutputPrinter {
  /// An object that `inspect` prints, held as a decoded Go struct, as the engine's raw JSON, or as both.
  struct InspectedObject {
    /// The object decoded into its Go struct; nil if templates see only the raw JSON.
    var typed: GoValue?
    /// The JSON that the engine returned; nil if the object is printed from its decoded Go struct instead.
    var raw: [UInt8]?
  }

  static let formatOption = CLIOption(
    "format", "f",
    """
    Format output using a custom template:
    'json':             Print in JSON format
    'TEMPLATE':         Print output using the given Go template.
    Refer to https://docs.docker.com/go/formatting/ for more information about formatting output with templates
    """)

  /// Looks up each name with `find` and prints the objects found. Then throws the errors of the failed lookups.
  static func printObjects(
    _ names: [String], format: String, exitStatusIfBadFormat badFormatStatus: Int32 = 1, in session: CLISession,
    find: (String) throws(CLIError) -> InspectedObject
  ) throws(CLIError) {
    var template: Template?
    if !format.isEmpty, format != "json" {
      do throws(TemplateError) {
        template = try Template(format)
      } catch {
        throw CLIError("template parsing error: \(error.message)", status: badFormatStatus)
      }
    }
    var elements: [InspectedObject] = []
    var output = ""
    var failures = CLIErrorCollector()
    for name in names {
      do throws(CLIError) {
        let element = try find(name)
        if let template {
          output += try renderTemplate(template, with: element) + "\n"
        } else {
          elements.append(element)
        }
      } catch {
        failures.record(CLIError(error.message))
      }
    }
    if template == nil { output = formatJSONArray(elements, isCompact: format == "json") }
    session.write(output.isEmpty ? "\n" : output)
    try failures.throwIfAny()
  }

  /// Runs a template on an object's Go struct, and falls back to the raw JSON if that fails.
  private static func renderTemplate(_ template: Template, with element: InspectedObject) throws(CLIError) -> String {
    do throws(TemplateError) {
      if let typed = element.typed {
        do throws(TemplateError) {
          return try template.execute(on: typed)
        } catch  where element.raw == nil {
          throw error
        } catch {
          // The raw JSON may have fields that the struct lacks.
        }
      }
      let document = (try? JSON.parse(element.raw ?? [])) ?? .null
      return try template.execute(on: GoValue(untyped: document), missingKeyIsError: true)
    } catch {
      throw CLIError("template parsing error: \(error.message)")
    }
  }

  private static func formatJSONArray(_ elements: [InspectedObject], isCompact: Bool) -> String {
    if elements.isEmpty { return "[]\n" }
    let texts = elements.map { element in
      element.raw ?? Array((element.typed?.json.goText ?? "null").utf8)
    }
    let joined = [UInt8(ascii: "[")] + texts.joined(separator: [UInt8(ascii: ",")]) + [UInt8(ascii: "]")]
    return (isCompact ? compactedJSON(joined) : indentedJSON(joined)) + "\n"
  }
}

extension InspectOutputPrinter.InspectedObject {
  /// Creates the object from an engine's JSON response. A `--format` template is first run on the response decoded as
  /// the Go struct `type`. If that fails, it is run on the raw JSON.
  init(document: [UInt8], as type: String) {
    self.init(typed: (try? JSON.parse(document)).map { GoValue($0, as: type) }, raw: document)
  }
}

/// Indents JSON text without changing its scalars, as Go's `json.Indent` does.
package func indentedJSON(_ bytes: [UInt8], by indent: String = "    ") -> String {
  reformattedJSON(bytes, indent: Array(indent.utf8))
}

/// Removes insignificant whitespace from JSON text.
func compactedJSON(_ bytes: [UInt8]) -> String { reformattedJSON(bytes, indent: nil) }

private func reformattedJSON(_ bytes: [UInt8], indent: [UInt8]?) -> String {
  var result: [UInt8] = []
  var depth = 0
  var isInText = false
  var isEscaped = false
  var opensEmpty = false
  func newlineBytes(indentedToDepth depth: Int) -> [UInt8] {
    indent.map { [10] + Array(repeatElement($0, count: depth).joined()) } ?? []
  }
  for byte in bytes {
    if isInText {
      result.append(byte)
      if isEscaped {
        isEscaped = false
      } else if byte == UInt8(ascii: "\\") {
        isEscaped = true
      } else {
        isInText = byte != UInt8(ascii: "\"")
      }
      continue
    }
    if [32, 9, 10, 13].contains(byte) { continue }
    let closes = byte == UInt8(ascii: "]") || byte == UInt8(ascii: "}")
    if opensEmpty, !closes { result += newlineBytes(indentedToDepth: depth) }
    switch byte {
    case UInt8(ascii: "{"), UInt8(ascii: "["):
      result.append(byte)
      depth += 1
      opensEmpty = true
      continue
    case UInt8(ascii: "]"), UInt8(ascii: "}"):
      depth -= 1
      if !opensEmpty { result += newlineBytes(indentedToDepth: depth) }
      result.append(byte)
    case UInt8(ascii: ","):
      result.append(byte)
      result += newlineBytes(indentedToDepth: depth)
    case UInt8(ascii: ":"):
      result.append(byte)
      if indent != nil { result.append(32) }
    default:
      result.append(byte)
      isInText = byte == UInt8(ascii: "\"")
    }
    opensEmpty = false
  }
  return String(decoding: result, as: UTF8.self)
}

import SimBase
import Testing

@testable import Shell

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The text tools against `Tests/Data/Sentences/escapes.txt`, which `Tests/Support/record-escapes.py` writes.
@Suite struct EscapeTests {
  private func output(of command: String, input: String, isBusybox: Bool) -> String {
    var configuration: ShellProcess.Configuration = ShellRunner.configuration
    configuration.hasBusybox = isBusybox
    let runner: ShellRunner = ShellRunner(ShellProcess(script: command, arguments: [], configuration))
    runner.send(.bytes(Array(input.utf8)))
    runner.send(.endOfInput)
    runner.finish()
    return runner.err.isEmpty ? runner.out : "fails"
  }

  private func decoded(_ field: Substring) -> String {
    let parts: [Substring] = field.split(separator: "%", omittingEmptySubsequences: false)
    let rest: [UInt8] = parts.dropFirst().flatMap { [UInt8($0.prefix(2), radix: 16) ?? 0] + $0.dropFirst(2).utf8 }
    return parts[0] + String(decoding: rest, as: UTF8.self)
  }

  @Test("each escape of sed, grep, tr and awk means what it means to the real tool")
  func recordedEscapes() throws {
    let folder: String = #filePath.split(separator: "/").dropLast(3).joined(separator: "/")
    let rows = try String(contentsOfFile: "/\(folder)/Data/Sentences/escapes.txt", encoding: .utf8).split(
      separator: "\n")
    #expect(rows.count > 600)
    for row in rows {
      let fields: [Substring] = row.split(separator: "\t", omittingEmptySubsequences: false)
      let actual: String = output(of: String(fields[1]), input: decoded(fields[2]), isBusybox: fields[0] == "busybox")
      #expect(actual == decoded(fields[3]), "\(row)")
    }
  }

  @Test("the usual cures for files from Windows work with both families of tools", arguments: [false, true])
  func windowsFiles(isBusybox: Bool) {
    for command in [#"sed 's/\r$//'"#, #"sed 's/\r//g'"#, #"tr -d '\r'"#, #"awk '{ sub(/\r$/, "") } 1'"#] {
      #expect(output(of: command, input: "manager\r\nworker\n", isBusybox: isBusybox) == "manager\nworker\n")
    }
    #expect(output(of: #"sed '1s/^\xEF\xBB\xBF//'"#, input: "\u{FEFF}a\n", isBusybox: isBusybox) == "a\n")
  }

  @Test("Alpine's grep knows the escapes of musl, which GNU's takes for letters")
  func muslEscapes() {
    #expect(output(of: #"grep -o '\d\t'"#, input: "dt 4\t\n", isBusybox: true) == "4\t\n")
    #expect(output(of: #"grep -o '\d\t'"#, input: "dt 4\t\n", isBusybox: false) == "dt\n")
  }
}

import Foundation

/// A file of commands and what they printed: blocks of comment and command lines, `----`, expected lines, a blank line.
///
/// Transcripts lie in `Testdata` beside the tests that read them. With `UPDATE_GOLDEN=1` they are rewritten rather than
/// checked; a person then reads the difference.
package struct Transcript {
  private struct Block {
    /// Where the block begins, from 1.
    var line: Int
    /// Comments and commands, as they stand.
    var input: [String]
    var expected: [String]
  }

  /// A block's actual and expected output.
  package struct Outcome {
    /// The file and the block's first line.
    package let place: String
    package let printed: [String]
    package let expected: [String]
  }

  private let file: URL
  private var blocks: [Block] = []

  /// The names of the transcripts beside a test's source, sorted.
  package static func names(beside test: String = #filePath) -> [String] {
    let files = (try? FileManager.default.contentsOfDirectory(atPath: folder(beside: test).path)) ?? []
    return files.filter { $0.hasSuffix(".txt") }.sorted()
  }

  private static func folder(beside test: String) -> URL {
    URL(fileURLWithPath: test).deletingLastPathComponent().appendingPathComponent("Testdata")
  }

  /// Reads the transcript of this name.
  package init(_ name: String, beside test: String = #filePath) throws {
    file = Transcript.folder(beside: test).appendingPathComponent(name)
    var block: Block?
    var isExpecting = false
    for (number, line) in try String(contentsOf: file, encoding: .utf8).components(separatedBy: "\n").enumerated() {
      if line.isEmpty {
        if let block { blocks.append(block) }
        block = nil
        isExpecting = false
      } else if line == "----" {
        isExpecting = true
      } else {
        var current = block ?? Block(line: number + 1, input: [], expected: [])
        if isExpecting { current.expected.append(line) } else { current.input.append(line) }
        block = current
      }
    }
    if let block { blocks.append(block) }
  }

  /// Runs all commands in order, and returns each block's result.
  package func play(_ run: (String) -> [String]) throws -> [Outcome] {
    var played = blocks
    for place in played.indices {
      played[place].expected = played[place].input.filter { !$0.hasPrefix("#") }.flatMap(run)
    }
    let isUpdating = ProcessInfo.processInfo.environment["UPDATE_GOLDEN"] == "1"
    if isUpdating {
      let text = played.map { ($0.input + ["----"] + $0.expected).joined(separator: "\n") + "\n" }
      try text.joined(separator: "\n").write(to: file, atomically: true, encoding: .utf8)
    }
    return zip(played, isUpdating ? played : blocks).map { new, old in
      Outcome(place: "\(file.lastPathComponent):\(old.line)", printed: new.expected, expected: old.expected)
    }
  }
}

import SimBase
import Testing

/// Tests when an input is refused, and how much of it has been read by then.
@Suite struct InputKindTests {
  /// Reads an endless repetition of 64 KiB of `byte`. Returns the reason of the refusal and the number of chunks read.
  private func refusal(of kind: InputKind, repeating byte: UInt8, size: Int = 0) -> (reason: String?, chunks: Int) {
    var chunks = 0
    let error = #expect(throws: InputKind.RefusalError.self) {
      try kind.read(size: size) {
        chunks += 1
        return [UInt8](repeating: byte, count: 64 << 10)
      }
    }
    return (error?.reason, chunks)
  }

  @Test func endlessZerosAreRefusedByTheirFirstBytes() {
    #expect(refusal(of: .text, repeating: 0) == ("it is not a text file", 2))
    #expect(refusal(of: .capture, repeating: 0).chunks == 2)
  }

  @Test func aHugeFileIsRefusedByItsSize() {
    #expect(refusal(of: .archive, repeating: 1, size: 3 << 30) == ("it is larger than the limit of 512 MiB", 2))
  }

  @Test func endlessTextIsRefusedAtTheLimit() {
    #expect(refusal(of: .text, repeating: 65) == ("it is larger than the limit of 8 MiB", 129))
  }

  @Test func aLongPipeOfUTF16IsReadWhole() throws {
    let chunk: [UInt8] = [0xFF, 0xFE] + String(repeating: "a: b\n", count: 900).utf8.flatMap { [$0, 0] }
    var chunks = Array(repeating: chunk, count: 20)
    #expect(try InputKind.text.read { chunks.popLast() }.count == 20 * chunk.count)
  }

  @Test func aCaptureInPlaceOfTextAdvisesFrom() {
    let start = Array("{\n  \"kind\": \"swarmlab-capture\",".utf8)
    let error = #expect(throws: InputKind.RefusalError.self) { try InputKind.text.check(start: start, size: 99) }
    #expect(error?.reason.hasSuffix("--from") == true)
  }
}

import EngineTypes
import SimBase
import Testing

@testable import BuildKit

@Suite struct WireTests {
  private func bytes(_ hex: String) -> [UInt8] {
    stride(from: 0, to: hex.count, by: 2).compactMap { UInt8(hex.dropFirst($0).prefix(2), radix: 16) }
  }

  @Test("a real BuildKit gets builds, whose names are noted, and no prune") func filter() {
    let filter = CallFilter()
    var verdicts: [CallFilter.Verdict] = []
    let client = GRPCConnection(write: { verdicts.append(filter.take($0)) }, hangUp: {})
    client.call("/moby.buildkit.v1.Control/Solve").send([3: .text("moby"), 4: .entry("name", "app")])
    #expect(verdicts.last == .pass(building: ["app"]))
    var fault: GRPCError?
    client.call("/moby.buildkit.v1.Control/Prune").ended = { fault = $0 }
    if case .refuse(let answer)? = verdicts.last { client.receive(answer) }
    #expect(fault?.message.includes("does not prune") == true)
  }

  @Test("the requests of RFC 7541, C.4 are read, one after the other") func headers() {
    var coding = HeaderCoding()
    for (block, values) in [
      ("828684418cf1e3c2e5f23a6ba0ab90f4ff", ["GET", "http", "/", "www.example.com"]),
      ("828684be5886a8eb10649cbf", ["GET", "http", "/", "www.example.com", "no-cache"]),
      (
        "828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf",
        ["GET", "https", "/index.html", "www.example.com", "custom-value"]
      ),
    ] {
      #expect(coding.decode(bytes(block))?.map(\.value) == values)
    }
  }

  @Test("broken headers are refused", arguments: ["80", "be", "3fff7f", "0005", "0081ff00", "ffffffffffffffffff7f"])
  func brokenHeaders(_ block: String) {
    var coding = HeaderCoding()
    #expect(coding.decode(bytes(block)) == nil)
  }

  @Test("messages have the bytes of protobuf.dev's examples, and broken ones are refused") func messages() {
    let message: Proto = [1: .number(150), 2: .text("testing"), 3: .number(-2), 4: nil]
    #expect(hexText(message.encoded) == "089601120774657374696e6718feffffffffffffffff01")
    #expect(Proto(message.encoded)?.number(3) == -2)
    for broken in ["08", "1205", "12ffffffffffffffffff01", "0b"] { #expect(Proto(bytes(broken)) == nil) }
  }

  @Test("what is larger than frames and windows arrives whole, however it is cut") func largeCall() {
    var (there, back) = (ByteReader(), ByteReader())
    let long = String(repeating: "ü", count: 20_000)
    let server = GRPCConnection(write: { back.append($0) }, hangUp: {}) { call in
      call.heard = {
        call.send($0)
        call.finish(GRPCError(long))
      }
    }
    let client = GRPCConnection(write: { there.append($0) }, hangUp: {})
    let call = client.call("/echo")
    var heard = (count: 0, fault: "")
    call.heard = { heard.count = $0.bytes(1).count }
    call.ended = { heard.fault = $0?.message ?? "" }
    call.finish(with: [1: .bytes([UInt8](repeating: 7, count: 3 << 20))])
    #expect(there.count < 66_000)
    for _ in 0..<2_000 {
      server.receive(there.take(min(there.count, 7_001)) ?? [])
      client.receive(back.take(min(back.count, 7_001)) ?? [])
    }
    #expect(heard == (3 << 20, long))
  }

  @Test("who does not speak HTTP/2 is hung up on") func stranger() {
    var isGone = false
    GRPCConnection(write: { _ in }, hangUp: { isGone = true }, serve: { _ in }).receive(
      Array("GET / HTTP/1.1\r\nHost: docker\r\n".utf8))
    #expect(isGone)
  }
}

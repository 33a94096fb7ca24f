import Deadlines
import EngineTypes
import Foundation
import NIOCore
import NIOHTTP1
import NIOPosix
import Synchronization
import Testing

@Suite struct DockerdPluginTests {
  /// A fake volume and network plugin that records its requests and can hold one volume.
  private final class Plugin: ChannelInboundHandler, Sendable {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart
    let calls = Mutex<[String]>([])

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      guard case .head(let head) = unwrapInboundIn(data) else { return }
      let isFull = head.uri == "/VolumeDriver.Create" && calls.withLock { $0.contains(head.uri) }
      calls.withLock { $0.append(head.uri) }
      let answer: JSON =
        isFull ? ["Err": "no room"] : ["Implements": ["VolumeDriver", "NetworkDriver"], "Scope": "global"]
      context.write(wrapOutboundOut(.head(HTTPResponseHead(version: .http1_1, status: .ok))), promise: nil)
      context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(string: answer.text)))), promise: nil)
      context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
    }
  }

  @Test(
    "dockerd finds a plugin by its spec file, sends it volume lifecycle calls, and excludes it from swarm networks")
  func legacyPlugin() throws {
    let (command, plugin) = (try Command(), Plugin())
    let server = try ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelInitializer { channel in
        channel.pipeline.configureHTTPServerPipeline().flatMap { channel.pipeline.addHandler(plugin) }
      }.bind(unixDomainSocketPath: command.home + "/shelf").wait()
    defer { server.close(promise: nil) }
    try FileManager.default.createDirectory(atPath: command.home + "/plugins", withIntermediateDirectories: true)
    try "unix://\(command.home)/shelf\n".write(
      toFile: command.home + "/plugins/shelf.spec", atomically: true, encoding: .utf8)
    func awaitCall(_ verb: String) throws {
      try eventually("\(verb) is called") { plugin.calls.withLock { $0.contains("/VolumeDriver." + verb) } }
    }

    let daemon = try Daemon(command, "a")
    #expect(try daemon.post("/volumes/create", ["Name": "one", "Driver": "shelf"])["Driver"] == "shelf")
    #expect(
      try daemon.ask("POST", "/volumes/create", ["Name": "two", "Driver": "shelf"])["message"] == "create two: no room")
    try daemon.run("c1", ["top"], host: ["Binds": ["one:/data"]])
    try awaitCall("Mount")
    try daemon.ask("DELETE", "/containers/c1?force=1")
    try awaitCall("Unmount")
    try daemon.ask("DELETE", "/volumes/one")
    try awaitCall("Remove")

    try daemon.found()
    try eventually("the swarm knows of it") {
      daemon["/nodes"][0]["Description"]["Engine"]["Plugins"].array?.last == ["Type": "Volume", "Name": "shelf"]
    }
    let refusal = try daemon.ask("POST", "/networks/create", ["Name": "wide", "Driver": "shelf"])
    #expect(refusal["message"].string?.hasSuffix("is not supported in swarm mode") == true)
  }
}

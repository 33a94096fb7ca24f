import EngineTypes
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The system's libcurl, opened at first use. Every call blocks.
///
/// Variadic functions are called as fixed-arity ones with a word-sized argument, which works on x86-64 and ARM64 Linux.
/// Source of the numbers: curl/curl `include/curl/curl.h`.
struct LibCurl: Sendable {
  private typealias Handle = OpaquePointer?
  private typealias Callback = @convention(c) (UnsafeRawPointer, Int, Int, UnsafeRawPointer) -> Int

  private enum EasyHandleOption: Int32 {
    case timeout = 13, noBody = 44, connectTimeout = 78, noSignal = 99, connectOnly = 141, pathAsIs = 234
    case bodyData = 10_001, url = 10_002, proxy = 10_004, body = 10_015, headers = 10_023, headData = 10_029
    case method = 10_036, unixSocket = 10_231, bodyFunction = 20_011, headFunction = 20_079, bodySize = 30_120
  }
  private static let activeSocket: Int32 = 0x50_0000 + 44

  private let make: @Sendable @convention(c) () -> Handle
  private let setWord: @Sendable @convention(c) (Handle, Int32, Int) -> Int32
  private let perform: @Sendable @convention(c) (Handle) -> Int32
  private let ask: @Sendable @convention(c) (Handle, Int32, UnsafeMutablePointer<Int32>) -> Int32
  private let free: @Sendable @convention(c) (Handle) -> Void
  private let errorText: @Sendable @convention(c) (Int32) -> UnsafePointer<CChar>
  private let append: @Sendable @convention(c) (Int, UnsafePointer<CChar>) -> Int
  private let freeList: @Sendable @convention(c) (Int) -> Void

  static let shared = Result { try LibCurl() }

  private init() throws {
    // List the loaded libraries before libcurl adds its thirty dependencies.
    _ = SidecarImage.libraries
    let missing = RealEngineError("real containers need Linux and its libcurl: `apt-get install libcurl4`, or the like")
    guard let library = dlopen("libcurl.so.4", RTLD_NOW) ?? dlopen("libcurl-gnutls.so.4", RTLD_NOW) else {
      throw missing
    }
    func loadSymbol<Function>(_ name: String) throws -> Function {
      guard let found = dlsym(library, "curl_" + name) else { throw missing }
      return unsafeBitCast(found, to: Function.self)
    }
    make = try loadSymbol("easy_init")
    setWord = try loadSymbol("easy_setopt")
    perform = try loadSymbol("easy_perform")
    ask = try loadSymbol("easy_getinfo")
    free = try loadSymbol("easy_cleanup")
    errorText = try loadSymbol("easy_strerror")
    append = try loadSymbol("slist_append")
    freeList = try loadSymbol("slist_free_all")
    // Creating the first handle initialises the library, which is not thread-safe.
    free(make())
  }

  private final class ReceiveCallbackBox {
    let receive: ([UInt8]) -> Bool
    init(_ hear: @escaping ([UInt8]) -> Bool) { self.receive = hear }
  }

  /// Sends a request and streams the response to the callbacks until one returns false. A timeout of 0 means none.
  func performTransfer(
    _ request: EngineRequest, to host: String, timeoutSeconds: Int, onHead head: @escaping (EngineResponse) -> Bool,
    onBody body: @escaping ([UInt8]) -> Bool
  ) throws {
    let handle = makeEasyHandle(host: host, target: request.target)
    var headers = append(0, "Expect:")
    for header in request.headers { headers = append(headers, "\(header.name): \(header.value)") }
    var lines: [UInt8] = []
    let headListener = ReceiveCallbackBox { line in
      lines += line
      return line.count > 2 || head(EngineResponse(head: lines))
    }
    let bodyListener = ReceiveCallbackBox(body)
    defer {
      withExtendedLifetime((headListener, bodyListener)) { free(handle) }
      freeList(headers)
    }
    let callback: Callback = { bytes, _, count, listener in
      let listener = Unmanaged<ReceiveCallbackBox>.fromOpaque(listener).takeUnretainedValue()
      return listener.receive(Array(UnsafeRawBufferPointer(start: bytes, count: count))) ? count : 0
    }
    for option in [EasyHandleOption.headFunction, .bodyFunction] {
      setOption(on: handle, option, to: unsafeBitCast(callback, to: Int.self))
    }
    setOption(on: handle, .headData, to: Int(bitPattern: Unmanaged.passUnretained(headListener).toOpaque()))
    setOption(on: handle, .bodyData, to: Int(bitPattern: Unmanaged.passUnretained(bodyListener).toOpaque()))
    setOption(on: handle, .headers, to: headers)
    setOption(on: handle, .timeout, to: timeoutSeconds)
    setOption(on: handle, .method, to: request.method)
    if request.method == "HEAD" { setOption(on: handle, .noBody, to: 1) }
    try request.body.withUnsafeBytes { bytes in
      if ["POST", "PUT"].contains(request.method) {
        setOption(on: handle, .bodySize, to: bytes.count)
        setOption(on: handle, .body, to: Int(bitPattern: bytes.baseAddress))
      }
      try performRequest(handle: handle, host: host)
    }
  }

  /// Returns a connected socket. The caller must close it.
  func connectedSocketDescriptor(to host: String) throws -> Int32 {
    let handle = makeEasyHandle(host: host, target: "/")
    defer { free(handle) }
    setOption(on: handle, .connectOnly, to: 1)
    try performRequest(handle: handle, host: host)
    var socket: Int32 = -1
    _ = ask(handle, LibCurl.activeSocket, &socket)
    let own = dup(socket)
    if own < 0 { throw RealEngineError("the lab may open no more connections: raise `ulimit -n`") }
    return own
  }

  private func makeEasyHandle(host: String, target: String) -> Handle {
    let handle = make()
    let isUnix = host.hasPrefix("unix://")
    if isUnix { setOption(on: handle, .unixSocket, to: String(host.dropFirst("unix://".count))) }
    setOption(on: handle, .url, to: "http://\(isUnix ? "docker" : host.dropFirst("tcp://".count))\(target)")
    setOption(on: handle, .proxy, to: "")
    setOption(on: handle, .noSignal, to: 1)
    setOption(on: handle, .pathAsIs, to: 1)
    setOption(on: handle, .connectTimeout, to: 10)
    return handle
  }

  private func performRequest(handle: Handle, host: String) throws {
    let code = perform(handle)
    if code == 0 { return }
    throw RealEngineError(
      "the real engine at \(host) does not answer (\(String(cString: errorText(code)))): see that it runs and that you may use it"
    )
  }

  private func setOption(on handle: Handle, _ option: EasyHandleOption, to value: Int) {
    _ = setWord(handle, option.rawValue, value)
  }
  private func setOption(on handle: Handle, _ option: EasyHandleOption, to text: String) {
    text.withCString { setOption(on: handle, option, to: Int(bitPattern: $0)) }
  }
}

extension EngineResponse {
  /// Parses a response's status line and headers.
  init(head: [UInt8]) {
    let lines = String(decoding: head, as: UTF8.self).split(whereSeparator: \.isNewline)
    self.init(status: lines.first?.split(separator: " ").dropFirst().first.flatMap { Int($0) } ?? 502)
    for line in lines.dropFirst() {
      let name = line.prefix { $0 != ":" }
      headers.append(HTTPHeader(String(name), line.dropFirst(name.count + 1).trimmed()))
    }
  }
}

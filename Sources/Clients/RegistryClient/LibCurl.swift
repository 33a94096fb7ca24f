import CCurlCalls
import EngineTypes
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// One handle of the system's libcurl, which is loaded with `dlopen`. It keeps its connections between requests.
///
/// `Tests/Integration/registry.py` checks the declarations here against libcurl's headers.
package final class LibCurl {
  private enum Constant {
    static let CURLOPT_NOBODY: Int32 = 44
    static let CURLOPT_NOSIGNAL: Int32 = 99
    static let CURLOPT_CONNECTTIMEOUT: Int32 = 78
    static let CURLOPT_TIMEOUT_MS: Int32 = 155
    static let CURLOPT_SSL_VERIFYPEER: Int32 = 64
    static let CURLOPT_SSL_VERIFYHOST: Int32 = 81
    static let CURLOPT_WRITEDATA: Int32 = 10001
    static let CURLOPT_URL: Int32 = 10002
    static let CURLOPT_PROXY: Int32 = 10004
    static let CURLOPT_ERRORBUFFER: Int32 = 10010
    static let CURLOPT_HTTPHEADER: Int32 = 10023
    static let CURLOPT_SSLCERT: Int32 = 10025
    static let CURLOPT_HEADERDATA: Int32 = 10029
    static let CURLOPT_CAINFO: Int32 = 10065
    static let CURLOPT_SSLKEY: Int32 = 10087
    static let CURLOPT_CAPATH: Int32 = 10097
    static let CURLOPT_COPYPOSTFIELDS: Int32 = 10165
    static let CURLOPT_NOPROXY: Int32 = 10177
    static let CURLOPT_WRITEFUNCTION: Int32 = 20011
    static let CURLOPT_HEADERFUNCTION: Int32 = 20079
    static let CURLINFO_REDIRECT_URL: Int32 = 1_048_607
    static let CURLINFO_RESPONSE_CODE: Int32 = 2_097_154
    static let CURLE_COULDNT_CONNECT: Int32 = 7
    static let CURLE_SSL_CONNECT_ERROR: Int32 = 35
    static let CURLE_PEER_FAILED_VERIFICATION: Int32 = 60
    static let CURL_ERROR_SIZE: Int32 = 256
  }

  private typealias Pointer = UnsafeMutableRawPointer?
  private typealias WriteCallback = @convention(c) (UnsafeRawPointer, Int, Int, UnsafeRawPointer) -> Int

  private let setOption: UnsafeMutableRawPointer
  private let getInfo: UnsafeMutableRawPointer
  private let reset: @convention(c) (Pointer) -> Void
  private let perform: @convention(c) (Pointer) -> Int32
  private let cleanUp: @convention(c) (Pointer) -> Void
  private let appendToList: @convention(c) (Pointer, UnsafePointer<CChar>) -> Pointer
  private let freeList: @convention(c) (Pointer) -> Void
  private let handle: UnsafeMutableRawPointer

  private static let headerByteLimit: Int = 256 << 10

  package init() throws(RegistryError) {
    let missing = RegistryError.unreachable(
      "libcurl is missing. Install it (libcurl4 on Debian and Ubuntu), or read an engine's images with --context")
    let names = ["libcurl.so.4", "libcurl-gnutls.so.4", "libcurl.4.dylib"]
    guard let library = names.lazy.compactMap({ dlopen($0, RTLD_NOW) }).first else { throw missing }
    func find<Function>(_ name: String) throws(RegistryError) -> Function {
      guard let address = dlsym(library, name) else { throw missing }
      return unsafeBitCast(address, to: Function.self)
    }
    let makeHandle: @convention(c) () -> Pointer = try find("curl_easy_init")
    setOption = try find("curl_easy_setopt")
    getInfo = try find("curl_easy_getinfo")
    reset = try find("curl_easy_reset")
    perform = try find("curl_easy_perform")
    cleanUp = try find("curl_easy_cleanup")
    appendToList = try find("curl_slist_append")
    freeList = try find("curl_slist_free_all")
    guard let handle = makeHandle() else { throw missing }
    self.handle = handle
  }

  deinit { cleanUp(handle) }

  /// Sends a request and waits for all of the answer. It follows no redirect, but makes its `Location` absolute.
  ///
  /// `proxy` is a URL, or nil for a direct connection. The environment's proxies play no part.
  package func send(_ request: RegistryHTTPRequest, through proxy: String?) throws(RegistryError) -> EngineResponse {
    let head = BoundedBuffer(limit: Self.headerByteLimit)
    let body = BoundedBuffer(limit: request.byteLimit)
    let message = UnsafeMutablePointer<CChar>.allocate(capacity: Int(Constant.CURL_ERROR_SIZE))
    message[0] = 0
    var headers: Pointer = nil
    for header in request.headers { headers = appendToList(headers, "\(header.name): \(header.value)") }
    defer {
      withExtendedLifetime((head, body)) { reset(handle) }
      freeList(headers)
      message.deallocate()
    }
    set(Constant.CURLOPT_HTTPHEADER, pointer: headers)
    set(Constant.CURLOPT_ERRORBUFFER, pointer: message)
    collect(into: head, function: Constant.CURLOPT_HEADERFUNCTION, data: Constant.CURLOPT_HEADERDATA)
    collect(into: body, function: Constant.CURLOPT_WRITEFUNCTION, data: Constant.CURLOPT_WRITEDATA)
    configure(for: request)
    // Without a value for each of these, libcurl would read the environment by its own rules.
    set(Constant.CURLOPT_PROXY, text: proxy ?? "")
    set(Constant.CURLOPT_NOPROXY, text: "")
    let code = perform(handle)
    if code == 0 { return makeResponse(head: head.bytes, body: body.bytes) }
    if let full = [head, body].first(where: \.isFull) {
      throw .invalid("the answer of \(request.url.host) is larger than the limit of \(full.limit >> 10) KiB")
    }
    let remedy = Self.remedy(forCode: code, of: request, usesProxy: proxy != nil)
    throw .unreachable("\(request.url.host): \(String(cString: message)). \(remedy)")
  }

  private static func remedy(forCode code: Int32, of request: RegistryHTTPRequest, usesProxy: Bool) -> String {
    let mayLackTLS = request.url.isSecure && request.tls.verifiesServer
    let withoutTLS = "If the registry has no TLS, name it with --insecure-registry"
    switch code {
    case Constant.CURLE_PEER_FAILED_VERIFICATION: return "Put its CA in ~/.docker/certs.d/\(request.url.host)/ca.crt"
    case Constant.CURLE_SSL_CONNECT_ERROR where mayLackTLS: return withoutTLS
    case _ where usesProxy: return "Check the address and the proxy. NO_PROXY lists the hosts that need none"
    case Constant.CURLE_COULDNT_CONNECT where mayLackTLS:
      return "Check the address, the network and HTTPS_PROXY. " + withoutTLS
    default: return "Check the address, the network and \(request.url.isSecure ? "HTTPS_PROXY" : "HTTP_PROXY")"
    }
  }

  private func configure(for request: RegistryHTTPRequest) {
    set(Constant.CURLOPT_URL, text: request.url.text)
    if request.isHead { set(Constant.CURLOPT_NOBODY, number: 1) }
    set(Constant.CURLOPT_NOSIGNAL, number: 1)
    set(Constant.CURLOPT_CONNECTTIMEOUT, number: 15)
    set(Constant.CURLOPT_TIMEOUT_MS, number: max(1, Int(request.timeout.milliseconds)))
    set(Constant.CURLOPT_COPYPOSTFIELDS, text: request.form)
    set(Constant.CURLOPT_CAINFO, text: request.tls.authorityFile)
    set(Constant.CURLOPT_CAPATH, text: request.tls.authorityFolder)
    set(Constant.CURLOPT_SSLCERT, text: request.tls.certificateFile)
    set(Constant.CURLOPT_SSLKEY, text: request.tls.keyFile)
    if request.tls.verifiesServer { return }
    set(Constant.CURLOPT_SSL_VERIFYPEER, number: 0)
    set(Constant.CURLOPT_SSL_VERIFYHOST, number: 0)
  }

  private func makeResponse(head: [UInt8], body: [UInt8]) -> EngineResponse {
    var status: Int = 0
    var location: UnsafePointer<CChar>?
    _ = swarmlab_curl_call_with_pointer(getInfo, handle, Constant.CURLINFO_RESPONSE_CODE, &status)
    withUnsafeMutablePointer(to: &location) {
      _ = swarmlab_curl_call_with_pointer(getInfo, handle, Constant.CURLINFO_REDIRECT_URL, $0)
    }
    var headers: [HTTPHeader] = []
    for line in String(decoding: head, as: UTF8.self).split(whereSeparator: \.isNewline) {
      // A proxy's answer to CONNECT comes first.
      if line.hasPrefix("HTTP/") { headers = [] }
      let name = line.prefix { $0 != ":" }
      if name.lowercased() != "location" {
        headers.append(HTTPHeader(String(name), line.dropFirst(name.count + 1).trimmed()))
      }
    }
    if let location { headers.append(HTTPHeader("Location", String(cString: location))) }
    return EngineResponse(status: status, headers: headers, body: body)
  }

  private func collect(into buffer: BoundedBuffer, function: Int32, data: Int32) {
    let callback: WriteCallback = { bytes, _, count, context in
      let buffer = Unmanaged<BoundedBuffer>.fromOpaque(context).takeUnretainedValue()
      buffer.bytes += UnsafeRawBufferPointer(start: bytes, count: count)
      return buffer.isFull ? 0 : count
    }
    set(function, pointer: unsafeBitCast(callback, to: UnsafeRawPointer.self))
    set(data, pointer: Unmanaged.passUnretained(buffer).toOpaque())
  }

  private func set(_ option: Int32, number: Int) { _ = swarmlab_curl_call_with_long(setOption, handle, option, number) }

  private func set(_ option: Int32, pointer: UnsafeRawPointer?) {
    _ = swarmlab_curl_call_with_pointer(setOption, handle, option, pointer)
  }

  /// libcurl copies the text. Nil leaves the option's default.
  private func set(_ option: Int32, text: String?) { text?.withCString { set(option, pointer: $0) } }
}

private final class BoundedBuffer {
  let limit: Int
  var bytes: [UInt8] = []

  init(limit: Int) { self.limit = limit }

  var isFull: Bool { bytes.count > limit }
}

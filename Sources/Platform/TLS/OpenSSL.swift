#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The functions of the system's OpenSSL for TLS connections and key encryption, loaded with `dlopen`.
///
/// The library is loaded on first use, so a lab that uses neither does not need it.
/// Versions 1.1.1 and 3 have all of these functions in the same form. docs/internals/adr/0023 explains why it is not linked.
struct OpenSSL: Sendable {
  /// An opaque OpenSSL object, such as a context, a connection or a certificate.
  typealias Handle = OpaquePointer

  // Contexts and connections. Many header macros wrap `ctrl`; the command numbers come from those headers.
  let anyMethod: @Sendable @convention(c) () -> Handle?
  let newContext: @Sendable @convention(c) (Handle?) -> Handle?
  let freeContext: @Sendable @convention(c) (Handle?) -> Void
  let controlContext: @Sendable @convention(c) (Handle?, Int32, Int, UnsafeMutableRawPointer?) -> Int
  let setOptions: @Sendable @convention(c) (Handle?, UInt64) -> UInt64
  let setTickets: @Sendable @convention(c) (Handle?, Int) -> Int32
  let useCertificate: @Sendable @convention(c) (Handle?, Handle?) -> Int32
  let useKey: @Sendable @convention(c) (Handle?, Handle?) -> Int32
  let addClientAuthority: @Sendable @convention(c) (Handle?, Handle?) -> Int32
  let trustSystem: @Sendable @convention(c) (Handle?) -> Int32
  let store: @Sendable @convention(c) (Handle?) -> Handle?
  let addToStore: @Sendable @convention(c) (Handle?, Handle?) -> Int32
  let setVerify: @Sendable @convention(c) (Handle?, Int32, UnsafeMutableRawPointer?) -> Void
  let newConnection: @Sendable @convention(c) (Handle?) -> Handle?
  let freeConnection: @Sendable @convention(c) (Handle?) -> Void
  let controlConnection: @Sendable @convention(c) (Handle?, Int32, Int, UnsafeMutableRawPointer?) -> Int
  let setPipes: @Sendable @convention(c) (Handle?, Handle?, Handle?) -> Void
  let accept: @Sendable @convention(c) (Handle?) -> Void
  let connect: @Sendable @convention(c) (Handle?) -> Void
  let handshake: @Sendable @convention(c) (Handle?) -> Int32
  let read: @Sendable @convention(c) (Handle?, UnsafeMutableRawPointer?, Int32) -> Int32
  let write: @Sendable @convention(c) (Handle?, UnsafeRawPointer?, Int32) -> Int32
  let shutDown: @Sendable @convention(c) (Handle?) -> Int32
  let errorCode: @Sendable @convention(c) (Handle?, Int32) -> Int32
  let verifyResult: @Sendable @convention(c) (Handle?) -> Int
  let peerCertificate: @Sendable @convention(c) (Handle?) -> Handle?

  // Memory BIOs and errors.
  let memory: @Sendable @convention(c) () -> Handle?
  let newPipe: @Sendable @convention(c) (Handle?) -> Handle?
  let freePipe: @Sendable @convention(c) (Handle?) -> Int32
  let readPipe: @Sendable @convention(c) (Handle?, UnsafeMutableRawPointer?, Int32) -> Int32
  let writePipe: @Sendable @convention(c) (Handle?, UnsafeRawPointer?, Int32) -> Int32
  let pendingBytes: @Sendable @convention(c) (Handle?) -> Int
  let nextError: @Sendable @convention(c) () -> UInt
  let clearErrors: @Sendable @convention(c) () -> Void
  let errorText: @Sendable @convention(c) (UInt) -> UnsafePointer<CChar>?

  // Certificates and keys.
  typealias PEMReader =
    @Sendable @convention(c) (
      Handle?, UnsafeMutableRawPointer?, UnsafeMutableRawPointer?, UnsafeMutableRawPointer?
    ) -> Handle?
  let readCertificate: PEMReader
  let readKey: PEMReader
  let freeCertificate: @Sendable @convention(c) (Handle?) -> Void
  let freeKey: @Sendable @convention(c) (Handle?) -> Void
  typealias OutputPointer = UnsafeMutablePointer<UnsafeMutablePointer<UInt8>?>
  let encodeCertificate: @Sendable @convention(c) (Handle?, OutputPointer?) -> Int32
  let checkAddress: @Sendable @convention(c) (Handle?, UnsafePointer<CChar>?, UInt32) -> Int32
  let checkName:
    @Sendable @convention(c) (Handle?, UnsafePointer<CChar>?, Int, UInt32, UnsafeMutableRawPointer?) -> Int32
  let verifyErrorText: @Sendable @convention(c) (Int) -> UnsafePointer<CChar>?

  // Key derivation and encryption.
  typealias Input = UnsafePointer<UInt8>?
  typealias Output = UnsafeMutablePointer<UInt8>?
  let deriveKey: @Sendable @convention(c) (Input, Int32, Input, Int32, Int32, Int32, Output) -> Int32
  let aes256CBC: @Sendable @convention(c) () -> Handle?
  let newCipher: @Sendable @convention(c) () -> Handle?
  let freeCipher: @Sendable @convention(c) (Handle?) -> Void
  let startEncryption: @Sendable @convention(c) (Handle?, Handle?, Handle?, Input, Input) -> Int32
  let encrypt: @Sendable @convention(c) (Handle?, Output, UnsafeMutablePointer<Int32>?, Input, Int32) -> Int32
  let finishEncryption: @Sendable @convention(c) (Handle?, Output, UnsafeMutablePointer<Int32>?) -> Int32

  /// Returns the library, loading it on first use. Throws if OpenSSL is not installed.
  static func load() throws(TLSError) -> OpenSSL { try shared.get() }

  private static let shared = Result { () throws(TLSError) in try OpenSSL(anyOf: places) }

  /// The library paths to try. macOS needs full paths, because its own `libssl` aborts any program that loads it.
  private static let places: [String] = {
    #if canImport(Darwin)
      return ["3", "1.1"].flatMap { version in
        ["/opt/homebrew", "/usr/local"].map { "\($0)/opt/openssl@\(version)/lib/libssl.\(version).dylib" }
      }
    #else
      return ["libssl.so.3", "libssl.so.1.1"]
    #endif
  }()

  /// Loads the first library in the list that exists.
  init(anyOf places: [String]) throws(TLSError) {
    guard let library = places.lazy.compactMap({ dlopen($0, RTLD_NOW) }).first else { throw .noLibrary }
    // `dlsym` also searches the library's dependencies, so this finds libcrypto's functions too.
    func find<Function>(_ names: String...) throws(TLSError) -> Function {
      guard let found = names.lazy.compactMap({ dlsym(library, $0) }).first else { throw .noLibrary }
      return unsafeBitCast(found, to: Function.self)
    }
    anyMethod = try find("TLS_method")
    newContext = try find("SSL_CTX_new")
    freeContext = try find("SSL_CTX_free")
    controlContext = try find("SSL_CTX_ctrl")
    setOptions = try find("SSL_CTX_set_options")
    setTickets = try find("SSL_CTX_set_num_tickets")
    useCertificate = try find("SSL_CTX_use_certificate")
    useKey = try find("SSL_CTX_use_PrivateKey")
    addClientAuthority = try find("SSL_CTX_add_client_CA")
    trustSystem = try find("SSL_CTX_set_default_verify_paths")
    store = try find("SSL_CTX_get_cert_store")
    addToStore = try find("X509_STORE_add_cert")
    setVerify = try find("SSL_CTX_set_verify")
    newConnection = try find("SSL_new")
    freeConnection = try find("SSL_free")
    controlConnection = try find("SSL_ctrl")
    setPipes = try find("SSL_set_bio")
    accept = try find("SSL_set_accept_state")
    connect = try find("SSL_set_connect_state")
    handshake = try find("SSL_do_handshake")
    read = try find("SSL_read")
    write = try find("SSL_write")
    shutDown = try find("SSL_shutdown")
    errorCode = try find("SSL_get_error")
    verifyResult = try find("SSL_get_verify_result")
    peerCertificate = try find("SSL_get1_peer_certificate", "SSL_get_peer_certificate")
    memory = try find("BIO_s_mem")
    newPipe = try find("BIO_new")
    freePipe = try find("BIO_free")
    readPipe = try find("BIO_read")
    writePipe = try find("BIO_write")
    pendingBytes = try find("BIO_ctrl_pending")
    nextError = try find("ERR_get_error")
    clearErrors = try find("ERR_clear_error")
    errorText = try find("ERR_reason_error_string")
    readCertificate = try find("PEM_read_bio_X509")
    readKey = try find("PEM_read_bio_PrivateKey")
    freeCertificate = try find("X509_free")
    freeKey = try find("EVP_PKEY_free")
    encodeCertificate = try find("i2d_X509")
    checkAddress = try find("X509_check_ip_asc")
    checkName = try find("X509_check_host")
    verifyErrorText = try find("X509_verify_cert_error_string")
    deriveKey = try find("PKCS5_PBKDF2_HMAC_SHA1")
    aes256CBC = try find("EVP_aes_256_cbc")
    newCipher = try find("EVP_CIPHER_CTX_new")
    freeCipher = try find("EVP_CIPHER_CTX_free")
    startEncryption = try find("EVP_EncryptInit_ex")
    encrypt = try find("EVP_EncryptUpdate")
    finishEncryption = try find("EVP_EncryptFinal_ex")
    let begin: @Sendable @convention(c) (UInt64, UnsafeMutableRawPointer?) -> Int32 = try find("OPENSSL_init_ssl")
    // OPENSSL_INIT_NO_LOAD_CONFIG: ignore openssl.cnf, so that listeners behave the same on every machine.
    _ = begin(0x80, nil)
  }
}

import Crypto
import EngineTypes
import SimBase

/// `docker swarm ca`: shows or rotates the swarm's root certificate authority.
///
/// Source: docker/cli `cli/command/swarm/ca.go`, `progress/root_rotation.go`.
enum SwarmCACommand {
  private static let pemFile = CLIOption.ValueKind.custom("pem-file", .once) { (path, host) throws(FlagError) in
    let text: String
    do throws(HostFileError) {
      text = String(decoding: try host.readFile(host.absolutePath(path), as: .text), as: UTF8.self)
    } catch {
      throw FlagError("open \(path): \(error.reason)")
    }
    if !text.includes("-----BEGIN ") || !text.includes("-----END ") {
      throw FlagError("file contents must be in PEM format")
    }
  }

  static let command = CLICommand(
    use: "ca [OPTIONS]", short: "Display and rotate the root CA",
    options: [
      CLIOption(
        "rotate", nil, .bool,
        "Rotate the swarm CA - if no certificate or key are provided, new ones will be generated"),
      CLIOption("ca-cert", nil, pemFile, "Path to the PEM-formatted root CA certificate to use for the new cluster"),
      CLIOption("ca-key", nil, pemFile, "Path to the PEM-formatted root CA key to use for the new cluster"),
      CLIOption("detach", "d", .bool, "Exit immediately instead of waiting for the root rotation to converge"),
      CLIOption("quiet", "q", .bool, "Suppress progress output"), SwarmCommandFlags.certExpiry,
      SwarmCommandFlags.externalCA,
    ], need: .manager, run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    let flags = call.flags
    var cluster = GoValue(try engine.get("/swarm"), as: "swarm.Swarm")
    guard flags.boolValue("rotate") else {
      for name in ["ca-cert", "ca-key", "cert-expiry", "external-ca"] where flags.isSet(name) {
        throw CLIError("`--\(name)` flag requires the `--rotate` flag to update the CA")
      }
      return try printRootCertificate(ofSwarm: cluster, in: call.session)
    }
    if flags.isSet("external-ca"), !flags.isSet("ca-cert") {
      throw CLIError(
        "rotating to an external CA requires the `--ca-cert` flag to specify the external CA's cert - "
          + "to add an external CA with the current root CA certificate, use the `update` command instead")
    }
    if flags.isSet("ca-cert"), !flags.isSet("ca-key"), !flags.isSet("external-ca") {
      throw CLIError("the --ca-cert flag requires that a --ca-key flag and/or --external-ca flag be provided as well")
    }
    let certificate = flags.isSet("ca-cert") ? try readTextFile(flags.stringValue("ca-cert"), in: call.session) : ""
    let key = flags.isSet("ca-key") ? try readTextFile(flags.stringValue("ca-key"), in: call.session) : ""
    SwarmCommandFlags.applyCAFlags(flags, to: &cluster["Spec"], rootCertificate: certificate, in: call.session.host)
    cluster["Spec"]["CAConfig"]["SigningCACert"] = .string(certificate)
    cluster["Spec"]["CAConfig"]["SigningCAKey"] = .string(key)
    if certificate.isEmpty && key.isEmpty {
      let rotations = cluster["Spec"]["CAConfig"]["ForceRotate"].integer ?? 0
      cluster["Spec"]["CAConfig"]["ForceRotate"] = .uint(UInt64(rotations) + 1)
    }
    try SwarmUpdateCommand.sendSwarmUpdate(cluster, to: engine)
    if flags.boolValue("detach") { return }
    try waitForRotation(in: call.session, isQuiet: flags.boolValue("quiet"))
    if flags.boolValue("quiet") { return }
    try printRootCertificate(ofSwarm: GoValue(try engine.get("/swarm"), as: "swarm.Swarm"), in: call.session)
  }

  private static func printRootCertificate(ofSwarm cluster: GoValue, in session: CLISession) throws(CLIError) {
    let root = cluster["TLSInfo"]["TrustRoot"].string ?? ""
    if root.isEmpty { throw CLIError("No CA information available") }
    session.print(root.trimmed())
  }

  private static func readTextFile(_ path: String, in session: CLISession) throws(CLIError) -> String {
    String(decoding: try session.host.readFileOrThrowCLIError(at: path), as: UTF8.self)
  }

  private static func waitForRotation(in session: CLISession, isQuiet: Bool) throws(CLIError) {
    let engine = session.daemonClient()
    var progress = ProgressPrinter(session: session, isQuiet: isQuiet)
    let digest = "desired root digest"
    let tls = "  rotated TLS certificates"
    let ca = "  rotated CA certificates"
    for id in [digest, tls, ca] { progress.showStatus(id: id, status: id == ca ? " " : "") }
    var isDone = false
    while !session.host.isInterrupted {
      let cluster = GoValue(try engine.get("/swarm"), as: "swarm.Swarm")
      if isDone { return }
      let nodes = try engine.get("/nodes").array ?? []
      let root = cluster["TLSInfo"]["TrustRoot"].string ?? ""
      progress.showStatus(id: digest, status: "sha256:" + SHA256.hexDigest(root))
      let issuer = cluster["TLSInfo"]["CertIssuerPublicKey"]
      let subject = cluster["TLSInfo"]["CertIssuerSubject"]
      let issued = nodes.count {
        let trust = $0["Description"]["TLSInfo"]
        return trust["CertIssuerPublicKey"].string == issuer.json.string
          && trust["CertIssuerSubject"].string == subject.json.string
      }
      let trusting = nodes.count { $0["Description"]["TLSInfo"]["TrustRoot"].string == root }
      progress.showStatus(id: tls, status: "", current: issued, total: nodes.count, units: "nodes")
      // Nodes switch their trust root only after all of them have certificates from the new CA.
      let isIssued = issued == nodes.count && !cluster["RootRotationInProgress"].isTrue
      progress.showStatus(id: ca, status: " ", current: isIssued ? trusting : 0, total: nodes.count, units: "nodes")
      isDone = isIssued && trusting == nodes.count
      engine.sleep(.milliseconds(200))
    }
  }
}

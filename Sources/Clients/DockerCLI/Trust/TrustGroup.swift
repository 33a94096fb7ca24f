import SimBase

extension DockerCommandTree {
  static let trust = CLICommand.group(
    name: "trust", summary: "Manage trust on Docker images",
    subcommands: [
      .group(
        name: "key", summary: "Manage keys for signing Docker images",
        subcommands: [ImageTrustCommands.generateKey, ImageTrustCommands.loadKey]),
      .group(
        name: "signer", summary: "Manage entities who can sign Docker images",
        subcommands: [ImageTrustCommands.addSigner, ImageTrustCommands.removeSigner]),
      ImageTrustCommands.inspect, ImageTrustCommands.revoke, ImageTrustCommands.sign,
    ])
}

/// `docker trust`: manages image signatures.
///
/// **Differs from Docker:** there is no Notary server, so no image is signed or can be signed.
/// Source: docker/cli `cli/command/trust`.
enum ImageTrustCommands {
  static let inspect = CLICommand(
    use: "inspect IMAGE[:TAG] [IMAGE[:TAG]...]", short: "Return low-level information about keys and signatures",
    arity: .atLeast(1), options: [SharedCLIFlags.pretty],
    run: { (call: CommandInvocation) throws(CLIError) in
      let isPretty = call.flags.boolValue("pretty")
      if !isPretty { call.session.print("[]") }
      let names = isPretty ? Array(call.arguments.prefix(1)) : call.arguments
      throw CLIError(names.map { "no signatures or cannot access \($0)" }.joined(separator: "\n"))
    })

  static let revoke = makeUnsupportedCommand(
    usage: "revoke [OPTIONS] IMAGE[:TAG]", summary: "Remove trust for an image", arity: .exactly(1),
    options: [CLIOption("yes", "y", .bool, "Do not prompt for confirmation")])
  static let sign = makeUnsupportedCommand(
    usage: "sign IMAGE:TAG", summary: "Sign an image", arity: .exactly(1),
    options: [CLIOption("local", nil, .bool, "Sign a locally tagged image")])
  static let generateKey = makeUnsupportedCommand(
    usage: "generate NAME", summary: "Generate and load a signing key-pair", arity: .exactly(1),
    options: [CLIOption("dir", nil, "Directory to generate key in, defaults to current directory")])
  static let loadKey = makeUnsupportedCommand(
    usage: "load [OPTIONS] KEYFILE", summary: "Load a private key file for signing", arity: .exactly(1),
    options: [CLIOption("name", nil, default: "signer", "Name for the loaded key")])
  static let addSigner = makeUnsupportedCommand(
    usage: "add OPTIONS NAME REPOSITORY [REPOSITORY...] ", summary: "Add a signer", arity: .atLeast(2),
    options: [CLIOption("key", nil, .list, "Path to the signer's public key file")])
  static let removeSigner = makeUnsupportedCommand(
    usage: "remove [OPTIONS] NAME REPOSITORY [REPOSITORY...]", summary: "Remove a signer", arity: .atLeast(2),
    options: [CLIOption("force", "f", .bool, "Do not prompt for confirmation before removing the most recent signer")])

  private static func makeUnsupportedCommand(
    usage use: String, summary short: String, arity: CLICommand.Arity, options: [CLIOption]
  )
    -> CLICommand
  {
    CLICommand(
      use: use, short: short, arity: arity, options: options,
      run: { (call: CommandInvocation) throws(CLIError) in
        throw CLIError("\(call.path): the lab has no notary server, so images cannot be signed")
      })
  }
}

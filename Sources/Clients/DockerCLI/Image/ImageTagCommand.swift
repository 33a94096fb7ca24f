import EngineTypes
import SimBase

/// `docker tag`: adds a name to an image.
enum ImageTagCommand {
  static let command = CLICommand(
    use: "tag SOURCE_IMAGE[:TAG] TARGET_IMAGE[:TAG]",
    short: "Create a tag TARGET_IMAGE that refers to SOURCE_IMAGE",
    aliases: ["docker image tag", "docker tag"], arity: .exactly(2),
    run: { (call: CommandInvocation) throws(CLIError) in
      let source = call.arguments[0]
      let target = call.arguments[1]
      func parseReference(_ text: String) throws(CLIError) -> ImageReference {
        do throws(FlagError) {
          return try ImageReference(flag: text)
        } catch {
          throw CLIError("Error parsing reference: \(text.goQuoted) is not a valid repository/tag: \(error.reason)")
        }
      }
      if !isFullImageID(source) { _ = try parseReference(source) }
      var reference = try parseReference(target)
      if reference.digest != nil { throw CLIError("refusing to create a tag with a digest reference") }
      reference = reference.withDefaultTag
      try call.session.daemonClient().post(
        "/images/\(pathEscaped(source))/tag", query: ["repo": reference.familiarName, "tag": reference.tag ?? ""])
    })
}

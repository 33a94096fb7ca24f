import GoTemplate
import SimBase

/// The service, node and task values for expanding templates in a task, such as `{{.Service.Name}}-{{.Task.Slot}}`.
///
/// Source: moby/swarmkit `template/context.go`, `template/template.go`, `template/expand.go`.
public struct TaskTemplateVariables: Sendable {
  /// The service's ID.
  public var serviceID = ""
  /// The service's name.
  public var serviceName = ""
  /// The service's labels.
  public var serviceLabels = Labels()
  /// The node's ID.
  public var nodeID = ""
  /// The node's hostname; empty where the node is not known.
  public var hostname = ""
  /// The node's architecture.
  public var architecture = ""
  /// The node's operating system.
  public var os = ""
  /// The task's ID.
  public var taskID = ""
  /// The task's name.
  public var taskName = ""
  /// The task's slot number, or its node's ID if the task has no slot number.
  public var slot = ""

  /// Placeholder values for validating a spec's templates before any task exists.
  public static let placeholder: TaskTemplateVariables = {
    var trial = TaskTemplateVariables()
    trial.serviceID = "serviceid"
    trial.serviceName = "servicename"
    trial.nodeID = "nodeid"
    trial.hostname = "nodeHostname"
    trial.architecture = "architecture"
    trial.os = "os"
    trial.taskName = "taskname"
    trial.slot = "1"
    return trial
  }()

  private init() {}

  /// Collects the template values for a task on a node.
  public init(_ task: SwarmTask, on node: NodeDescription?) {
    let annotations = task.serviceSpec.value.annotations
    serviceID = task.serviceID?.description ?? ""
    serviceName = annotations.name
    serviceLabels = annotations.labels
    nodeID = task.nodeID?.description ?? ""
    if let node {
      hostname = node.hostname
      architecture = node.architecture
      os = node.os
    }
    taskID = task.id.description
    taskName = task.name
    slot = task.slot != 0 ? String(task.slot) : nodeID
  }

  /// Expands the templates in a container spec: in the environment, then the mounts, then the hostname.
  public func expand(_ container: ContainerSpec) throws(TemplateError) -> ContainerSpec {
    var result = container
    for index in result.env.indices {
      let entry = result.env[index]
      guard let equals = entry.firstIndex(of: "=") else { continue }
      let value = try expand(
        String(entry[entry.index(after: equals)...]),
        errorPrefix: { "expanding env failed: expanding env \(entry.goQuoted)" })
      result.env[index] = entry[...equals] + value
    }
    for index in result.mounts.indices { try expandMount(&result.mounts[index]) }
    result.hostname = try expand(result.hostname, errorPrefix: { "expanding hostname failed" })
    return result
  }

  private func expandMount(_ mount: inout Mount) throws(TemplateError) {
    let source = mount.source
    let target = mount.target
    mount.source = try expand(
      source, errorPrefix: { "expanding mounts failed: expanding mount source \(source.goQuoted)" })
    mount.target = try expand(
      target, errorPrefix: { "expanding mounts failed: expanding mount target \(target.goQuoted)" })
    guard var options = mount.volumeOptions else { return }
    options.labels = try expandLabels(options.labels, errorPrefix: "expanding mounts failed: expanding volume labels")
    if let driver = options.driver, let settings = driver.options {
      options.driver?.options = try expandLabels(
        settings, errorPrefix: "expanding mounts failed: expanding volume driver config")
    }
    mount.volumeOptions = options
  }

  private func expandLabels(_ map: Labels, errorPrefix: String) throws(TemplateError) -> Labels {
    var result = map
    for (key, value) in map {
      result[key] = try expand(
        value, errorPrefix: { "\(errorPrefix): expanding map entry \(key.goQuoted)=\(value.goQuoted)" })
    }
    return result
  }

  /// Expands the templates in a string. An error's message is prefixed with the result of `errorPrefix`.
  private func expand(_ text: String, errorPrefix: () -> String) throws(TemplateError) -> String {
    if !text.includes("{{") { return text }
    do throws(TemplateError) {
      return try expand(text)
    } catch {
      throw TemplateError(message: "\(errorPrefix()): \(error.message)")
    }
  }

  /// Expands the templates in a string.
  func expand(_ text: String) throws(TemplateError) -> String {
    return try Template(text, name: "expansion", functions: BaseTemplateFunctions())
      .execute(
        on: .pointer(.structure(Self.context), makeTemplateData(ofType: Self.context)), missingKeyIsError: true)
  }

  /// Expands the templates in a secret's or config's data. These templates may also read the task's secrets, configs
  /// and environment variables.
  public func expand(_ data: [UInt8], functions payload: SecretDataTemplateFunctions) throws(TemplateError) -> [UInt8] {
    let text = String(decoding: data, as: UTF8.self)
    let template = try Template(text, name: "expansion", functions: payload)
    let dot = GoValue.pointer(.structure(Self.payloadContext), makeTemplateData(ofType: Self.payloadContext))
    return Array(try template.execute(on: dot, missingKeyIsError: true).utf8)
  }

  /// Builds the Go value that a template sees as `.`, with the service, node and task fields.
  private func makeTemplateData(ofType type: GoStruct) -> GoValue {
    let platform = GoValue.record(Self.platform, [.string(architecture), .string(os)])
    return .record(
      type,
      [
        .record(Self.service, [.string(serviceID), .string(serviceName), .goStringMap(serviceLabels)]),
        .record(Self.node, [.string(nodeID), .string(hostname), platform]),
        .record(Self.task, [.string(taskID), .string(taskName), .string(slot)]),
      ])
  }

  private static let platform = GoStruct(
    name: "template.Platform", fields: [.init("Architecture", .string), .init("OS", .string)])
  private static let service = GoStruct(
    name: "struct { ID string; Name string; Labels map[string]string }",
    fields: [.init("ID", .string), .init("Name", .string), .init("Labels", .map(.string))])
  private static let node = GoStruct(
    name: "struct { ID string; Hostname string; Platform template.Platform }",
    fields: [.init("ID", .string), .init("Hostname", .string), .init("Platform", .structure(platform))])
  private static let task = GoStruct(
    name: "struct { ID string; Name string; Slot string }",
    fields: [.init("ID", .string), .init("Name", .string), .init("Slot", .string)])
  private static let members: [GoStruct.Field] = [
    .init("Service", .structure(service)), .init("Node", .structure(node)), .init("Task", .structure(task)),
  ]
  private static let context = GoStruct(name: "template.Context", fields: members)
  private static let payloadContext = GoStruct(name: "template.PayloadContext", fields: members)
}

/// The functions that every task template may call. The only function is `join`, whose first argument is the separator.
private struct BaseTemplateFunctions: TemplateFunctionProvider {
  let names = ["join"]

  func result(of call: TemplateFunctionCall) throws(TemplateFunctionError) -> GoValue {
    var texts: [String] = []
    for index in call.arguments.indices { texts.append(try call.stringArgument(at: index)) }
    guard let separator = texts.first else {
      throw TemplateFunctionError(message: "runtime error: slice bounds out of range [1:0]")
    }
    return .string(texts.dropFirst().joined(separator: separator))
  }
}

/// The template functions with which a templated secret or config can read the task's secrets, configs and environment
/// variables.
public struct SecretDataTemplateFunctions: TemplateFunctionProvider {
  /// The data of each secret that the task uses, with the name of the file at which it is mounted.
  public var secrets: [(target: String, data: [UInt8])] = []
  /// The data of each config that the task uses, with the name of the file at which it is mounted.
  public var configs: [(target: String, data: [UInt8])] = []
  /// The environment variables of the task's spec, as `NAME=value`.
  public var environment: [String]

  /// Creates the functions with an environment, but without secrets or configs.
  public init(environment: [String]) { self.environment = environment }

  /// The names of the available template functions.
  public let names = ["join", "secret", "config", "env"]

  /// Evaluates a call: returns a secret's or config's data, or a variable's value (empty if it is not set).
  public func result(of call: TemplateFunctionCall) throws(TemplateFunctionError) -> GoValue {
    if call.name == "join" { return try BaseTemplateFunctions().result(of: call) }
    _ = try call.singleArgument()
    let name = try call.stringArgument()
    if call.name == "env" {
      let value = environment.first { $0.hasPrefix(name + "=") }?.dropFirst(name.count + 1)
      return .string(value.map(String.init) ?? "")
    }
    let files = call.name == "secret" ? secrets : configs
    guard let file = files.first(where: { $0.target == name }) else {
      throw TemplateFunctionError(message: "\(call.name) target \(name) not found")
    }
    return .string(String(decoding: file.data, as: UTF8.self))
  }
}

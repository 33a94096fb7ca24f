import EngineTypes
import SimBase

/// The Go structs that the CLI uses to decode the engine's responses and encode its requests.
///
/// Source: docker/docker 28.5 `api/types`.
let engineStructs = GoStructDeclarations(
  commonStructs, nodeStructs, serviceStructs, clusterStructs, networkStructs, volumeStructs)

/// Go struct declarations shared by several object types, and those for events.
private let commonStructs = """
  int int64
  uint uint32
  string swarm.NodeRole swarm.NodeAvailability swarm.NodeState swarm.Reachability swarm.LocalNodeState
  string swarm.TaskState swarm.UpdateState swarm.RuntimeType swarm.RestartPolicyCondition swarm.ResolutionMode
  string swarm.PortConfigProtocol swarm.PortConfigPublishMode swarm.SeccompMode swarm.AppArmorMode
  string swarm.ExternalCAProtocol mount.Type mount.Propagation mount.Consistency container.Isolation
  swarm.Version
    Index uint?
  swarm.Meta
    Version swarm.Version
    CreatedAt UpdatedAt time
  swarm.Annotations
    Name string?
    Labels map:string
  swarm.Driver
    Name string?
    Options map:string?
  swarm.TLSInfo
    TrustRoot string?
    CertIssuerSubject CertIssuerPublicKey []byte?
  swarm.Platform
    Architecture OS string?
  swarm.NamedGenericResource
    Kind Value string?
  swarm.DiscreteGenericResource
    Kind string?
    Value int64?
  swarm.GenericResource
    NamedResourceSpec *swarm.NamedGenericResource?
    DiscreteResourceSpec *swarm.DiscreteGenericResource?
  swarm.Resources
    NanoCPUs MemoryBytes int64?
    GenericResources []swarm.GenericResource?
  swarm.Limit
    NanoCPUs MemoryBytes Pids int64?
  swarm.ResourceRequirements
    Limits *swarm.Limit?
    Reservations *swarm.Resources?
    SwapBytes MemorySwappiness *int64?
  events.Actor
    ID string
    Attributes map:string
  events.Message
    Status=status ID=id From=from string?
    Type Action string
    Actor events.Actor
    Scope=scope string?
    Time=time TimeNano=timeNano int?
  """

extension GoValue {
  /// Decodes JSON as the Go struct `name`.
  init(_ json: JSON, as name: String) { self.init(json, as: .structure(engineStructs[name])) }

  /// Returns the zero value of the Go struct `name`.
  static func zero(ofStruct name: String) -> GoValue { GoType.structure(engineStructs[name]).zero }
}

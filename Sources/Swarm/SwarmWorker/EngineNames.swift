import Engine

// The engine and the swarm model both define container specs, mounts and endpoints. This module uses both, so it
// refers to the engine's types by these aliases.

typealias EngineContainerSpec = ContainerSpec
typealias EngineMount = Mount
typealias EngineContainer = Container
typealias EngineEndpointSettings = EndpointSettings
typealias EngineNetworkRequest = ContainerSpec.RequestedNetwork

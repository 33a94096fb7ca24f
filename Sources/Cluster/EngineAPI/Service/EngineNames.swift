import Engine

// The engine and swarm modules both define container specs, network specs and mounts. This module imports both, and
// uses these aliases for the engine's types.

typealias EngineContainerSpec = ContainerSpec
typealias EngineNetworkSpec = NetworkSpec
typealias EngineMount = Mount
typealias EngineEndpoint = ContainerEndpoint

import SwarmModel

// Aliases for the swarm model's types whose names the engine also uses.

typealias TaskContainerSpec = ContainerSpec
typealias TaskMount = Mount

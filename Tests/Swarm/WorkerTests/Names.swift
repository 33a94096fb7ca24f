import SwarmModel

/// The task's container spec, named apart from the engine's type of the same name.
typealias TaskContainer = ContainerSpec

import SimBase
import SwarmModel
import Testing

@testable import SwarmManager

@Suite("Which changes replace a task")
struct DirtyTestTests {
  /// A task in this state, and its service after the change.
  private func pair(
    state: TaskState = .running, _ change: (inout ServiceSpec) -> Void
  ) -> (task: SwarmTask, service: Service) {
    var spec = ServiceSpec()
    spec.annotations.name = "web"
    spec.setImage("v1")
    var service = Service()
    service.spec = Shared(spec)
    var rng = SeededRNG(seed: 1, label: "dirty")
    var task = newTask(for: service, slot: 1, cluster: nil, at: .zero, rng: &rng)
    task.status.state = state
    change(&spec)
    service.spec = Shared(spec)
    service.specVersion = 9
    return (task, service)
  }

  private func replaces(_ change: (inout ServiceSpec) -> Void) -> Bool {
    let (task, service) = pair(change)
    return isTaskOutdated(task, of: service, on: Node())
  }

  @Test("changing labels, replicas or update settings replaces no task")
  func clean() {
    #expect(!replaces { _ in })
    #expect(!replaces { $0.annotations.labels["a"] = "b" })
    #expect(!replaces { $0.mode = .replicated(replicas: 9) })
    #expect(!replaces { $0.setUpdate { $0.parallelism = 3 } })
    #expect(!replaces { $0.rollback = UpdateConfig() })
  }

  @Test("changing the container spec or endpoint, or forcing an update, replaces tasks")
  func dirty() {
    #expect(replaces { $0.setImage("v2") })
    #expect(replaces { $0.task.forceUpdate = 1 })
    #expect(replaces { $0.setRestart { $0.condition = .none } })
    #expect(replaces { $0.task.logDriver = DriverSpec(name: "none") })
    #expect(replaces { $0.task.resources = ResourceRequirements() })
    #expect(
      replaces {
        var network = NetworkAttachmentConfig()
        network.target = "net"
        $0.task.networks = [network]
      })
    #expect(
      replaces {
        var endpoint = EndpointSpec()
        endpoint.ports = [PortConfig()]
        $0.endpoint = endpoint
      })
    #expect(
      replaces {
        var endpoint = EndpointSpec()
        endpoint.mode = .dnsrr
        $0.endpoint = endpoint
      })
  }

  @Test("a task with the service's spec version is up to date, whatever its spec contains")
  func sameVersion() {
    var (task, service) = pair { $0.setImage("v2") }
    service.specVersion = 0
    #expect(!isTaskOutdated(task, of: service, on: Node()))
    task.specVersion = nil
    #expect(isTaskOutdated(task, of: service, on: Node()))
  }

  @Test("a placement change replaces only tasks whose node does not satisfy it")
  func placement() {
    let (task, service) = pair { $0.constrain("node.labels.disk==ssd") }
    var fit = Node()
    fit.spec.annotations.labels["disk"] = "ssd"
    #expect(!isTaskOutdated(task, of: service, on: fit))
    #expect(isTaskOutdated(task, of: service, on: Node()))
    #expect(isTaskOutdated(task, of: service, on: nil))
    let (other, changed) = pair {
      $0.constrain("node.labels.disk==ssd")
      $0.setImage("v2")
    }
    #expect(isTaskOutdated(other, of: changed, on: fit))
  }

  @Test("new registry credentials replace a task only before its image is pulled, or if it is not desired to run")
  func credentials() {
    let change: (inout ServiceSpec) -> Void = {
      var container = $0.task.container ?? ContainerSpec()
      container.registryAuth = "new"
      $0.task.runtime = .container(container)
    }
    for (state, expected) in [
      (TaskState.new, true), (.pending, true), (.assigned, true), (.preparing, true), (.ready, false),
      (.starting, false), (.running, false), (.complete, true), (.failed, true),
    ] {
      var (task, service) = pair(state: state, change)
      #expect(isTaskOutdated(task, of: service, on: Node()) == expected, "\(state)")
      task.desiredState = .shutdown
      #expect(isTaskOutdated(task, of: service, on: Node()), "\(state), desired to shut down")
    }
  }
}

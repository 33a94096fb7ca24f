import EngineTypes
import Testing

@Suite struct TaskErrorCauseTests {
  @Test("every cause in a task's error is found, in order of precedence") func causes() {
    let pending = "no suitable node (scheduling constraints not satisfied on 2 nodes; insufficient resources on 1 node)"
    #expect(TaskErrorCause.parseAll(in: pending) == [.insufficientResources, .unsatisfiedConstraints, .noSuitableNode])
    let stopped = "task: non-zero exit (137): dockerexec: unhealthy container"
    #expect(TaskErrorCause.parseAll(in: stopped) == [.unhealthy, .killed, .nonZeroExit])
    #expect(TaskErrorCause.parseAll(in: "No such image: web:2") == [.missingImage])
    #expect(TaskErrorCause.parseAll(in: "").isEmpty)
  }
}

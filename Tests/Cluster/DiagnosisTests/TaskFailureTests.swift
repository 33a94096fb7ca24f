import Causes
import Testing

@Suite struct TaskFailureTests {
  private static let runtimeError: String =
    "starting container failed: failed to create task for container: failed to create shim task: OCI runtime create "
    + "failed: runc create failed: unable to start container process: error during container init: "

  private static let samples: [(String, TaskFailure.Kind)] = [
    ("No such image: registry:5000/unauthorized/web:1.62", .imageNotFound),
    (#"failed to resolve reference "docker.io/library/nginx:0": docker.io/library/nginx:0: not found"#, .imageNotFound),
    ("pull access denied for shop/api, repository does not exist or may require 'docker login'", .loginDenied),
    (#"Get "https://registry:5000/v2/": dial tcp 10.0.0.9:5000: connect: connection refused"#, .registryUnreachable),
    ("toomanyrequests: You have reached your pull rate limit.", .registryRateLimit),
    ("no matching manifest for linux/arm64/v8 in the manifest list entries", .wrongPlatform),
    (#"invalid mount config for type "bind": bind source path does not exist: /srv/uploads"#, .bindSourceMissing),
    ("invalid mount target, must be an absolute path: data", .invalidMount),
    ("starting container failed: error while mounting volume '/v': failed to mount local volume", .volumeNotMounted),
    (#"error looking up volume plugin rexray: plugin "rexray" not found"#, .pluginMissing),
    ("unknown log opt 'max-sise' for json-file log driver", .logOptionInvalid),
    ("starting container failed: failed to initialize logging driver: dial tcp :24224", .logCollectorUnreachable),
    ("failed to set up container networking: Bind for 0.0.0.0:80 failed: port is already allocated", .portInUse),
    ("node is missing network attachments, ip addresses may be exhausted", .addressesExhausted),
    ("invalid pool request: Pool overlaps with other one on this address space", .subnetOverlaps),
    (runtimeError + #"exec: "gunicorn": executable file not found in $PATH"#, .executableMissing),
    (runtimeError + #"exec: "/run.sh": permission denied"#, .notExecutable),
    (runtimeError + "open /proc/sys/net/core/nothing: no such file or directory", .settingRefused),
    ("Cannot mkdir: /bin/busybox is not a directory", .settingRefused),
    ("starting container failed: unable to find user deploy: no matching entries in passwd file", .userMissing),
    ("mkdir /var/lib/docker/overlay2/a: no space left on device", .diskFull),
    ("assigned node no longer meets constraints", .nodeNoLongerFits),
    ("No such container: web.1.abc", .containerLost),
    ("something new", .startError),
  ]

  @Test(arguments: samples) func anErrorBeforeTheStartHasAKindAndNoExitCode(error: String, kind: TaskFailure.Kind) {
    #expect(TaskFailure(state: "rejected", error: error) == TaskFailure(kind))
  }

  @Test func aStopByTheHealthCheckIsNotTakenForAKill() {
    let stopped = TaskFailure(error: "task: non-zero exit (137): dockerexec: unhealthy container")
    #expect(stopped == TaskFailure(.unhealthy, exitCode: 137))
    #expect(TaskFailure(error: "task: non-zero exit (137)") == TaskFailure(.killed, exitCode: 137))
    #expect(TaskFailure(error: "task: non-zero exit (78)") == TaskFailure(.nonZeroExit, exitCode: 78))
  }

  @Test func onlyATaskThatEndedByItselfHasAFailure() {
    #expect(TaskFailure(state: "complete", error: "") == TaskFailure(.programEnded, exitCode: 0))
    #expect(TaskFailure(state: "shutdown", error: "") == nil)
    #expect(TaskFailure(state: "pending", error: "no suitable node") == nil)
  }
}

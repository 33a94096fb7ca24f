import Causes
import SwarmWorker

/// How a lab repeats each kind of failure, and which changes end it.
extension TaskFailure.Kind {
  /// Docker's words for the kind, without the names and values that a real error quotes.
  var errorPhrase: String {
    switch self {
    case .imageNotFound: "No such image"
    case .loginDenied: "pull access denied"
    case .registryUnreachable: "failed to resolve reference"
    case .registryRateLimit: "toomanyrequests"
    case .wrongPlatform: "no matching manifest for the node's platform"
    case .bindSourceMissing: "bind source path does not exist"
    case .invalidMount: "invalid mount config"
    case .volumeNotMounted: "error while mounting volume"
    case .pluginMissing: "error looking up volume plugin or logging plugin"
    case .secretOrConfigMissing: "unable to get a secret or config from secret store"
    case .logOptionInvalid: "unknown log opt"
    case .logCollectorUnreachable: "failed to initialize logging driver"
    case .portInUse: "port is already allocated"
    case .addressesExhausted: "ip addresses may be exhausted"
    case .subnetOverlaps: "Pool overlaps with other one on this address space"
    case .networkNotJoined: "network sandbox join failed"
    case .executableMissing: "executable file not found in $PATH"
    case .notExecutable: "exec: \"its command\": permission denied"
    case .userMissing: "unable to find user or group"
    case .settingRefused: "a sysctl, capability, limit or directory is refused"
    case .diskFull: "no space left on device"
    case .startError: "the container does not start"
    case .unhealthy: "dockerexec: unhealthy container"
    case .killed, .nonZeroExit, .programEnded: "its program exits"
    case .containerLost: "dockerexec: container destroyed"
    case .nodeNoLongerFits: "assigned node no longer meets constraints"
    }
  }

  /// The settings whose change ends the failure in a lab. Nil if the failure does not come from the service's spec,
  /// or if a lab has it for another reason.
  var likelyCauses: [TaskSetting]? {
    switch self {
    case .imageNotFound, .loginDenied, .registryUnreachable, .registryRateLimit, .wrongPlatform: [.image]
    case .bindSourceMissing, .invalidMount, .volumeNotMounted: [.mounts]
    case .pluginMissing: [.mounts, .logs]
    case .secretOrConfigMissing: [.files]
    case .logOptionInvalid, .logCollectorUnreachable: [.logs]
    case .portInUse: [.ports]
    case .subnetOverlaps, .networkNotJoined: [.networks]
    case .executableMissing, .notExecutable: [.command, .image]
    case .userMissing: [.user, .image]
    case .settingRefused: [.kernel, .memory, .directory]
    case .startError: TaskSetting.allCases
    case .unhealthy: [.healthTest, .image, .command]
    case .killed: [.memory, .image, .command]
    case .nonZeroExit: [.image, .command, .variables, .files, .mounts, .user, .directory, .networks, .kernel]
    case .addressesExhausted, .diskFull, .programEnded, .containerLost, .nodeNoLongerFits: nil
    }
  }

  /// The settings whose change might end the failure.
  var possibleCauses: [TaskSetting] {
    switch self {
    case .unhealthy, .killed, .nonZeroExit: TaskSetting.allCases.filter { $0 != .logs }
    case .executableMissing, .notExecutable: [.command, .image, .mounts, .files, .user, .directory]
    default: likelyCauses ?? []
    }
  }

  /// The settings that the error blames, so that changing one removes the cause.
  var certainCauses: [TaskSetting] {
    switch self {
    case .unhealthy, .killed, .nonZeroExit, .startError, .settingRefused, .pluginMissing: []
    case .executableMissing, .notExecutable: [.command]
    case .userMissing: [.user]
    default: likelyCauses ?? []
    }
  }
}

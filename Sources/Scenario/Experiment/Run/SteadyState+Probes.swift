import Control
import SimBase

extension SteadyState {
  /// Tries the probes before any fault. Returns those that measure something, and a line for what is left out.
  func usable(_ all: [Probe], on testbed: any Testbed) throws(ExperimentError) -> (probes: [Probe], gaps: [String]) {
    var trials: [(probe: Probe, reason: String?)] = []
    for probe in all { trials.append(try trial(of: probe, on: testbed)) }
    var (probes, gaps) = (trials.filter { $0.reason == nil }.map(\.probe), [String]())
    for case (let probe, let reason?) in trials {
      let isOwnAnswer = reason.hasPrefix("3") || reason.hasPrefix("4")
      let isUnusedPort =
        reason == "connection refused" && trials.contains { $0.probe.service == probe.service && $0.reason != reason }
      if isOwnAnswer, !probe.needsSuccess {
        if probes.contains(where: { $0.needsSuccess && $0.port == probe.port }) { continue }
        probes.append(probe)
        gaps.append(
          "\(probe.name) answers \(reason), which shows only that \(probe.service) is up: name a host or path under `probes:`"
        )
      } else if probe.origin.isEmpty, !probe.needsSuccess, reason.hasPrefix("501") {
        var connecting = probe
        connecting.onlyConnects = true
        probes.append(connecting)
        gaps.append("\(probe.name) is only connected to: the lab does not have or model what it is configured to do")
      } else if probe.origin.isEmpty, isOwnAnswer || isUnusedPort || reason.hasPrefix("501") {
        let hasOtherPort = probes.contains {
          $0.needsSuccess && ($0.hostHeader, $0.path) == (probe.hostHeader, probe.path)
        }
        let cause = reason.hasPrefix("501") ? "it needs what the lab does not model" : reason
        if !(probe.needsSuccess && (hasOtherPort || isUnusedPort)) {
          gaps.append("\(probe.name) is not probed: \(cause)")
        }
      } else {
        throw .cannotTell(
          "no steady state: requests to \(probe.name) fail before any fault: \(reason). Check that the service listens on the "
            + "port's target, or name other probes in an experiment file")
      }
    }
    return (probes, gaps)
  }

  /// Tries a probe once for each replica, with HTTP and, if the port does not speak that, with a bare connection.
  private func trial(of probe: Probe, on testbed: any Testbed) throws(ExperimentError) -> (
    probe: Probe, reason: String?
  ) {
    var (probe, reason) = (probe, String?.none)
    for onlyConnects in probe.onlyConnects.map({ [$0] }) ?? [false, true] {
      probe.onlyConnects = onlyConnects
      var strict = probe
      strict.needsSuccess = true
      let running = testbed.startProbe(strict, at: entry(of: probe, sparing: [], on: testbed))
      defer { running.stop() }
      try testbed.pass(
        until: testbed.now + probe.timeout + probe.interval * Int64(min(20, replicas[probe.service] ?? 1)))
      reason = running.takeLosses().first?.reason
      if reason?.first?.isNumber != false { break }
    }
    return (probe, reason)
  }
}

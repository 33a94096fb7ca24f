import ClusterControl
import SimBase

/// The result of testing an availability probe before any fault is injected.
struct ProbeTrial {
  let probe: AvailabilityProbe
  /// The outcome of the first lost request; nil if none was lost.
  let loss: ProbeFailure?
}

extension SteadyState {
  /// Tests the probes before any fault is injected. Returns the usable probes, and a report line for each probe that
  /// was dropped or can only partly measure its port.
  func findUsableProbes(among candidates: [AvailabilityProbe], on backend: any ExperimentBackend)
    throws(ExperimentError) -> (
      probes: [AvailabilityProbe], gaps: [String]
    )
  {
    var trials: [ProbeTrial] = []
    for probe in candidates { trials.append(try testProbe(probe, on: backend)) }
    return try Self.selectProbes(from: trials)
  }

  /// Selects the probes to use, based on their test runs. Throws if a port failed its test for a reason that cannot be
  /// ignored.
  static func selectProbes(from trials: [ProbeTrial]) throws(ExperimentError) -> (
    probes: [AvailabilityProbe], gaps: [String]
  ) {
    var probes = trials.filter { $0.loss == nil }.map(\.probe)
    var gaps: [String] = []
    for trial in trials {
      guard let loss = trial.loss else { continue }
      let probe = trial.probe
      let isOwnAnswer = loss.isRedirectOrClientError
      let isUnusedPort =
        loss.isPortClosed && trials.contains { $0.probe.service == probe.service && $0.loss?.isPortClosed != true }
      if isOwnAnswer, !probe.needsSuccess {
        if probes.contains(where: { $0.needsSuccess && $0.port == probe.port }) { continue }
        probes.append(probe)
        gaps.append(
          "\(probe.name) answers \(loss), which shows only that \(probe.service) is up: name a host or path under `probes:`"
        )
      } else if probe.origin.isEmpty, !probe.needsSuccess, loss.isNotImplemented {
        var connecting = probe
        connecting.onlyConnects = true
        probes.append(connecting)
        gaps.append("\(probe.name) is only connected to: the lab does not have or model what it is configured to do")
      } else if probe.origin.isEmpty, isOwnAnswer || isUnusedPort || loss.isNotImplemented {
        let hasOtherPort = probes.contains {
          $0.needsSuccess && ($0.hostHeader, $0.path) == (probe.hostHeader, probe.path)
        }
        let cause = loss.isNotImplemented ? "it needs what the lab does not model" : loss.description
        if !(probe.needsSuccess && (hasOtherPort || isUnusedPort)) {
          gaps.append("\(probe.name) is not probed: \(cause)")
        }
      } else {
        throw .cannotTell(
          "no steady state: requests to \(probe.name) fail before any fault: \(loss). Check that the service listens on the "
            + "port's target, or name other probes in an experiment file")
      }
    }
    return (probes, gaps)
  }

  /// Tests a probe by sending one HTTP request for each replica. If the port does not speak HTTP, opens plain TCP
  /// connections instead.
  private func testProbe(_ probe: AvailabilityProbe, on backend: any ExperimentBackend) throws(ExperimentError)
    -> ProbeTrial
  {
    var probe = probe
    var loss: ProbeFailure?
    for onlyConnects in probe.onlyConnects.map({ [$0] }) ?? [false, true] {
      probe.onlyConnects = onlyConnects
      var strict = probe
      strict.needsSuccess = true
      let running = backend.startProbe(strict, at: probeTargetNode(of: probe, excluding: [], on: backend))
      defer { running.stop() }
      try backend.advanceTime(
        until: backend.now + probe.timeout + probe.interval * Int64(min(20, replicas[probe.service] ?? 1)))
      loss = running.takeLostRequests().first?.outcome
      if loss == nil || loss?.status != nil { break }
    }
    return ProbeTrial(probe: probe, loss: loss)
  }
}

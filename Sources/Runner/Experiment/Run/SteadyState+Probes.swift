import ClusterControl
import SimBase

extension SteadyState {
  /// Tests each probe before any fault is injected.
  func testProbes(_ probes: [AvailabilityProbe], on backend: any ExperimentBackend) throws(ExperimentError)
    -> [ProbePreflightResult]
  {
    var trials: [ProbePreflightResult] = []
    for probe in probes { trials.append(try testProbe(probe, on: backend)) }
    return trials
  }

  /// Tests a probe by sending one HTTP request for each replica. If the port does not speak HTTP, opens plain TCP
  /// connections instead.
  private func testProbe(_ probe: AvailabilityProbe, on backend: any ExperimentBackend) throws(ExperimentError)
    -> ProbePreflightResult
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
    return ProbePreflightResult(probe: probe, loss: loss)
  }
}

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

  /// Finds out how to probe a port: with HTTP, with HTTP over TLS if the programs are real, or else with plain TCP
  /// connections.
  private func testProbe(_ probe: AvailabilityProbe, on backend: any ExperimentBackend) throws(ExperimentError)
    -> ProbePreflightResult
  {
    if probe.onlyConnects == true { return try sendTestRequests(of: probe, on: backend) }
    var candidate = probe
    candidate.onlyConnects = false
    let plain = try sendTestRequests(of: candidate, on: backend)
    guard let loss = plain.loss else { return plain }
    if backend.runsRealPrograms {
      candidate.usesTLS = true
      let secure = try sendTestRequests(of: candidate, on: backend)
      // Servers reject plain HTTP on a TLS port with 400. Traefik accepts both, and answers the wrong one with 404.
      let isPlainRejected = [nil, 400, 404].contains(loss.status)
      guard let secureLoss = secure.loss else { return secure }
      if isPlainRejected, secureLoss.status != nil, secureLoss.status != loss.status { return secure }
      candidate.usesTLS = false
    }
    if loss.status != nil || probe.onlyConnects == false { return plain }
    candidate.onlyConnects = true
    return try sendTestRequests(of: candidate, on: backend)
  }

  /// Sends one request for each replica. A real program that is slow or fails while it warms up gets more attempts.
  private func sendTestRequests(of probe: AvailabilityProbe, on backend: any ExperimentBackend) throws(ExperimentError)
    -> ProbePreflightResult
  {
    var strict = probe
    strict.needsSuccess = true
    var loss: ProbeFailure?
    for _ in 0..<(backend.runsRealPrograms ? 5 : 1) {
      let running = backend.startProbe(strict, at: probeTargetNode(of: probe, excluding: [], on: backend))
      defer { running.stop() }
      try backend.advanceTime(
        until: backend.now + probe.timeout + probe.interval * Int64(min(20, replicas[probe.service] ?? 1)))
      loss = running.takeLostRequests().first?.outcome
      guard loss == .timedOut || loss?.isServerError == true else { break }
    }
    return ProbePreflightResult(probe: probe, loss: loss)
  }
}

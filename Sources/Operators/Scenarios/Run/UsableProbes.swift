import Applications
import ExperimentPlanning
import SimBase

/// The result of testing an availability probe before any fault is injected.
struct ProbePreflightResult {
  let probe: AvailabilityProbe
  /// The outcome of the first lost request; nil if none was lost.
  let loss: RequestOutcome?
}

/// The probes that passed their test before the first fault, together with report lines about those that did not.
struct UsableProbes {
  private(set) var probes: [AvailabilityProbe]
  /// A report line for each published port that is not probed, and that is not a way for users to reach the
  /// application.
  private(set) var gaps: [String] = []
  /// A report line for each entry point that is left out, or whose probe does not reach the application.
  private(set) var unmeasured: [String] = []
  private let acceptsFailures: Bool

  /// Keeps the probes that passed their test. Throws if a published port failed for a reason that cannot be ignored,
  /// unless `acceptsFailures` is true.
  init(from trials: [ProbePreflightResult], acceptsFailures: Bool = false) throws(ExperimentError) {
    self.acceptsFailures = acceptsFailures
    probes = trials.filter { $0.loss == nil }.map(\.probe)
    for trial in trials {
      guard let loss = trial.loss else { continue }
      if trial.probe.needsSuccess {
        recordFailedRouteProbe(trial.probe, failure: loss, trials: trials)
      } else {
        try recordFailedPortProbe(trial.probe, failure: loss, trials: trials)
      }
    }
  }

  /// Reports a proxy route as not measured if its probe failed on every port of the proxy. A route needs to work on
  /// only one port.
  private mutating func recordFailedRouteProbe(
    _ probe: AvailabilityProbe, failure loss: RequestOutcome, trials: [ProbePreflightResult]
  ) {
    let alike = trials.filter {
      $0.probe.needsSuccess && ($0.probe.hostHeader, $0.probe.path) == (probe.hostHeader, probe.path)
    }
    let telling = alike.first { $0.loss?.isServerError == true } ?? alike.last
    if alike.contains(where: { $0.loss == nil }) || telling?.probe.name != probe.name { return }
    unmeasured.append("\(probe.name) is not probed, as it fails before any fault: \(loss)")
  }

  private mutating func recordFailedPortProbe(
    _ probe: AvailabilityProbe, failure loss: RequestOutcome, trials: [ProbePreflightResult]
  )
    throws(ExperimentError)
  {
    let siblings = trials.filter { $0.probe.service == probe.service && $0.probe.name != probe.name }
    let hasRoutes = siblings.contains { $0.probe.needsSuccess }
    if loss.isRedirectOrClientError {
      // A proxy's port without a route of its own redirects to another, or has nothing behind it.
      if probes.contains(where: { $0.needsSuccess && $0.port == probe.port }) { return }
      probes.append(probe)
      if hasRoutes || siblings.contains(where: { $0.loss == nil }) { return }
      gaps.append(
        "\(probe.name) answers \(loss), which shows only that \(probe.service) is up: name a host or path under `probes:`"
      )
    } else if probe.origin.isEmpty, loss.isPortClosed, siblings.contains(where: { $0.loss?.isPortClosed != true }) {
      gaps.append("\(probe.name) is not probed: \(loss)")
    } else if probe.origin.isEmpty, hasRoutes, loss.isServerError {
      // The routes of this proxy are probed, or reported, one by one.
      gaps.append("\(probe.name) is not probed: \(loss)")
    } else if acceptsFailures {
      unmeasured.append("\(probe.name) is not probed, as it fails before any fault: \(loss)")
    } else {
      let reason =
        "no steady state: requests to \(probe.name) fail before any fault: \(loss). Check that the service listens on the "
        + "port's target, or name other probes in an experiment file"
      throw .noStart(StartFailure(.requestsFail, of: probe.service, reason: reason))
    }
  }
}

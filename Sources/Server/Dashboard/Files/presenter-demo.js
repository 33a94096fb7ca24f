// The steps of the failover demonstration. Each runs a real command through the dashboard's controls.
import { t } from './language.js';

// Returns { label, run } for each step. `run` is false while the step is not possible in the lab's present `picture`.
export function demoSteps(controls, picture) {
  const { leader, services, machines, faults, partition } = picture;
  const publishedPort = service => service.ports.find(port => port.protocol === 'tcp' && port.published > 0);
  const service = services.find(publishedPort);
  const step = (label, isPossible, run) => ({ label, run: Boolean(isPossible) && run });
  const canCreateWeb = leader && !service && !services.some(({ name }) => name === 'web');
  // Docker gets no answer from a paused lab.
  const afterResuming = run => async () => {
    if (controls.paused) await controls.clock('resume');
    run();
  };
  return [
    step(t('Start a service'), canCreateWeb, afterResuming(() => controls.startWebService(picture))),
    controls.isSendingRequests ? step(t('Stop requests'), true, () => controls.stopRequests())
      : step(t('Send requests'), service, () => controls.sendRequests(service, publishedPort(service), picture)),
    step(t('Kill the leader'), leader, () => controls.chaos('kill', leader.id)),
    step(t('Partition'), leader && !partition && machines.length > 1, () => controls.chaos('partition', sidesIsolatingLeader(picture))),
    step(t('Heal all'), faults.length > 0, () => controls.chaos('heal', 'all')),
    step(t('Update'), leader && service, afterResuming(() => controls.updateService(service, picture))),
    step(t('Stall a write'), leader?.raft?.managers.length > 1 && !partition, afterResuming(async () => {
      if (await controls.chaos('partition', sidesIsolatingLeader(picture))) controls.createNetwork(picture);
    })),
  ];
}

// Puts the leader and a third of the workers on one side.
function sidesIsolatingLeader({ leader, machines }) {
  const workers = machines.filter(machine => !machine.isManager);
  const isolated = [leader, ...workers.slice(0, Math.round(workers.length / 3))];
  const others = machines.filter(machine => !isolated.includes(machine));
  return [isolated, others].map(side => side.map(machine => machine.id).join(' ')).join(' | ');
}

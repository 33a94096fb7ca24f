// Services with their replicas, updates and requests; networks with who talks to whom.
import { el, groupBy } from './dom.js';
import { gauge, tag } from './machines.js';

const mostCards = 60;
const total = routes => Math.round(routes.reduce((sum, route) => sum + route.count, 0));
const failing = routes => routes.filter(route => route.outcome !== 'answered');

// `seconds` holds the requests of each of the last seconds, oldest first.
export function servicesView(board, picture, seconds) {
  if (picture.services.length === 0) {
    return el('div', { class: 'card' },
      el('p', { class: 'bar' }, 'None yet.', board.controls?.withoutServices(picture)));
  }
  const asked = seconds.map(routes => groupBy(routes, route => route.to));
  return firstCards(picture.services, service => {
    const wanted = service.replicas ?? service.tasks.filter(task => !task.isUnwanted).length;
    const isJob = service.mode.includes('job');
    const done = service.tasks.filter(task => isJob ? task.state === 'complete' : task.look === 'running');
    const ports = service.ports.map(port => `${port.published}→${port.target}/${port.protocol} ${port.mode}`);
    return el('div', { class: ['card', board.chosen === service.id && 'chosen'], 'data-key': service.id },
      el('div', { class: 'bar' },
        el('h3', {}, el('button', {
          class: 'task', style: { '--hue': picture.hues.get(service.id) }, onclick: () => board.choose(service.id),
        }, service.name)),
        tag(done.length >= wanted ? 'good' : 'warn', `${done.length}/${wanted} ${isJob ? 'complete' : 'running'}`),
        board.controls?.onService(service, picture)),
      el('p', { class: 'muted' }, [service.image, service.mode, ...ports.slice(0, 6)].join(' · ')),
      service.update && updateProgress(service.update, done.filter(task => !task.isOld).length, wanted),
      requestChart(asked.map(routes => routes.get(service.name) ?? [])));
  });
}

export function networksView(picture, requests) {
  const used = groupBy(requests, route => route.network);
  const others = [...used.keys()].filter(name => !picture.networks.some(network => network.name === name)).sort();
  const networks = [...picture.networks, ...others.map(name => ({ name, subnets: [] }))];
  if (networks.length === 0) return el('div', { class: 'card' }, 'None yet.');
  return firstCards(networks, network => {
    const services = picture.services.filter(service => service.networks.includes(network.id));
    const talks = groupBy(used.get(network.name) ?? [], route => `${route.from} → ${route.to}`);
    return el('div', { class: 'card', 'data-key': network.name },
      el('div', { class: 'bar' },
        el('h3', {}, network.name || 'node network'), el('span', { class: 'muted' }, network.subnets.join(' '))),
      services.length > 0 && el('p', { class: 'muted' }, 'Services: ', services.map(service => service.name).join(', ')),
      cutsIn(network, services, picture).map(fault => el('p', { class: 'bad' }, 'Cut by ', fault.words.slice(0, 120))),
      [...talks.keys()].sort().slice(0, 12)
        .map(talk => el('p', {}, talk, ': ', outcomes(talks.get(talk)), ' in the last 10 s')));
  });
}

function firstCards(things, card) {
  const left = things.length - mostCards;
  return [things.slice(0, mostCards).map(card), left > 0 && el('p', { class: 'muted' }, `and ${left} more`)];
}

// The faults that come between machines which are on a network.
function cutsIn(network, services, picture) {
  const nodes = new Set(services.flatMap(service => service.tasks).filter(task => task.runs).map(task => task.node));
  return picture.faults.filter(fault => /^(cut|block|partition) |^block-port \S+ (4789(\/udp)?$|7946)/.test(fault.words)
    && fault.sides.every(side => network.ingress || side.some(id => nodes.has(id)))).slice(0, 6);
}

function updateProgress({ state, message }, done, wanted) {
  if (state.endsWith('completed')) return el('p', { class: 'muted' }, message);
  const words = `${state.replace('_', ' ')}: ${done} of ${wanted} tasks are up to date`;
  return [el('p', { class: state.endsWith('paused') ? 'bad' : 'warn' }, words), gauge(done / wanted)];
}

function outcomes(routes) {
  const groups = groupBy(routes, route => route.outcome);
  return [...groups.keys()].sort().map((outcome, place) => [
    place > 0 && ', ',
    el('span', { class: outcome === 'answered' ? 'good' : 'bad' }, `${total(groups.get(outcome))} ${outcome}`),
  ]);
}

function requestChart(seconds) {
  const most = Math.max(...seconds.map(total));
  const bars = (tone, counts) =>
    el('path', { class: tone, d: counts.map((count, x) => `M${x + .5} ${most}v${-count}`).join('') });
  return most > 0 && [
    el('svg', {
      class: 'spark', viewBox: `0 0 ${seconds.length} ${most}`, preserveAspectRatio: 'none', 'aria-hidden': true,
    }, bars('good', seconds.map(total)), bars('bad', seconds.map(failing).map(total))),
    el('p', { class: 'muted' }, 'Last minute: ', outcomes(seconds.flat())),
  ];
}

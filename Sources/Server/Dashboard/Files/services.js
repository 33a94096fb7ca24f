// The cards of services, with their replicas, updates and requests, and of networks, with their traffic.
import { el, groupBy } from './dom.js';
import { t } from './language.js';
import { serviceFaultViews } from './service-faults.js';
import { tag } from './task-chips.js';

const listCardLimit = 60;
const sumOfRequests = routes => Math.round(routes.reduce((sum, route) => sum + route.count, 0));

// `seconds` holds the requests of each of the last seconds, oldest first.
export function servicesView(board, picture, seconds) {
  if (picture.services.length === 0) return emptyListView(board.controls?.withoutServices(picture));
  const byTarget = seconds.map(routes => groupBy(routes, route => route.to));
  return limitedCards(picture.services,
    service => serviceCardView(board, picture, service, byTarget.map(routes => routes.get(service.name) ?? [])));
}

export function networksView(picture, requests) {
  const byNetwork = groupBy(requests, route => route.network);
  const local = [...byNetwork.keys()].filter(name => !picture.networks.some(network => network.name === name)).sort();
  const networks = [...picture.networks, ...local.map(name => ({ name, subnets: [] }))];
  if (networks.length === 0) return emptyListView();
  return limitedCards(networks, network => networkCardView(picture, network, byNetwork.get(network.name) ?? []));
}

function serviceCardView(board, picture, service, seconds) {
  const total = service.replicas ?? service.tasks.filter(task => !task.isUnwanted).length;
  const isJob = service.mode.includes('job');
  const ready = service.tasks.filter(task => isJob ? task.state === 'complete' : task.look === 'running');
  const counts = { count: ready.length, total };
  const ports = service.ports.map(port => `${port.published}→${port.target}/${port.protocol} ${port.mode}`);
  return el('div', { class: ['card', board.chosen === service.id && 'chosen'], 'data-key': service.id },
    el('div', { class: 'bar' },
      el('h3', {}, el('button', {
        class: 'task', style: { '--hue': picture.hues.get(service.id) }, onclick: () => board.choose(service.id),
      }, service.name)),
      tag(ready.length >= total ? 'good' : 'warn',
        isJob ? t('{count}/{total} complete', counts) : t('{count}/{total} running', counts)),
      board.controls?.onService(service, picture)),
    el('p', { class: 'muted secondary' }, [service.image, service.mode, ...ports.slice(0, 6)].join(' · ')),
    serviceFaultViews(service, picture.faults),
    service.update && serviceUpdateView(service.update, ready.filter(task => !task.isOld).length, total),
    serviceRequestsView(seconds));
}

function networkCardView(picture, network, requests) {
  const services = picture.services.filter(service => service.networks.includes(network.id));
  const byPair = groupBy(requests, ({ from, to }) => `${from === 'outside' ? t('outside') : from} → ${to}`);
  return el('div', { class: 'card', 'data-key': network.name },
    el('div', { class: 'bar' },
      el('h3', {}, network.name || t('node network')),
      el('span', { class: 'muted' }, [...network.subnets, ...services.map(service => service.name)].join(' · '))),
    faultsOnNetwork(network, services, picture)
      .map(fault => el('p', { class: 'bad' }, t('Cut by {fault}', { fault: fault.words.slice(0, 120) }))),
    [...byPair.keys()].sort().slice(0, 12)
      .map(pair => el('p', {}, pair, ': ', requestOutcomesView(byPair.get(pair)), ' ', t('in the last 10 s'))));
}

function emptyListView(action) {
  return el('p', { class: 'bar muted empty-list' }, t('None yet.'), action);
}

function limitedCards(items, cardView) {
  const count = items.length - listCardLimit;
  return [items.slice(0, listCardLimit).map(cardView), count > 0 && el('p', { class: 'muted' }, t('{count} more', { count }))];
}

// Returns the faults that separate nodes which are on a network.
function faultsOnNetwork(network, services, picture) {
  const nodes = new Set(services.flatMap(service => service.tasks).filter(task => task.runs).map(task => task.node));
  return picture.faults.filter(fault => /^(cut|block|partition) |^block-port \S+ (4789(\/udp)?$|7946)/.test(fault.words)
    && !fault.services && fault.sides.every(side => network.ingress || side.some(id => nodes.has(id)))).slice(0, 6);
}

function serviceUpdateView({ state, message }, count, total) {
  if (state.endsWith('completed')) return el('p', { class: 'muted' }, t(message));
  const text = t('{state}: {count} of {total} tasks are up to date', { state: t(state.replace('_', ' ')), count, total });
  return [
    el('p', { class: state.endsWith('paused') ? 'bad' : 'warn' }, text),
    el('div', { class: 'gauge' }, el('span', { style: { width: `${100 * count / total}%` } })),
  ];
}

function requestOutcomesView(routes) {
  const groups = groupBy(routes, route => route.outcome);
  return [...groups.keys()].sort().map((outcome, index) => [
    index > 0 && ', ',
    el('span', { class: outcome === 'answered' ? 'good' : 'bad' },
      t(`{count} ${outcome}`, { count: sumOfRequests(groups.get(outcome)) })),
  ]);
}

function serviceRequestsView(seconds) {
  const totals = seconds.map(sumOfRequests);
  const failures = seconds.map(routes => sumOfRequests(routes.filter(route => route.outcome !== 'answered')));
  const peak = Math.max(...totals);
  const bars = (tone, counts) =>
    el('path', { class: tone, d: counts.map((count, x) => `M${x + .5} ${peak}v${-count}`).join('') });
  return peak > 0 && [
    el('svg', {
      class: 'spark', viewBox: `0 0 ${seconds.length} ${peak}`, preserveAspectRatio: 'none', 'aria-hidden': true,
    }, bars('good', totals), bars('bad', failures)),
    el('p', { class: 'muted' }, t('Last minute:'), ' ', requestOutcomesView(seconds.flat())),
  ];
}

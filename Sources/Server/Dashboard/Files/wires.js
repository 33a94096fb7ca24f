// The lines between nodes: from the leader to its nodes, cut connections, and the routes of requests.
import { byId, el, patch } from './dom.js';
import { nodeCardLimit } from './machines.js';
import { drawServiceFaults } from './service-faults.js';

const requestWireLimit = 60;
let wireDashes = { at: 0, offset: 0 };

export function drawWires(picture, requests, at) {
  const places = new Map([...byId('truth').querySelectorAll('[data-place]')].map(place => [place.dataset.place, place]));
  const frame = byId('stage').getBoundingClientRect();
  // A manager's view may have taken the place of the stage.
  if (frame.width === 0 || places.size === 0) return;
  const gap = byId('truth').querySelector('.gap').getBoundingClientRect();
  const isDense = picture.machines.length > nodeCardLimit;
  const middle = gap.y + gap.height / 2 - frame.y;
  const legs = requestWires(requests).filter(leg => places.has(leg.to));
  placeOutsideLabels(legs.filter(leg => leg.from === '').map(leg => places.get(leg.to)), frame);

  // A wire leaves its node towards the gap between managers and workers, on the side of its other end.
  // Among tiles, it goes straight across.
  function endpoint(box, other, shift) {
    if (isDense) return [box.right - 12 - frame.x, box.bottom - 8 - frame.y];
    const x = box.x + box.width * (.5 + .3 * (other.x - box.x) / frame.width + shift);
    return [x - frame.x, (box.y < gap.y ? box.bottom + 1 : box.y - 1) - frame.y];
  }

  function wireView({ from, to }, classes, shift) {
    const source = (from === '' ? outsideLabelOf(places.get(to)) : places.get(from))?.getBoundingClientRect();
    const target = places.get(to)?.getBoundingClientRect();
    if (!source || !target) return null;
    const towardsTarget = shift * (Math.sign(target.x - source.x) || -1);
    const [x1, y1] = from === '' ? [source.x + source.width / 2 - frame.x, middle] : endpoint(source, target, towardsTarget);
    const [x2, y2] = endpoint(target, source, -towardsTarget);
    // The last few pixels are straight, so that the arrowhead lies on the line.
    const stem = Math.sign(middle - y2) * (classes.includes('flow') ? Math.min(9, Math.abs(middle - y2) / 2) : 0);
    const d = `M${x1} ${y1}${isDense ? '' : `C${x1} ${middle} ${x2} ${middle} ${x2} ${y2 + stem}`}L${x2} ${y2}`;
    return el('path', { 'data-key': `${from} ${to} ${classes}`, class: classes, d });
  }

  patch(byId('wire-paths'),
    connectionWires(picture).map(wire => wireView(wire, wire.isCut ? 'severed' : 'session', 0)),
    legs.map(wire => wireView(wire, wire.fails ? 'flow bad' : 'flow good', .06)));
  drawServiceFaults(picture, frame);
  // The dashes move only when the time does. An animation would keep the browser busy sixty times a second.
  if (at !== wireDashes.at && !isDense) wireDashes = { at, offset: (wireDashes.offset + 4) % 16 };
  byId('wires').style.setProperty('--dash-offset', -wireDashes.offset);
  byId('wires').classList.toggle('across', isDense);
}

// Each side of a partition has its own label, so that requests from outside do not seem to pass the wall.
function outsideLabelOf(card) {
  return card.closest('.node-column').querySelector('.outside');
}

// Shows the label "outside" at the edge that is nearest to each node where requests enter.
function placeOutsideLabels(entryCards, frame) {
  for (const label of byId('truth').querySelectorAll('.outside')) {
    const entry = entryCards.find(card => outsideLabelOf(card) === label)?.getBoundingClientRect();
    if (entry) label.dataset.edge = entry.x - frame.x > frame.right - entry.right ? 'right' : 'left';
    else delete label.dataset.edge;
  }
}

// The wall of a partition stands for all connections that it cuts, so they get no wires.
function connectionWires(picture) {
  const machines = picture.machines.filter(node => node.up && (node.isManager || picture.machines.length <= nodeCardLimit));
  return machines.flatMap((one, index) => machines.slice(index + 1).flatMap(other => {
    if (picture.partition?.sides.every(side => side.includes(one.id) || side.includes(other.id))) return [];
    const isSession = [one, other].includes(picture.leader) && one.member && other.member;
    const isCut = picture.losesData(one.id, other.id)
      || [[one, other], [other, one]].some(([from, to]) => to.isManager && !picture.reaches(from.id, to.id));
    return isSession || isCut ? [{ from: one.id, to: other.id, isCut }] : [];
  }));
}

// Returns the legs that requests took. A failure shows on the last leg of its route.
function requestWires(requests) {
  const legs = new Map();
  for (const { fromNode, via, toNode, outcome } of requests) {
    const stops = [...new Set([fromNode, ...[via, toNode].filter(Boolean)])];
    stops.slice(1).forEach((to, index) => {
      const key = `${stops[index]} ${to}`;
      const fails = outcome !== 'answered' && index === stops.length - 2;
      legs.set(key, { from: stops[index], to, fails: fails || Boolean(legs.get(key)?.fails) });
    });
  }
  return [...legs.keys()].sort().map(key => legs.get(key)).sort((a, b) => b.fails - a.fails).slice(0, requestWireLimit);
}

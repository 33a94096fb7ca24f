// The lines behind the machines: from the leader to its nodes, what is cut, and requests on their way.
import { byId, el, patch } from './dom.js';
import { roomyLimit } from './machines.js';

const mostFlows = 60;
let flown = { at: 0, way: 0 };

export function drawWires(picture, requests, at) {
  const places = new Map([...byId('truth').querySelectorAll('[data-place]')].map(own => [own.dataset.place, own]));
  const frame = byId('stage').getBoundingClientRect();
  const outside = places.get('').getBoundingClientRect();
  const isDense = picture.machines.length > roomyLimit;
  const middle = outside.y + outside.height / 2 - frame.y;

  // A wire leaves its machine towards the gap between managers and workers, on the side of its other end.
  // Among tiles there is no such way, and it goes straight across them.
  function plug(id, other, shift) {
    if (id === '') return [outside.right - frame.x, middle];
    const [box, far] = [id, other].map(own => places.get(own).getBoundingClientRect());
    if (isDense) return [box.right - 12 - frame.x, box.bottom - 8 - frame.y];
    const x = box.x + box.width * (.5 + .4 * (far.x - box.x) / frame.width + shift);
    return [x - frame.x, (box.y < outside.y ? box.bottom : box.y) - frame.y];
  }
  function wire(from, to, look, shift) {
    if (!places.has(from) || !places.has(to)) return null;
    const [[x1, y1], [x2, y2]] = [plug(from, to, shift), plug(to, from, shift)];
    const d = `M${x1} ${y1}${isDense ? 'L' : `C${x1} ${middle} ${x2} ${middle} `}${x2} ${y2}`;
    return el('path', { 'data-key': `${from} ${to} ${look}`, class: look, d });
  }

  const paths = [
    links(picture).map(([from, to, isCut]) => wire(from, to, isCut && 'severed', -.05)),
    flows(requests).map(([from, to, fails]) => wire(from, to, fails ? 'flow bad' : 'flow good', .05)),
  ];
  patch(byId('wires'), paths);
  // The dashes move a little whenever time has: an animation would keep the browser busy sixty times a second.
  if (at !== flown.at && !isDense) flown = { at, way: (flown.way + 4) % 16 };
  byId('wires').style.setProperty('--flown', -flown.way);
  byId('wires').classList.toggle('across', isDense);
}

function links(picture) {
  const machines = picture.machines.filter(own => own.up && (own.isManager || picture.machines.length <= roomyLimit));
  return machines.flatMap((one, place) => machines.slice(place + 1).flatMap(other => {
    const isLed = [one, other].includes(picture.leader) && one.member && other.member;
    const ports = ['4789/udp', ...one.isManager || other.isManager ? ['2377/tcp'] : []];
    const isCut = ports.some(port => picture.isSevered(one.id, other.id, port));
    return isLed || isCut ? [[one.id, other.id, isCut]] : [];
  }));
}

// The legs that requests took. A failure shows on the last leg: so far they had come.
function flows(requests) {
  const legs = new Map();
  for (const { fromNode, via, toNode, outcome } of requests) {
    const stops = [...new Set([fromNode, ...[via, toNode].filter(Boolean)])];
    stops.slice(1).forEach((to, place) => {
      const key = `${stops[place]} ${to}`;
      const fails = outcome !== 'answered' && place === stops.length - 2;
      legs.set(key, [stops[place], to, fails || Boolean(legs.get(key)?.[2])]);
    });
  }
  return [...legs.keys()].sort().map(key => legs.get(key)).sort((a, b) => b[2] - a[2]).slice(0, mostFlows);
}

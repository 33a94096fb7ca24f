// Draws the faults between two services: as lines between their tasks, and on their cards.
import { byId, el, patch } from './dom.js';

/**
 * @typedef {import('./fault-labels.js').FaultRow} FaultRow
 * @typedef {{ name: string, tasks: { id: string, runs: boolean }[] }} ServiceWithTasks
 */

const mostServiceFaultLines = 24;
// How far a line hangs below its lower task, in pixels.
const serviceFaultLineSag = 22;

/**
 * Returns a line of text for each fault between this service and another.
 * @param {{ name: string }} service
 * @param {FaultRow[]} faults
 */
export function serviceFaultViews({ name }, faults) {
  return faults.filter(fault => fault.services?.includes(name)).map(fault => el('p', { class: 'bad' }, `⚠ ${fault.words}`));
}

/**
 * Joins each running task of one service to one of the other, so that many replicas need few lines.
 * @param {{ faults: FaultRow[], services: ServiceWithTasks[] }} picture
 * @param {DOMRect} frame
 */
export function drawServiceFaults({ faults, services }, frame) {
  patch(byId('service-faults'), faults.map(fault => {
    if (!fault.services) return null;
    const [near, far] = fault.services.map(name => runningChipAnchors(services.find(service => service.name === name), frame));
    if (near.length === 0 || far.length === 0) return null;
    const length = Math.min(Math.max(near.length, far.length), mostServiceFaultLines);
    return el('g', { 'data-key': fault.id }, Array.from({ length }, (_, index) => {
      const from = near[index % near.length];
      const to = far[index % far.length];
      const lowest = Math.max(from.y, to.y) + serviceFaultLineSag;
      return el('path', { d: `M${from.x} ${from.y}C${from.x} ${lowest} ${to.x} ${lowest} ${to.x} ${to.y}` });
    }));
  }));
}

/**
 * Returns the middle of the lower edge of each running task that the board shows.
 * @param {ServiceWithTasks | undefined} service
 * @param {DOMRect} frame
 */
function runningChipAnchors(service, frame) {
  const running = new Set(service?.tasks.filter(task => task.runs).map(task => task.id));
  return [...document.querySelectorAll('#truth [data-task]')]
    .filter(chip => running.has(chip.getAttribute('data-key') ?? ''))
    .map(chip => chip.getBoundingClientRect())
    .filter(box => box.width > 0)
    .map(box => ({ x: box.x + box.width / 2 - frame.x, y: box.bottom - frame.y }));
}

// Places the nodes in two rows that face each other, with their labels outside, so that no message crosses any text.
//
// A position is { along, across }: its distance along the rows, and from the line between them. The rows are
// horizontal in a wide window and vertical in a tall one. Lengths are in units of the drawing.

export const nodeRadius = 62;
const wallThickness = 50;
// The room above the rows for the titles of a partition's sides.
const sideTitleDepth = 36;
const stageMeasures = {
  wide: { leastOffset: 108, labelDepth: 104, leastPitch: 156, mostPitch: 380, clientsLength: 170 },
  tall: { leastOffset: 125, labelDepth: 215, leastPitch: 132, mostPitch: 260, clientsLength: 120 },
};

export class StageLayout {
  // The position of each node by name. The clients outside the swarm have the empty name.
  positions = new Map();
  // The wall of a partition: where it stands `along` the rows, and the machines of its two `sides`.
  wall = null;

  constructor(picture, hasClients, width, height) {
    this.isTall = height > width * 0.85;
    const { leastOffset, labelDepth, leastPitch, mostPitch, clientsLength } = stageMeasures[this.isTall ? 'tall' : 'wide'];
    const [length, depth] = this.isTall ? [height, width] : [width, height];
    const groups = groupsOfPartition(picture).map(splitIntoRows);
    const columnCounts = groups.map(rows => Math.max(...rows.map(row => row.length)));
    const columnCount = columnCounts.reduce((sum, count) => sum + count, 0) || 1;
    const reserved = (groups.length - 1) * wallThickness + (hasClients ? clientsLength : 0);

    const titleDepth = groups.length > 1 && !this.isTall ? sideTitleDepth : 0;
    const leastDepth = 2 * (leastOffset + nodeRadius + labelDepth) + titleDepth;
    // Pixels per unit.
    this.scale = Math.min(depth / leastDepth, length / (columnCount * leastPitch + reserved));
    this.pitch = Math.min(mostPitch, (length / this.scale - reserved) / columnCount);
    // Long rows leave room across. It goes to the gap between them and, in a tall window, to larger text.
    const spare = (depth / this.scale - leastDepth) / 2;
    const rowOffset = leastOffset + Math.min(100, this.isTall ? spare / 2 : spare);
    const labelRoom = labelDepth + (this.isTall ? spare / 2 : 0);
    this.textScale = Math.min(1.3, labelRoom / labelDepth);
    this.labelWidth = (this.isTall ? labelRoom - 10 : this.pitch) - 12;
    this.halfDepth = rowOffset + nodeRadius + labelRoom + titleDepth / 2;
    this.viewBox = [-width / 2, -height / 2, width, height].map(pixels => pixels / this.scale).join(' ');

    let start = -(columnCount * this.pitch + reserved) / 2;
    const extents = groups.map((rows, index) => {
      const extent = { from: start, to: start + columnCounts[index] * this.pitch, machines: rows.flat() };
      this.#placeRow(rows[0], extent, titleDepth / 2 - rowOffset);
      this.#placeRow(rows[1], extent, titleDepth / 2 + rowOffset);
      start = extent.to + wallThickness;
      return extent;
    });
    if (groups.length > 1) this.wall = { along: extents[0].to + wallThickness / 2, sides: extents.slice(0, 2) };
    if (hasClients) this.positions.set('', { along: extents.at(-1).to + clientsLength / 2, across: 0 });
  }

  toPoint({ along, across }) {
    return this.isTall ? { x: across, y: along } : { x: along, y: across };
  }

  // Returns where a node's text goes, relative to its centre: `x`, the `y` of three lines, and the text's `anchor`.
  labelOf(name) {
    const side = Math.sign(this.positions.get(name).across);
    if (this.isTall) {
      const [nameY, statusY, tasksY] = [-31, -3, 29].map(y => y * this.textScale);
      return { x: side * (nodeRadius + 12), nameY, statusY, tasksY, anchor: side > 0 ? 'start' : 'end' };
    }
    const [nameY, statusY, tasksY] = side > 0 ? [82, 109, 142] : [-108, -81, -144];
    return { x: 0, nameY, statusY, tasksY, anchor: 'middle' };
  }

  // Returns the curve between two positions as a function of the share travelled. Within a row it bends inwards.
  curve(from, to) {
    const columnsApart = Math.abs(to.along - from.along) / this.pitch;
    const isWithinRow = from.across * to.across > 0;
    const bend = isWithinRow ? -from.across * Math.min(1, 0.4 * columnsApart - 0.25) : 0;
    const start = stepOutOfNode(from, to, bend);
    const end = stepOutOfNode(to, from, bend);
    return share => ({
      along: start.along + (end.along - start.along) * share,
      across: (1 - share) ** 2 * start.across + 2 * share * (1 - share) * bend + share ** 2 * end.across,
    });
  }

  #placeRow(machines, { from, to }, across) {
    machines.forEach((machine, column) => {
      const along = (from + to) / 2 + (column - (machines.length - 1) / 2) * this.pitch;
      this.positions.set(machine.id, { along, across });
    });
  }
}

// Returns the point on a node's rim at which a curve to another node begins.
function stepOutOfNode(node, other, bend) {
  const along = Math.max(-110, Math.min(110, (other.along - node.along) / 2));
  const across = bend - node.across;
  const share = nodeRadius / (Math.hypot(along, across) || 1);
  return { along: node.along + along * share, across: node.across + across * share };
}

// Returns the two sides of the partition, followed by any machines that reach both; or else all machines as one group.
function groupsOfPartition({ machines, partition }) {
  const sides = (partition?.sides ?? []).map(names => machines.filter(machine => names.includes(machine.id)));
  if (sides.length === 0 || sides.some(side => side.length === 0)) return [machines];
  // The dashboard's requests enter at the last node, so its side is put next to the clients.
  sides.sort((a, b) => a.at(-1).number - b.at(-1).number);
  const others = machines.filter(machine => !sides.flat().includes(machine));
  return others.length > 0 ? [...sides, others] : sides;
}

// Managers face workers, unless that makes one row much longer than the other.
function splitIntoRows(machines) {
  const managers = machines.filter(machine => machine.isManager);
  const workers = machines.filter(machine => !machine.isManager);
  if (Math.max(managers.length, workers.length) <= 3) return [managers, workers];
  const all = [...managers, ...workers];
  const half = managers.length > workers.length ? Math.ceil(all.length / 2) : Math.floor(all.length / 2);
  return [all.slice(0, half), all.slice(half)];
}

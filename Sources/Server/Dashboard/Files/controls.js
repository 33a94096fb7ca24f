// The buttons that act on a running lab. Each shows the command that does the same.
import { labPath } from './address.js';
import { byId, el, patch } from './dom.js';
import { wireKnife } from './partition.js';
import { requestJSON } from './request.js';

const paceChoices = [0.1, 0.5, 1, 2, 5, 10, 60];
const shellWord = word => /^[\w./:=%-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
const deed = (label, onclick, whom) => el('button', { onclick, 'aria-label': whom && `${label} ${whom}` }, label);

export class Controls {
  labName = 'lab';
  // The requests that this page is sending: to which service, and how to stop them.
  #load = null;

  #hasRewound = false;
  // The last answer to "What would help?", and what it is about.
  #explanation = null;

  constructor(board, desk) {
    [this.board, this.desk] = [board, desk];
    wireKnife(board, side => this.#split(side));
    this.#say(el('span', { class: 'muted' }, 'Inject a fault. The equivalent command for each click appears here.'));
  }

  onClock({ paused, speed }) {
    const speeds = [...new Set([...paceChoices, speed])].sort((a, b) => a - b);
    const setSpeed = ({ target }) => this.#clock('speed', { speed: Number(target.value) }).then(isDone => {
      if (!isDone) target.value = speed;
    });
    patch(byId('pace'),
      deed(paused ? 'Resume' : 'Pause', () => this.#clock(paused ? 'resume' : 'pause')),
      el('button', { title: 'Pause and advance to the next event', onclick: () => this.#step() }, 'Step'),
      el('select', { 'aria-label': 'Speed', onchange: setSpeed },
        speeds.map(value => el('option', { value }, `${value}×`))),
      ['10s', '1m', '1h'].map(span => deed(`+${span}`, () => this.#clock('advance', { for: span }), 'ahead')));
    byId('pace').querySelector('select').value = speed;
  }

  onRewind() {
    const rewind = async (body, ...words) => {
      if (await this.#post('clock/rewind', body, ['clock', 'rewind', ...words])) this.#hasRewound = !body.undo;
      this.#explanation = null;
      this.board.redraw();
    };
    const here = () => {
      const to = `${(this.board.at / 1000).toFixed(6)}s`;
      rewind({ to }, '--to', to);
    };
    if (this.board.isPast) return deed('Continue from here', here);
    return this.#hasRewound && deed('Undo rewind', () => rewind({ undo: true }, '--undo'));
  }

  onExplain(id) {
    const ask = async () => {
      const answer = await requestJSON(`${labPath}explain`, { name: id });
      this.#explanation = { id, ...answer };
      this.board.redraw();
    };
    const { message, state, causes = [], outlook, steps = [] } = this.#explanation?.id === id ? this.#explanation : {};
    const line = ({ node, words }) => `${node ? `${node}# ` : '$ swarmlab '}${words.map(shellWord).join(' ')}`;
    return el('div', { id: 'explanation', role: 'status' },
      deed(state ? 'Ask again' : 'What would help?', ask), message && el('p', { class: 'bad' }, message),
      state && [[state, ...causes, outlook].map(text => el('p', {}, text)),
        steps.map(step => el('p', {}, el('code', {}, line(step))))]);
  }

  onStage(picture) {
    const { board } = this;
    const pick = side => {
      board.picked = side;
      board.redraw();
    };
    if (board.picked) {
      return [
        el('span', { role: 'status' }, board.picked.size > 0
          ? `One side: ${[...board.picked].filter(id => picture.scene.nodes.has(id)).join(', ')}`
          : 'Draw a line between the nodes, or select the nodes of one side.'),
        deed('Split', () => this.#split(board.picked)), deed('Cancel', () => pick(null)),
      ];
    }
    return [deed('Partition…', () => pick(new Set())), deed('Heal all', () => this.#chaos('heal', 'all'))];
  }

  onCard({ id, up, faults }) {
    const fault = (label, ...words) => deed(label, () => this.#chaos(label.toLowerCase(), id, ...words), id);
    if (!up) return fault('Restart');
    return [fault('Kill'), fault('Cut'), fault('Slow', '500ms'), faults.length > 0 && fault('Heal')];
  }

  onMachine(machine, picture) {
    const { id, up, member } = machine;
    const [label, availability] = member?.availability === 'active' ? ['Drain', 'drain'] : ['Activate', 'active'];
    return [
      this.onCard(machine),
      up && [
        deed('Freeze', () => this.#chaos('freeze', id), id), deed('Power cut', () => this.#chaos('power-cut', id), id),
        deed('Terminal', () => this.desk.show(id), id),
      ],
      member && this.#docker(picture, label, 'node', 'update', '--availability', availability, member.hostname),
    ];
  }

  onService(service, picture) {
    const port = service.ports.find(own => own.protocol === 'tcp' && own.published > 0);
    const whom = `to ${service.name}`;
    if (this.#load?.service === service.id) return deed('Stop requests', () => this.#load?.abort(), whom);
    return port && deed('Send requests', () => this.#send(service, port, picture), whom);
  }

  onLogs(thing, picture) {
    return this.#docker(picture, 'Logs', 'service', 'logs', '--tail', '20', thing.service ? thing.id : thing.name);
  }

  withoutServices(picture) {
    const words = '--name web --replicas 6 --publish 8080:80 nginx:alpine'.split(' ');
    return this.#docker(picture, 'Start a web service', 'service', 'create', ...words);
  }

  // Requests to a service that is gone would have no button to stop them.
  follow(frame) {
    if (this.#load && frame.rows.services?.[this.#load.service] === null) this.#load.abort();
  }

  // A button that types a command into the leader's terminal.
  #docker({ leader }, label, ...words) {
    return leader && deed(label, () => this.desk.run(leader.id, ['docker', ...words].map(shellWord).join(' ')));
  }

  // Requests come in at the last node that is well, which is the least likely to be the one that is killed.
  async #send(service, port, picture) {
    const hasPort = machine =>
      port.mode === 'ingress' || machine.tasks.some(task => task.runs && task.service === service.id);
    const doors = picture.machines.filter(machine => machine.swarm === 'active' && hasPort(machine));
    const door = doors.findLast(machine => machine.faults.length === 0) ?? doors[0] ?? picture.machines[0];
    const words = ['load', `http://${door.id}:${port.published}/`, '--rate', '10', '--for', '1h', '--timeout', '900ms'];
    this.#load?.abort();
    const load = this.#load = Object.assign(new AbortController(), { service: service.id });
    this.board.refresh();
    await this.#post('run', { words }, words, load.signal);
    if (this.#load === load) this.#load = null;
    this.board.refresh();
  }

  #split(side) {
    const { board } = this;
    const all = [...board.film.sceneAt(board.at).nodes.keys()];
    const sides = [all.filter(id => side.has(id)), all.filter(id => !side.has(id))].sort((a, b) => a.length - b.length);
    if (sides[0].length === 0) return this.#say('A partition needs nodes on both sides. Try again.');
    board.picked = null;
    this.#chaos('partition', sides.map(ids => ids.join(' ')).join(' | '));
  }

  async #step() {
    if (!await this.#clock('pause')) return;
    const { events } = await (await fetch(`${labPath}next`)).json();
    if (events > 0) this.#clock('step', { events });
    else this.#say('Paused. No event is due in the next minute.');
  }

  #chaos(...words) { return this.#post('chaos', { words }, ['chaos', ...words]); }

  #clock(verb, body = {}) {
    return this.#post(`clock/${verb}`, body, ['clock', verb, ...Object.values(body).map(String)]);
  }

  // Whether it was done.
  async #post(path, body, [verb, ...words], signal) {
    const lab = this.labName === 'lab' ? [] : ['--name', this.labName];
    const command = () => ['$ ', el('code', {}, ['swarmlab', verb, ...lab, ...words].map(shellWord).join(' '))];
    this.#say(command());
    this.board.seek(null);
    const answer = await fetch(labPath + path, { method: 'POST', body: JSON.stringify(body), signal }).then(own => own.json())
      .catch(() => ({ message: !signal?.aborted && 'the lab does not answer' }));
    const trouble = answer.message || answer.errors || answer.moot && 'no effect: the lab is already in that state';
    if (trouble) this.#say(command(), ' ', el('span', { class: 'bad' }, trouble));
    return !trouble;
  }

  #say(...words) { patch(byId('command'), words); }
}

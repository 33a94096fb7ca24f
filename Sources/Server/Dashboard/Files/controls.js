// The buttons and menus that act on a running lab. Each shows the equivalent command.
import { labPath } from './address.js';
import { byId, el, patch } from './dom.js';
import { explanationView } from './explanation.js';
import { iconButton } from './icons.js';
import { onLanguageChange, t } from './language.js';
import { wireKnife } from './partition.js';
import { Picture } from './picture.js';
import { requestJSON } from './request.js';
import { clockText } from './timeline.js';

const clockSpeedChoices = [0.1, 0.5, 1, 2, 5, 10, 60];
const shellWord = word => /^[\w./:=%-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
const controlButton = (label, onclick, attributes) => el('button', { onclick, ...attributes }, label);

export class Controls {
  labName = 'lab';
  labPath = labPath;
  paused = false;
  speed = null;

  // The requests that this page is sending: an AbortController with the ID of their `service`.
  #load = null;
  #hasRewound = false;
  // The last answer to "What would help?", with the `id` of its subject, which is empty for the whole swarm, and with the
  // time `at` which it was asked. It belongs to one `film`, which ends with the lab.
  #explanation = null;

  constructor(board, desk) {
    this.board = board;
    this.desk = desk;
    wireKnife(board, side => this.#partition(side));
    onLanguageChange(() => this.#drawClock());
  }

  // Runs `swarmlab chaos`. Resolves to whether it succeeded.
  chaos(...words) {
    return this.#post('chaos', { words }, ['chaos', ...words]);
  }

  // Runs `swarmlab clock`. Resolves to whether it succeeded.
  clock(verb, body = {}) {
    return this.#post(`clock/${verb}`, body, ['clock', verb, ...Object.values(body).map(String)]);
  }

  // Pauses the clock, and advances it to the next event. Resolves to whether it advanced.
  async step() {
    if (!await this.clock('pause')) return false;
    const { events, message } = await requestJSON(`${labPath}next`);
    if (events > 0) return this.clock('step', { events });
    this.#showStatus(message ?? t('Paused. No event is due in the next minute.'));
    return false;
  }

  startWebService({ leader }) {
    this.#runDocker(leader, 'service create --name web --replicas 6 --publish 8080:80 nginx:alpine'.split(' '));
  }

  createNetwork({ leader }) {
    this.#runDocker(leader, ['network', 'create', '--driver', 'overlay', `late${leader.raft.lastIndex + 1}`]);
  }

  // Gives nginx another version. Of other images no second tag is known, so their tasks are only replaced.
  updateService({ name, image }, { leader }) {
    const next = image === 'nginx:1.27-alpine' ? 'nginx:1.28-alpine' : 'nginx:1.27-alpine';
    const change = /^nginx:.*alpine$/.test(image) ? ['--image', next] : ['--force'];
    this.#runDocker(leader, ['service', 'update', '--detach', ...change, name]);
  }

  // Requests enter at the last healthy node, which is the least likely to be killed.
  async sendRequests(service, port, picture) {
    const hasPort = machine =>
      port.mode === 'ingress' || machine.tasks.some(task => task.runs && task.service === service.id);
    const entries = picture.machines.filter(machine => machine.swarm === 'active' && hasPort(machine));
    const entry = entries.findLast(machine => machine.faults.length === 0) ?? entries[0] ?? picture.machines[0];
    const words = ['load', `http://${entry.id}:${port.published}/`, '--rate', '10', '--for', '1h', '--timeout', '900ms'];
    const load = Object.assign(new AbortController(), { service: service.id });
    this.stopRequests();
    this.#load = load;
    await this.#post('run', { words }, words, load.signal);
    if (this.#load === load) this.#load = null;
    this.board.refresh();
  }

  // Runs `swarmlab explain URL`. Resolves to the `request` with a `picture` of the swarm that it crossed, or to a `message`.
  async followRequest({ url, from, host }) {
    const sender = from && from !== 'laptop' ? from : null;
    const options = [...sender ? ['--from', sender] : [], ...host ? ['--host', host] : []];
    this.#showStatus(this.#commandView(['explain', url, ...options, '--branches']));
    this.board.seek(null);
    const answer = await requestJSON(`${labPath}explain`, { url, from: sender, host: host ?? null, branches: true });
    if (!answer.hops) return { message: t(answer.message) };
    const { film } = this.board;
    return { request: answer, picture: new Picture(film.sceneAt(film.end)) };
  }

  stopRequests() {
    this.#load?.abort();
  }

  get isSendingRequests() { return this.#load !== null; }

  onClock({ paused, speed }) {
    if (paused === this.paused && speed === this.speed) return;
    this.paused = paused;
    this.speed = speed;
    this.#drawClock();
  }

  advanceMenuItems() {
    return [[t('Advance 10 seconds'), '10s'], [t('Advance 1 hour'), '1h']]
      .map(([label, duration]) => ({ label, run: () => this.clock('advance', { for: duration }) }));
  }

  nodeMenu({ id, up, faults, member, isManager }, { leader }) {
    const fault = (label, hint, verb, ...words) => ({ label, hint, run: () => this.chaos(verb, id, ...words) });
    const [label, availability] = member?.availability === 'active' ? [t('Drain'), 'drain'] : [t('Activate'), 'active'];
    return [
      [!up && fault(t('Restart'), null, 'restart'), up && faults.length > 0 && fault(t('Heal'), null, 'heal')],
      up ? [
        { ...fault(t('Kill'), t('with its containers'), 'kill'), isDanger: true },
        fault(t('Power cut'), t('without warning'), 'power-cut'),
        fault(t('Cut'), t('from the network'), 'cut'),
        fault(t('Slow'), t('by 500 ms'), 'slow', '500ms'),
        leader && leader.id !== id && fault(t('Delay link'), t('to the leader, by 500 ms'), 'slow-link', leader.id, '500ms'),
        isManager && fault(t('Delay disk'), t('by 25 s for each write'), 'slow-disk', '25s'),
        fault(t('Freeze'), t('answers nothing'), 'freeze'),
      ] : [],
      [
        member && leader
          && { label, run: () => this.#runDocker(leader, ['node', 'update', '--availability', availability, member.hostname]) },
        up && { label: t('Terminal'), run: () => this.desk.show(id) },
      ],
    ];
  }

  onRewind() {
    const rewind = async (body, ...words) => {
      if (await this.#post('clock/rewind', body, ['clock', 'rewind', ...words])) this.#hasRewound = !body.undo;
      this.#explanation = null;
      this.board.redraw();
    };
    const rewindToCursor = () => {
      const to = `${(this.board.at / 1000).toFixed(6)}s`;
      rewind({ to }, '--to', to);
    };
    if (this.board.isPast) return controlButton(t('Continue from here'), rewindToCursor);
    return this.#hasRewound && controlButton(t('Undo rewind'), () => rewind({ undo: true }, '--undo'));
  }

  onExplain(id) {
    const ask = async () => {
      const { film, at } = this.board;
      const answer = await requestJSON(`${labPath}explain`, { name: id });
      this.#explanation = { ...answer, id, film, at };
      this.board.redraw();
    };
    const close = () => {
      this.#explanation = null;
      this.board.redraw();
    };
    const isShown = this.#explanation?.id === id && this.#explanation.film === this.board.film;
    const answer = isShown ? this.#explanation : {};
    const question = id ? t('What would help?') : t('What is wrong?');
    return el('div', { id: 'explanation', role: 'status' },
      el('div', { class: 'bar' },
        controlButton(answer.state ? t('Ask again') : question, ask, { class: 'small' }),
        isShown && el('span', { class: 'muted' }, t('As of {time}', { time: clockText(answer.at) })),
        isShown && iconButton('close', t('Close the diagnosis'), close)),
      answer.message && el('p', { class: 'bad' }, answer.message),
      answer.state && explanationView(answer, shellWord));
  }

  onStage(picture) {
    const { board } = this;
    const pick = side => {
      board.picked = side;
      byId('witness').value = '';
      board.redraw();
    };
    if (!board.picked) {
      return [
        picture.faults.length > 0 && controlButton(t('Heal all'), () => this.chaos('heal', 'all'), { 'data-key': 'heal' }),
        controlButton(t('Partition…'), () => pick(new Set()), { class: 'quiet' }),
      ];
    }
    const nodes = [...board.picked].filter(id => picture.scene.nodes.has(id)).join(', ');
    return [
      el('span', { role: 'status' },
        nodes ? t('One side: {nodes}', { nodes }) : t('Draw a line between the nodes, or select the nodes of one side.')),
      controlButton(t('Split the network'), () => this.#partition(board.picked), { class: 'primary' }),
      controlButton(t('Cancel'), () => pick(null), { class: 'quiet' }),
    ];
  }

  onService(service, picture) {
    if (this.#load?.service === service.id) {
      return controlButton(t('Stop requests'), () => this.stopRequests(),
        { class: 'small', 'aria-label': t('Stop requests to {name}', service) });
    }
    const port = service.ports.find(({ protocol, published }) => protocol === 'tcp' && published > 0);
    return port && controlButton(t('Send requests'), () => this.sendRequests(service, port, picture),
      { class: 'small', 'aria-label': t('Send requests to {name}', service) });
  }

  onLogs(taskOrService, { leader }) {
    const words = ['service', 'logs', '--tail', '20', taskOrService.service ? taskOrService.id : taskOrService.name];
    return leader && controlButton(t('Logs'), () => this.#runDocker(leader, words), { class: 'small' });
  }

  withoutServices(picture) {
    return picture.leader && controlButton(t('Start a web service'), () => this.startWebService(picture), { class: 'small' });
  }

  // Stops the requests to a service that is removed, because their button is gone too.
  follow(frame) {
    if (this.#load && frame.rows.services?.[this.#load.service] === null) this.#load.abort();
  }

  #drawClock() {
    const { paused, speed } = this;
    if (speed === null) return;
    const speeds = [...new Set([...clockSpeedChoices, speed])].sort((a, b) => a - b);
    const setSpeed = async ({ target }) => {
      if (!await this.clock('speed', { speed: Number(target.value) })) target.value = speed;
    };
    patch(byId('pace'),
      paused ? iconButton('play', t('Resume'), () => this.clock('resume'), { class: 'primary icon-only' })
        : iconButton('pause', t('Pause'), () => this.clock('pause')),
      iconButton('step', t('Step'), () => this.step(), { title: t('Step: pause and advance to the next event') }),
      controlButton('+1m', () => this.clock('advance', { for: '1m' }), { class: 'quiet', 'aria-label': t('+1m ahead') }),
      el('select', { class: 'quiet', 'aria-label': t('Speed'), onchange: setSpeed },
        speeds.map(value => el('option', { value }, `${value}×`))));
    byId('pace').querySelector('select').value = speed;
  }

  #runDocker(node, words) {
    const command = ['docker', ...words].map(shellWord).join(' ');
    this.#showStatus(`${node.id}# `, el('code', {}, command));
    this.desk.run(node.id, command);
  }

  #partition(side) {
    const { board } = this;
    const all = [...board.film.sceneAt(board.at).nodes.keys()];
    const sides = [all.filter(id => side.has(id)), all.filter(id => !side.has(id))].sort((a, b) => a.length - b.length);
    if (sides[0].length === 0) {
      this.#showStatus(t('A partition needs nodes on both sides. Try again.'));
      return;
    }
    board.picked = null;
    this.chaos('partition', sides.map(ids => ids.join(' ')).join(' | '));
  }

  #commandView([verb, ...words]) {
    const lab = this.labName === 'lab' ? [] : ['--name', this.labName];
    return ['$ ', el('code', {}, ['swarmlab', verb, ...lab, ...words].map(shellWord).join(' '))];
  }

  async #post(path, body, words, signal) {
    const command = () => this.#commandView(words);
    this.#showStatus(command());
    this.board.seek(null);
    const answer = await fetch(labPath + path, { method: 'POST', body: JSON.stringify(body), signal })
      .then(response => response.json())
      .catch(() => ({ message: !signal?.aborted && t('the lab does not answer') }));
    const error = answer.message || answer.errors || answer.moot && t('no effect: the lab is already in that state');
    if (error) this.#showStatus(command(), ' ', el('span', { class: 'bad' }, error));
    return !error;
  }

  #showStatus(...content) {
    this.statusShownAt = performance.now();
    patch(byId('command'), content);
  }
}

// What the dashboard and the report share: the instant shown, the thing chosen, and drawing all views of them.
import { byId, el, patch } from './dom.js';
import { beliefView, flyTasks, tag, truthView } from './machines.js';
import { Picture } from './picture.js';
import { networksView, servicesView } from './services.js';
import { drawTimeline, wireTimeline } from './timeline.js';
import { whyView } from './why.js';
import { drawWires } from './wires.js';

export class Board {
  film = null;
  // In what the film falls short.
  remarks = [];
  // The name or ID of what the story is told of.
  chosen = null;
  // The machines of one side, while somebody picks a partition.
  picked = null;
  // The buttons that act on the lab; none in a report.
  liveControls = null;

  #cursor = null;
  #picture = null;
  #opener = null;
  #sentenceCount = 0;
  #isDue = false;
  #restsUntil = 0;

  constructor() {
    wireTimeline(this);
    byId('witness').onchange = () => this.redraw();
    addEventListener('resize', () => this.refresh());
    document.querySelector('main').onkeydown = event => { if (event.key === 'Escape') this.choose(null); };
    this.#wireSwitch('dark', matchMedia('(prefers-color-scheme: dark)').matches);
    this.#wireSwitch('large', false);
  }

  get isPast() { return this.#cursor !== null; }
  get at() { return Math.max(this.film.start, this.#cursor ?? this.film.end); }
  // The past cannot be acted on.
  get controls() { return this.isPast ? null : this.liveControls; }

  name({ name, seed }) {
    document.title = `${name} · swarmlab`;
    patch(byId('lab'), `${name}, seed ${seed}`);
  }

  // Shows an instant; null follows the end.
  seek(at) {
    this.#cursor = at;
    this.redraw();
  }

  choose(id) {
    if (this.picked) {
      if (id === null) this.picked = null;
      else if (!this.picked.delete(id)) this.picked.add(id);
      return this.redraw();
    }
    if (!byId('why').contains(document.activeElement)) this.#opener = document.activeElement;
    [this.chosen, this.#picture] = [id, null];
    this.#draw();
    byId('why').scrollTop = 0;
    (id ? byId('why') : this.#opener)?.focus();
  }

  // Draws all anew.
  redraw() {
    this.#picture = null;
    this.refresh();
  }

  // Draws what the film has changed, and leaves the browser most of its time however large the lab is.
  refresh() {
    if (this.#isDue || !this.film) return;
    this.#isDue = true;
    setTimeout(() => requestAnimationFrame(() => {
      const began = performance.now();
      this.#isDue = false;
      this.#draw();
      this.#restsUntil = performance.now() + Math.max(this.isPast ? 0 : 150, 4 * (performance.now() - began));
    }), this.#restsUntil - performance.now());
  }

  #draw() {
    const { film, at } = this;
    const scene = film.sceneAt(at);
    const isNew = this.#picture?.scene !== scene;
    if (isNew) this.#drawMachines(this.#picture = new Picture(scene));
    const picture = this.#picture;
    const first = Math.ceil(at / 1000) * 1000 - 60_000;
    const seconds = Array.from({ length: 60 }, (_, number) => first + number * 1000)
      .map(from => film.requests(from, Math.min(at, from + 1000)));
    patch(byId('services'), servicesView(this, picture, seconds));
    patch(byId('networks'), networksView(picture, film.requests(at - 10_000, at)));
    if (isNew || this.#sentenceCount !== film.happenings.length) patch(byId('why'), whyView(this, picture));
    this.#sentenceCount = film.happenings.length;
    drawTimeline(this);
    drawWires(picture, film.requests(at - 2000, at), at);
  }

  #drawMachines(picture) {
    const [tone, words] = picture.standing;
    patch(byId('standing'),
      this.isPast && this.liveControls && [tag('warn', 'viewing the past'), ' '], el('span', { class: tone }, words));
    patch(byId('rewind'), this.liveControls?.onRewind());
    patch(byId('faults'), this.controls?.onStage(picture));
    const witness = byId('witness').value;
    const managers = picture.machines.filter(machine => machine.isManager || machine.id === witness);
    patch(byId('witness'),
      el('option', { value: '' }, 'actual state'), managers.map(({ id }) => el('option', { 'data-key': id }, id)));
    patch(byId('belief'),
      picture.scene.nodes.has(witness) && beliefView(this, new Picture(picture.scene, witness), picture));
    byId('stage').classList.toggle('cutting', Boolean(this.picked));
    flyTasks(byId('truth'), () => patch(byId('truth'), truthView(this, picture)));
  }

  #wireSwitch(name, isOnAtFirst) {
    const set = isOn => {
      byId(name).setAttribute('aria-pressed', document.documentElement.classList.toggle(name, isOn));
      this.refresh();
    };
    byId(name).onclick = () => set(!document.documentElement.classList.contains(name));
    set(isOnAtFirst);
  }
}

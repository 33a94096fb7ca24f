// A lab's history as the page holds it: frames (docs/internals/feed.md), and what can be read from them for any instant.

const rowKinds = ['nodes', 'members', 'services', 'tasks', 'networks', 'faults', 'links', 'obstacles', 'beliefs'];
const mostFrames = 50_000;
const mostHappenings = 50_000;

// Whether a happening stands on the time line.
export const isMark = happening => !['news', 'detail'].includes(happening.kind);

// How many of these things, which are in the order of time, have come by an instant.
export function countUpTo(things, at) {
  let [low, high] = [0, things.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (things[middle].at <= at) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class Film {
  // The first frame is a whole scene.
  constructor(frames) {
    this.end = 0;
    this.#load(frames);
  }

  get start() { return this.frames[0].at; }

  add(frame) {
    this.#index(frame);
    if (this.frames.length > mostFrames || this.happenings.length > mostHappenings) this.#dropOlderHalf();
  }

  // Lays the past before what has been seen live. The two overlap, and what was seen live counts.
  prepend(past) {
    const [scene, ...seen] = this.frames;
    const early = past.slice(0, countUpTo(past, scene.at));
    const isSeen = old => this.happenings.some(own => own.at === old.at && own.text === old.text);
    const unseen = frame => frame.happenings.filter(old => old.at < scene.at || old.at === scene.at && !isSeen(old));
    this.#load([
      ...early.map(frame => ({ ...frame, happenings: unseen(frame) })),
      { ...scene, happenings: past.slice(early.length).flatMap(unseen) }, ...seen,
    ]);
  }

  // All rows at an instant, as a map for each kind. They hold until the next call.
  sceneAt(at) {
    const count = Math.max(1, countUpTo(this.frames, at));
    if (count < this.played) this.played = 0;
    for (const frame of this.frames.slice(this.played, count)) {
      if (frame.isWhole) this.scene = Object.fromEntries(rowKinds.map(kind => [kind, new Map()]));
      for (const [kind, rows] of Object.entries(frame.rows)) {
        for (const [id, row] of Object.entries(rows)) {
          if (row) this.scene[kind].set(id, { ...row, id });
          else this.scene[kind].delete(id);
        }
        // A new object tells the views that there is something to draw.
        this.scene = { ...this.scene };
      }
    }
    this.played = count;
    return this.scene;
  }

  // The requests that ended after one instant and up to another. Of a frame that reaches beyond, a share counts.
  requests(from, to) {
    return this.frames.slice(countUpTo(this.frames, from), countUpTo(this.frames, to) + 1).flatMap(frame => {
      if (frame.since > to) return [];
      const length = frame.at - frame.since;
      const share = length ? (Math.min(to, frame.at) - Math.max(from, frame.since)) / length : 1;
      return frame.requests.map(route => ({ ...route, count: route.count * share }));
    });
  }

  // What has happened to a node, a service or a task, with the causes of it, oldest first.
  story(subject, at, limit) {
    const all = this.stories.get(subject) ?? [];
    const told = new Set(all.slice(0, countUpTo(all, at)).slice(-limit));
    for (const happening of told) for (const cause of happening.causes) told.add(cause);
    return [...told].sort((a, b) => a.number - b.number);
  }

  #load([scene, ...frames]) {
    Object.assign(this, { frames: [], happenings: [], marks: [], stories: new Map(), latest: new Map(), played: 0 });
    for (const frame of [{ ...scene, isWhole: true }, ...frames]) this.#index(frame);
  }

  #index(frame) {
    this.frames.push(frame);
    this.end = Math.max(this.end, frame.at);
    for (const told of frame.happenings) {
      const causes = told.because.map(key => this.latest.get(key)).filter(Boolean);
      const happening = { ...told, causes, number: this.happenings.length, shownAt: frame.at };
      this.happenings.push(happening);
      if (isMark(told)) this.marks.push(happening);
      for (const key of told.keys) this.latest.set(key, happening);
      for (const subject of told.about) {
        if (!this.stories.has(subject)) this.stories.set(subject, []);
        this.stories.get(subject).push(happening);
      }
    }
  }

  #dropOlderHalf() {
    const { at } = this.frames[this.frames.length >> 1];
    const scene = this.sceneAt(at);
    const rows = Object.fromEntries(rowKinds.map(kind => [kind, Object.fromEntries(scene[kind])]));
    this.#load([{ since: at, at, rows, happenings: [], requests: [] }, ...this.frames.slice(this.played)]);
  }
}

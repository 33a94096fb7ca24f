// The recorded timers and messages (docs/internals/feed.md), indexed by time. All times are virtual milliseconds.
import { countUpTo } from './film.js';

const protocolRecordLimit = 200_000;
const electionMessageKinds = ['voteRequest', 'vote', 'voteRefusal'];

export const isElectionMessage = message => electionMessageKinds.includes(message.kind);

export class ProtocolLog {
  // The vote requests and their replies.
  electionMessages = [];
  // The election timers at which a manager took a new role or term, each with the `previous` state of that timer.
  roleChanges = [];

  #segments = [];
  #recordCount = 0;
  #lastElectionTimers = new Map();

  constructor(segments = []) {
    this.#load(segments);
  }

  add(segment) {
    this.#index(segment);
    if (this.#recordCount > protocolRecordLimit) this.#load(this.#segments.slice(this.#segments.length >> 1));
  }

  // Adds the history from before the live feed began. Where the two overlap, the feed counts.
  prepend(history) {
    const start = this.#segments[0]?.since ?? Infinity;
    const earlier = history.filter(segment => segment.since < start).map(segment => ({
      since: segment.since,
      at: Math.min(segment.at, start),
      timers: segment.timers.filter(timer => timer.at <= start),
      messages: segment.messages.filter(message => message.at <= start),
    }));
    this.#load([...earlier, ...this.#segments]);
  }

  // Returns the `election` timers by manager and the `heartbeat` timers by node, or null if that time was not kept.
  timersAt(at) {
    const index = countUpTo(this.#segments, at);
    const segment = [this.#segments[index], this.#segments[index - 1]].find(own => own?.since <= at && at <= own.at);
    if (!segment) return null;
    const timers = segment.timers.filter(timer => timer.at <= at);
    const election = new Map(timers.filter(timer => timer.kind === 'election').map(timer => [timer.manager, timer]));
    // A leader that is cut off has deadlines too, but only those of the newest term have an effect.
    const [leader] = [...election.values()].filter(timer => timer.role === 'leader').sort((a, b) => b.term - a.term);
    const deadlines = timers.filter(timer => timer.kind === 'heartbeat' && timer.manager === leader?.manager);
    return { election, heartbeat: new Map(deadlines.map(timer => [timer.node, timer])) };
  }

  messagesBetween(from, to) {
    return this.#segments.slice(countUpTo(this.#segments, from), countUpTo(this.#segments, to) + 1)
      .flatMap(segment => segment.messages.filter(message => message.at > from && message.at <= to));
  }

  #load(segments) {
    this.electionMessages = [];
    this.roleChanges = [];
    this.#segments = [];
    this.#recordCount = 0;
    this.#lastElectionTimers.clear();
    for (const segment of segments) this.#index(segment);
  }

  #index(segment) {
    const last = this.#segments.at(-1);
    if (last?.at !== segment.since) this.#lastElectionTimers.clear();
    this.#segments.push(segment);
    this.#recordCount += 1 + segment.timers.length + segment.messages.length;
    this.electionMessages.push(...segment.messages.filter(isElectionMessage));
    for (const timer of segment.timers.filter(own => own.kind === 'election')) {
      const previous = this.#lastElectionTimers.get(timer.manager);
      const hasChanged = previous && (previous.role !== timer.role || previous.term !== timer.term);
      if (hasChanged) this.roleChanges.push({ ...timer, previous });
      this.#lastElectionTimers.set(timer.manager, timer);
    }
  }
}

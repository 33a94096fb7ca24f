// Decides which events get a caption, and which moments play in slow motion.
import { eventText } from './event-text.js';
import { countUpTo, isMark } from './film.js';
import { t } from './language.js';

// How long a message takes on a healthy link, and how long a manager takes to write its vote to disk before it.
export const usualFlightMs = 0.06;
const voteWriteMs = 0.025;
// How long one message takes on the screen in slow motion.
const slowFlightWallMs = 1800;
// A caption is left out if it would replace a more important one sooner than this.
const captionReadingMs = 2500;
const cueRanks = { news: 0, consequence: 1, essential: 2 };

export class PresenterScript {
  // The captions in the order of time: { at, stopAt, kind, rank, text() }. Stepping pauses at `stopAt`.
  cues = [];
  // { at, until, rate }, in the order of `at`.
  #slowIntervals = [];

  constructor(film, protocol) {
    const isDrawnElection = event => event.keys.some(key => key.startsWith('candidacy/')) && protocol.timersAt(event.at);
    const events = film.happenings.filter(event => event.kind !== 'detail' && !isDrawnElection(event));
    const cues = [...events.map(event => cueForEvent(event, film)), ...this.#addElections(protocol)].sort((a, b) => a.at - b.at);
    this.#slowIntervals.sort((a, b) => a.at - b.at);
    for (const cue of cues) {
      const last = this.cues.at(-1);
      const isTooSoon = last && cue.at - last.at < captionReadingMs;
      if (isTooSoon && cue.rank <= last.rank && cue.rank < cueRanks.essential) continue;
      if (last?.at === cue.at) this.cues.pop();
      else if (last?.stopAt >= cue.at) last.stopAt = last.at;
      this.cues.push(cue);
    }
  }

  cueAt(at) {
    return this.cues[countUpTo(this.cues, at) - 1];
  }

  // Returns the playback rate that slow motion asks for at an instant, or null outside of elections.
  slowRateAt(at) {
    const rates = this.#slowIntervals.filter(interval => interval.at <= at && at < interval.until).map(own => own.rate);
    return rates.length > 0 ? Math.min(...rates) : null;
  }

  nextSlowMotionAfter(at) {
    return this.#slowIntervals[countUpTo(this.#slowIntervals, at)]?.at ?? Infinity;
  }

  // Adds the slow intervals of all elections, and returns their captions.
  #addElections({ roleChanges, electionMessages }) {
    const cues = [];
    const addCue = (at, stopAt, text) => cues.push({ at, stopAt, text, kind: 'election', rank: cueRanks.essential });
    const delivered = electionMessages.filter(message => message.arrives !== null);
    for (const { at, arrives } of delivered) this.#addSlowInterval(at, arrives - at);

    for (const { at, manager, role, term, previous } of roleChanges) {
      if (role === 'leader' && previous.role === 'candidate') this.#addSlowInterval(at + voteWriteMs, usualFlightMs);
      if (role !== 'candidate') continue;
      // A manager that is cut off campaigns again and again. Only its first attempt is worth the time.
      const request = delivered[countUpTo(delivered, at)];
      if (previous.role === 'candidate' && !(request?.from === manager && request.at - at < 1)) continue;
      this.#addSlowInterval(at + voteWriteMs, usualFlightMs);
      addCue(at, at + voteWriteMs + usualFlightMs / 3, () => previous.deadline <= at
        ? t('The timer of {manager} runs out. It asks for votes in term {term}.', { manager, term })
        : t('{manager} asks for votes in term {term}.', { manager, term }));
    }

    for (const replies of groupSimultaneousReplies(delivered)) {
      const [{ at, arrives, to }] = replies;
      const votes = replies.filter(reply => reply.kind === 'vote');
      const voters = (votes.length > 0 ? votes : replies).map(reply => reply.from).sort().join(', ');
      addCue(at, (at + arrives) / 2, () => votes.length > 0
        ? t('{to} gets the vote of {voters}.', { to, voters }) : t('{to} is refused by {voters}.', { to, voters }));
    }
    return cues;
  }

  #addSlowInterval(sentAt, flightMs) {
    const rate = Math.max(flightMs, usualFlightMs) / slowFlightWallMs;
    this.#slowIntervals.push({ at: sentAt - voteWriteMs, until: sentAt + flightMs + voteWriteMs / 5, rate });
  }
}

function cueForEvent(event, { frames }) {
  const { at, kind, keys, shownAt } = event;
  const endsFault = kind === 'repair' && 'faults' in frames[countUpTo(frames, shownAt) - 1].rows;
  const isEssential = kind === 'election' || endsFault || keys.some(key => key.startsWith('fault/'));
  const usualRank = isMark(event) ? cueRanks.consequence : cueRanks.news;
  return {
    at, kind, rank: isEssential ? cueRanks.essential : usualRank, stopAt: shownAt, text: () => eventText(event),
  };
}

// Groups the replies that are on their way to one candidate at the same time.
function groupSimultaneousReplies(messages) {
  const groups = [];
  for (const reply of messages.filter(message => message.kind !== 'voteRequest')) {
    const first = groups.at(-1)?.[0];
    if (first?.to === reply.to && reply.at < first.arrives) groups.at(-1).push(reply);
    else groups.push([reply]);
  }
  return groups;
}

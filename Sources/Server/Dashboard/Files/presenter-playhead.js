// The instant that the presenter's view shows. Slow motion delays only the playhead, which then catches up with the lab.
import { delay } from './request.js';

// The playhead stays this far behind a running lab, so that a message can be drawn before it arrives.
const playheadBufferWallMs = 700;
// A playhead that is further behind than this, as after `clock advance`, jumps to the present.
const longestLagWallMs = 30_000;
const catchUpFactor = 2;
const electionLeadInMs = 3000;
// One step of the lab may end at an event that gets no caption.
const mostLabStepsPerCue = 12;
const feedLatencyWallMs = 250;

export class Playhead {
  at = 0;
  // Whether the playhead keeps up with a running lab, as opposed to replaying its past.
  isFollowing = false;

  #source;
  #controls;
  #film = null;
  #isHeld = false;
  #isStepping = false;

  // `controls` is null in a report.
  constructor(source, controls) {
    this.#source = source;
    this.#controls = controls;
  }

  get isPaused() {
    return this.#isHeld || (this.#source.clock.paused && this.at >= this.#source.film.end);
  }

  get isCatchingUp() {
    const { film, clock } = this.#source;
    return this.isFollowing && (film.end - this.at) / clock.speed > 2 * playheadBufferWallMs;
  }

  advance(wallMs) {
    const { film, clock, script } = this.#source;
    if (film !== this.#film) {
      this.#film = film;
      if (this.#controls) this.goToEnd();
    }
    this.at = Math.max(this.at, film.start);
    if (this.#isHeld) return;
    const lagWallMs = (film.end - this.at) / clock.speed;
    if (this.isFollowing && lagWallMs > longestLagWallMs) this.at = film.end;
    const leastFactor = clock.paused ? 1 : 0;
    const factor = Math.max(leastFactor, Math.min(this.isFollowing ? catchUpFactor : 1, lagWallMs / playheadBufferWallMs));
    const rate = Math.min(script.slowRateAt(this.at) ?? Infinity, clock.speed * factor);
    this.at = Math.min(this.at + wallMs * rate, script.nextSlowMotionAfter(this.at), film.end);
  }

  seek(at) {
    const { start, end } = this.#source.film;
    this.at = Math.max(start, Math.min(at, end));
    this.isFollowing = Boolean(this.#controls) && this.at === end;
  }

  goToEnd() {
    this.seek(Infinity);
    this.#isHeld = false;
  }

  async pause() {
    this.#isHeld = true;
    await this.#controls?.clock('pause');
  }

  togglePause() {
    const { film } = this.#source;
    if (!this.isPaused) return this.pause();
    this.#isHeld = false;
    if (!this.#controls && this.at >= film.end) this.seek(film.start);
    return this.#controls?.clock('resume');
  }

  setSpeed(speed) {
    if (this.#controls) this.#controls.clock('speed', { speed });
    else this.#source.clock.speed = speed;
  }

  stepBack() {
    this.pause();
    this.seek(this.#source.script.cues.findLast(cue => cue.stopAt < this.at)?.stopAt ?? 0);
  }

  // Pauses at the next caption. If the lab has not got that far, it is advanced.
  async stepForward() {
    if (this.#isStepping) return;
    const nextCue = () => this.#source.script.cues.find(cue => cue.stopAt > this.at);
    this.pause();
    this.#isStepping = true;
    for (let count = 0; this.#controls && !nextCue() && count < mostLabStepsPerCue; count++) {
      const hasStepped = await this.#controls.step();
      // The step may have ended at the start of an election, whose messages follow within a millisecond.
      if (hasStepped) await this.#controls.clock('advance', { for: '1ms' });
      await delay(feedLatencyWallMs);
      if (!hasStepped) break;
    }
    this.#isStepping = false;
    this.at = Math.min(nextCue()?.stopAt ?? Infinity, this.#source.film.end);
  }

  // Plays the last election before the playhead, or else the first one, from shortly before it began.
  replayElection() {
    const wins = this.#source.protocol.roleChanges.filter(change => change.role === 'leader' && change.previous.votes > 0);
    const win = wins.findLast(change => change.at <= this.at) ?? wins[0];
    if (!win) return;
    this.seek(win.at - electionLeadInMs);
    this.#isHeld = false;
  }
}

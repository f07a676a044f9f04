import { mayLoseWrites } from '../../../replication/single-leader/loss-promise.ts';
import { countNeededFollowers } from './covered.ts';
import type { DiskConfig } from './disk-configs.ts';
import type { JudgedTurn } from './judged-turn.ts';

/** A lease holds if the slowest clock runs at least at this share of the rate of the fastest. */
const minClockRatio = 0.8;

/** Tracks which promises still apply to a run. A promise ends for good when one of its assumptions is broken. */
export class Assumptions {
  /** The lowest number of copies that any acknowledgement rule of the run has asked for. */
  fewestCopies = Number.POSITIVE_INFINITY;
  #hasBegun = false;
  #wasForced = false;
  #hadQuorum = false;
  #hadOtherFailover = false;
  #hadLossySettings = false;
  #hasSameDisks = true;
  #slowestClock = 1;
  #fastestClock = 1;

  /** True if a majority has elected each leader after the first. */
  get hasOnlyElections(): boolean {
    return !this.#wasForced && !this.#hadOtherFailover;
  }

  get keepsWrites(): boolean {
    if (this.#wasForced || this.#hadLossySettings) return false;
    return this.#hadQuorum ? this.hasOnlyElections : this.#hasSameDisks;
  }

  get hasGoodClocks(): boolean {
    return this.#slowestClock >= minClockRatio * this.#fastestClock;
  }

  noteTurn({ written }: JudgedTurn): void {
    for (const { entry, origin, before, after } of written) {
      if (entry.body.kind === 'epochStart') this.#wasForced ||= this.#hasBegun && origin === 'imposed';
      else this.#noteConfig(before, after);
      this.#hasBegun = true;
    }
  }

  noteLostDisk(): void {
    this.#hasSameDisks = false;
  }

  noteClock(rate: number): void {
    this.#slowestClock = Math.min(this.#slowestClock, rate);
    this.#fastestClock = Math.max(this.#fastestClock, rate);
  }

  #noteConfig(before: DiskConfig, config: DiskConfig): void {
    if (config.settings.failover === 'quorum') this.#hadQuorum = true;
    else this.#hadOtherFailover = true;
    // This is the promise that users read, so the rules test it instead of computing it again.
    this.#hadLossySettings ||= mayLoseWrites(config.settings, config.full.length);
    this.#hasSameDisks &&= before.members.join() === config.members.join();
    this.fewestCopies = Math.min(this.fewestCopies, 1 + countNeededFollowers(config));
  }
}

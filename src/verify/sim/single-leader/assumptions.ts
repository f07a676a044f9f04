/**
 * Tracks which guarantees still apply to a single-leader run, so that no rule demands more than the settings promise.
 *
 * Example: a run with `sync=majority` and `failover=quorum` must lose no acknowledged write. If the operator then
 * forces a promotion, that assumption is broken for the rest of the run, and a lost write is no longer a failure.
 */
import { mayLoseWrites } from '../../../replication/single-leader/loss-promise.ts';
import { countNeededFollowers } from './covered.ts';
import type { DiskConfig } from './disk-configs.ts';
import type { JudgedTurn } from './judged-turn.ts';

/** A lease holds if the slowest clock runs at least at this share of the rate of the fastest. */
const minClockRatio = 0.8;

export class Assumptions {
  /** The lowest number of copies that any acknowledgement rule of the run has asked for. */
  fewestCopies = Number.POSITIVE_INFINITY;
  /** False before the first epoch, whose promotion never counts as forced. */
  #hasBegun = false;
  #wasForced = false;
  #hadQuorumFailover = false;
  #hadOtherFailover = false;
  #hadLossySettings = false;
  /** False once a disk was lost or the members have changed. */
  #hasSameDisks = true;
  #slowestClock = 1;
  #fastestClock = 1;

  /** True if a majority has elected each leader after the first. */
  get hasOnlyElections(): boolean {
    return !this.#wasForced && !this.#hadOtherFailover;
  }

  /**
   * True while no acknowledged write may be lost. That needs safe settings all along and no forced promotion. Besides,
   * failover must always have been by quorum; or never, and then no disk and no member may have changed.
   */
  get keepsWrites(): boolean {
    if (this.#wasForced || this.#hadLossySettings) return false;
    return this.#hadQuorumFailover ? this.hasOnlyElections : this.#hasSameDisks;
  }

  /** True while the clock rates have stayed close enough for leases. */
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
    if (config.settings.failover === 'quorum') this.#hadQuorumFailover = true;
    else this.#hadOtherFailover = true;
    // `mayLoseWrites` is what replab tells its users. The rules test that prediction, so they do not compute their own.
    this.#hadLossySettings ||= mayLoseWrites(config.settings, config.full.length);
    this.#hasSameDisks &&= before.members.join() === config.members.join();
    this.fewestCopies = Math.min(this.fewestCopies, 1 + countNeededFollowers(config));
  }
}

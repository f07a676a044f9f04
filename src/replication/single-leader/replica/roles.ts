/**
 * Holds the role of a replica, leader or follower, and makes every change of it. Two epochs (terms) on the disk go with the
 * role. The *promised* one is the epoch that the replica leads or follows. The *voted* one is never lower, and the replica
 * accepts nothing from a leader below it.
 *
 * Example: n3 follows 1@n1, and votes for 2@n2. It then rejects n1. At the first heartbeat of n2, it promises 2@n2.
 */
import {
  compareEpochs,
  formatEpoch,
  formatPosition,
  sameEpoch,
  type Epoch,
  type Position,
} from '../../log/position.ts';
import type { Core } from './core.ts';
import { Follower } from './follower.ts';
import { describeHalt } from './halt-reasons.ts';
import { Leader } from './leader.ts';
import type { Membership } from '../membership.ts';
import type { ReconfigurationTimer } from './reconfiguration-timer.ts';
import type { SingleLeaderSettings } from '../settings.ts';

export interface EpochBeginning {
  /** The new leader also appends a config entry with these. */
  readonly config?: { readonly settings: SingleLeaderSettings; readonly membership: Membership } | undefined;
  readonly reconfiguration?: ReconfigurationTimer;
}

export class Roles {
  current: Leader | Follower;
  readonly #core: Core;

  constructor(core: Core) {
    this.#core = core;
    this.current = new Follower(core, { deposed: false, halt: null });
  }

  get leader(): Leader | null {
    return this.current instanceof Leader ? this.current : null;
  }

  get follower(): Follower | null {
    return this.current instanceof Follower ? this.current : null;
  }

  /** Why this replica applies no more entries, or null. */
  get stopped(): string | null {
    const halt = this.follower?.halt ?? null;
    return halt === null ? null : describeHalt(halt);
  }

  /**
   * A restarted leader goes on leading if the newest epoch in its log is its own, and it has voted for no higher one. No
   * other node can lead that epoch.
   */
  start(): void {
    const { disk, voted, store } = this.#core;
    const newest = store.log.last().epoch;
    // The process before this one may have answered a heartbeat just now, and a lease may depend on that.
    this.#core.noteLeaderHeard();
    if (voted.disk === disk && sameEpoch(newest, voted)) this.#lead(voted, null);
    else this.current.start();
  }

  /** Applies the rest of the log, as a leader must. False if an entry does not fit. */
  prepareToLead(): boolean {
    this.follower?.applyAll();
    return this.stopped === null;
  }

  /** Every new leader first appends `epochStart`, so that its epoch is in a log before any follower takes it up. */
  beginEpoch(epoch: Epoch, { config, reconfiguration }: EpochBeginning): Position {
    const { log, local } = this.#core.store;
    this.current.leave();
    local.promise(epoch);
    const after = formatPosition(log.last());
    const { at } = this.#core.append({ epoch, wall: this.#core.wall, body: { kind: 'epochStart' } });
    if (config !== undefined) this.#core.appendConfig(config.settings, config.membership);
    this.#core.trace('promoted', { epoch: formatEpoch(epoch), at: formatPosition(at), after });
    this.#lead(epoch, reconfiguration ?? null);
    return at;
  }

  follow(epoch: Epoch, why: string): void {
    this.resign(why);
    this.#core.store.local.promise(epoch);
  }

  /** From now on this replica leads and follows no epoch below `ballot`. It still serves reads. */
  vote(ballot: Epoch, why: string): void {
    if (compareEpochs(ballot, this.#core.voted) <= 0) return;
    this.resign(why);
    this.#core.store.local.vote(ballot);
  }

  /** Becomes a follower that knows no leader. */
  resign(why: string): void {
    const { leader, follower } = this;
    this.current.leave();
    if (leader !== null) {
      this.#core.leaderHeardAtMs = this.#core.now;
      this.#core.trace('stepped-down', { epoch: formatEpoch(leader.epoch), why });
    }
    this.current = new Follower(this.#core, {
      deposed: leader !== null,
      halt: follower?.halt ?? null,
    });
    this.current.start();
  }

  #lead(epoch: Epoch, reconfiguration: ReconfigurationTimer | null): void {
    this.current = new Leader(this.#core, epoch, reconfiguration);
    this.#core.acknowledged.startLeading(this.#core.store.log.last());
    this.current.start();
  }
}

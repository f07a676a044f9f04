/**
 * Tracks whether the settings of a shard *promise* (guarantee) that no failover loses an acknowledged write. While they
 * do, a write that a later leader lacks was never acknowledged, however many disks had it.
 *
 * Example: with quorum failover and `sync majority`, n1 dies with 12 entries, and n2 is elected with 10. So 11 and 12
 * were never acknowledged. The *ledger*, the observer's record of each epoch, gets `atMost: 10` for the epoch of n1.
 *
 * The promise begins when all members have such settings. A forced promotion, weaker settings, other members or an older
 * disk end it until all members agree again. Without quorum failover, an empty disk does too.
 */
import { diskLossBy } from '../../events/disk-loss.ts';
import type { SeenEvent } from '../../events/event.ts';
import {
  compareEpochs,
  comparePositions,
  parseEpoch,
  parsePosition,
  sameEpoch,
  zeroPosition,
  type Position,
} from '../../log/position.ts';
import type { ModeOptions } from '../../protocol.ts';
import { mayLoseWrites } from '../loss-promise.ts';
import { readSettings } from '../settings.ts';
import type { SingleLeaderStatus } from '../status.ts';
import type { EntryLedger } from './entry-ledger.ts';

interface Promised {
  /** The promise covers the writes after this position. */
  readonly after: Position;
  readonly failover: string | undefined;
  readonly members: number;
}

export class PromiseWatch {
  #promised: Promised | null = null;
  /** All logs must reach this position before the promise can begin again. */
  #barrier = zeroPosition;
  /** After the loss of a disk, the next round of probes cannot begin a promise: its answers may predate the loss. */
  #skipsRound = false;
  #newestEpoch = zeroPosition.epoch;

  noteEvent(event: SeenEvent): void {
    const { name, fields } = event;
    const loss = diskLossBy(event);
    const at = (name === 'config' || name === 'members' ? parsePosition(fields.at) : null) ?? zeroPosition;
    // Under quorum failover, an empty disk does no harm, because it does not vote.
    const isHarmless = loss === 'empty' && this.#promised?.failover === 'quorum';

    if (name === 'promote' && fields.force === true)
      this.#end({ epoch: parseEpoch(fields.epoch!)!, index: 0 });
    else if (name === 'config' && !this.#allows(fields as ModeOptions)) this.#end(at);
    else if (name === 'members' && ['added', 'removed'].includes(fields.change)) this.#end(at);
    else if (loss !== null && !isHarmless) {
      this.#end(zeroPosition);
      this.#skipsRound = true;
    }
  }

  /** Takes the statuses of one round of probes: ends or begins the promise, and updates `atMost` in the ledger. */
  note(statuses: readonly SingleLeaderStatus[], ledger: EntryLedger): void {
    // Like an event, a status ends the promise if it shows weaker settings or another number of members.
    for (const { received, settings, membership } of statuses) {
      const promised = this.#promised;
      if (promised === null || comparePositions(received, promised.after) <= 0) continue;
      if (!this.#allows(settings) || membership.members.length !== promised.members) this.#end(received);
    }

    if (!this.#skipsRound) this.#promised ??= this.#findPromise(statuses);
    this.#skipsRound = false;

    const [furthest] = statuses.toSorted((a, b) => comparePositions(b.received, a.received));
    if (furthest === undefined || compareEpochs(furthest.received.epoch, this.#newestEpoch) < 0) return;
    this.#newestEpoch = furthest.received.epoch;
    this.#enterLimits(furthest, ledger);
  }

  /** Whether the promise holds on under these settings. */
  #allows(settings: ModeOptions): boolean {
    const promised = this.#promised;
    return (
      promised !== null && settings['failover'] === promised.failover && isSafe(settings, promised.members)
    );
  }

  #end(barrier: Position): void {
    this.#promised = null;
    if (comparePositions(barrier, this.#barrier) > 0) this.#barrier = barrier;
  }

  /** Each node acts by the settings in its own log, so all members must have the same ones. */
  #findPromise(statuses: readonly SingleLeaderStatus[]): Promised | null {
    const leader = statuses.find(({ role }) => role === 'leader');
    if (leader === undefined) return null;
    const { members, joining } = leader.membership;
    const agree = statuses.every(
      ({ received, settingsAt }) =>
        sameEpoch(received.epoch, leader.epoch) &&
        settingsAt === leader.settingsAt &&
        comparePositions(received, this.#barrier) >= 0,
    );
    const allAnswer = statuses.length === members.length && joining.length === 0;
    if (!agree || !allAnswer || !isSafe(leader.settings, members.length)) return null;
    return { after: leader.received, failover: leader.settings['failover'], members: members.length };
  }

  /** Sets `atMost` of each past epoch under the promise: the last index of that epoch which the furthest log has. */
  #enterLimits({ epochs, received }: SingleLeaderStatus, ledger: EntryLedger): void {
    const after = this.#promised?.after;
    for (const facts of Object.values(ledger)) {
      if (compareEpochs(facts.epoch, received.epoch) >= 0) continue;
      const i = epochs.findIndex(({ epoch }) => sameEpoch(epoch, facts.epoch));
      const lastSurviving = i < 0 ? 0 : epochs[i + 1]!.firstIndex - 1;

      if (after !== undefined && compareEpochs(facts.epoch, after.epoch) >= 0) {
        const lastBeforePromise = sameEpoch(facts.epoch, after.epoch) ? after.index : 0;
        facts.atMost = Math.max(lastSurviving, lastBeforePromise);
      } else if (facts.atMost !== undefined) {
        // A forced leader can bring writes back, and acknowledge them when their clients repeat them.
        facts.atMost = Math.max(facts.atMost, lastSurviving);
      }
    }
  }
}

function isSafe(settings: ModeOptions, members: number): boolean {
  return !mayLoseWrites(readSettings(settings), members);
}

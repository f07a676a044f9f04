/**
 * Checks what the settings guarantee to clients across failovers: no confirmed entry is lost, and barrier reads are
 * linearizable. An entry is confirmed once a client may rely on it.
 *
 * Example: n1 acknowledges x=1, and n2 later begins an epoch without that entry. With `sync=majority` and
 * `failover=quorum`, that breaks a rule. With `sync=none` it is allowed, and the run only reports the anomaly
 * `lost writes`. `Assumptions` knows which guarantees apply.
 */
import type { Entry } from '../../../replication/log/entry.ts';
import { compareEpochs, formatPosition, sameEpoch, type Epoch } from '../../../replication/log/position.ts';
import { must } from '../must.ts';
import type { Assumptions } from './assumptions.ts';
import { isCovered } from './covered.ts';
import type { Ghost } from './ghost.ts';
import type { JudgedTurn, ServedRequest } from './judged-turn.ts';
import type { Mirror } from './mirror.ts';

/** An entry whose write was acknowledged, or that a read has shown under settings that hide unreplicated entries. */
interface Confirmed {
  readonly entry: Entry;
  /** The epoch of the node that replied. */
  readonly epoch: Epoch;
  readonly atMs: number;
  /** True if the reply acknowledged the write that made the entry. */
  readonly isOwnWrite: boolean;
}

export class PromiseRules {
  /**
   * `lost writes`: the final log lacks an acknowledged write. `split brain`: a leader acknowledged a write although a
   * later epoch had already begun without it.
   */
  readonly anomalies = new Set<'lost writes' | 'split brain'>();
  /** The positions of the writes that the leader of their own epoch acknowledged. */
  readonly acknowledgedInEpoch = new Set<string>();
  /** The true contents of all disks, past and present. A `Mirror` is the copy of one disk. */
  readonly #ghost: Ghost;
  readonly #assumptions: Assumptions;
  readonly #confirmed: Confirmed[] = [];

  constructor(ghost: Ghost, assumptions: Assumptions) {
    this.#ghost = ghost;
    this.#assumptions = assumptions;
  }

  check(turn: JudgedTurn): void {
    for (const { entry } of turn.written) {
      if (entry.body.kind === 'epochStart') this.#checkNewLeader(entry.at.epoch, turn.mirror);
    }

    for (const served of turn.served) {
      const { entry, isWrite, isRead } = served;
      if (isRead) this.#checkFreshness(turn, served);
      if (entry === null) continue;
      const isConfirmed = isWrite || this.#checkRead(turn, served, entry);
      if (isConfirmed) this.#confirm(turn, entry, !isRead);
    }
  }

  /** A new leader must have all entries that were confirmed in lower epochs. */
  #checkNewLeader(newEpoch: Epoch, log: Mirror): void {
    for (const { entry, epoch } of this.#confirmed) {
      if (compareEpochs(newEpoch, epoch) > 0 && !log.holds(entry)) this.#checkLossIsAllowed(entry);
    }
  }

  /** Takes the log that all nodes have at the end. */
  conclude(log: Mirror): void {
    for (const { entry, isOwnWrite } of this.#confirmed) {
      if (log.holds(entry)) continue;
      this.#checkLossIsAllowed(entry);
      if (isOwnWrite) this.anomalies.add('lost writes');
    }
  }

  #confirm({ led, mirror, nowMs }: JudgedTurn, entry: Entry, isOwnWrite: boolean): void {
    const epoch = led.at(-1) ?? mirror.promised;
    this.#confirmed.push({ entry, epoch, atMs: nowMs, isOwnWrite });
    if (isOwnWrite && sameEpoch(epoch, entry.at.epoch))
      this.acknowledgedInEpoch.add(formatPosition(entry.at));

    // A successor may already have begun without the entry.
    if (!this.#ghost.someLeaderLacks(entry, epoch)) return;
    this.#checkLossIsAllowed(entry);
    if (isOwnWrite) this.anomalies.add('split brain');
  }

  #checkLossIsAllowed({ at }: Entry): void {
    must(
      !this.#assumptions.keepsWrites,
      'no acknowledged write is lost where the settings promise that',
      () => ({ at: formatPosition(at) }),
    );
  }

  /** Returns true if the read confirms its entry, because the settings let it show only entries with enough copies. */
  #checkRead(turn: JudgedTurn, { level }: ServedRequest, entry: Entry): boolean {
    const facts = () => ({ node: turn.node.id, at: formatPosition(entry.at) });
    if (turn.ledThroughout && level !== 'local') {
      must(
        isCovered(this.#ghost, turn, entry),
        'a durable read shows only what the acknowledgement rule covers',
        facts,
      );
      return true;
    }

    const isFollower = turn.led.length === 0;
    if (!isFollower || turn.configs.some(({ settings }) => settings.apply !== 'committed')) return false;
    const hasCopies = this.#ghost.known(entry.at)!.heldBy.size >= this.#assumptions.fewestCopies;
    must(hasCopies, 'under apply=committed a follower shows only what has enough copies', facts);
    return true;
  }

  /** All confirmed entries are in one log. So a read is linearizable if it shows those confirmed before it arrived. */
  #checkFreshness({ mirror }: JudgedTurn, { entry: shown, askedAtMs, level }: ServedRequest): void {
    const isPromised =
      level === 'barrier' && this.#assumptions.hasOnlyElections && this.#assumptions.keepsWrites;
    if (!isPromised) return;
    const index = shown?.at.index ?? 0;
    const missed = this.#confirmed.findLast(({ entry, atMs }) => atMs < askedAtMs && entry.at.index > index);
    must(missed === undefined, 'a barrier read shows all that was confirmed before it arrived', () => ({
      node: mirror.node,
      index,
      missed: formatPosition(missed!.entry.at),
    }));
  }
}

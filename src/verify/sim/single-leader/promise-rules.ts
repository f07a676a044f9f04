import type { Entry } from '../../../replication/log/entry.ts';
import { compareEpochs, formatPosition, sameEpoch, type Epoch } from '../../../replication/log/position.ts';
import { must } from '../must.ts';
import type { Assumptions } from './assumptions.ts';
import { isCovered } from './covered.ts';
import type { Ghost } from './ghost.ts';
import type { JudgedTurn, ServedRequest } from './judged-turn.ts';
import type { Mirror } from './mirror.ts';

/** An entry that a client may rely on: its write was acknowledged, or a read that waits for the rule showed it. */
interface Confirmed {
  readonly entry: Entry;
  /** The epoch of the node that answered. */
  readonly epoch: Epoch;
  readonly atMs: number;
  /** True if the answer acknowledged the write that made the entry. */
  readonly isOwnWrite: boolean;
}

/** Checks what the settings promise to clients across failovers, and notes the harm that weaker settings allow. */
export class PromiseRules {
  readonly anomalies = new Set<'lost writes' | 'split brain'>();
  /** The positions of the writes that the leader of their own epoch acknowledged. */
  readonly acknowledgedInEpoch = new Set<string>();
  readonly #ghost: Ghost;
  readonly #assumptions: Assumptions;
  readonly #confirmed: Confirmed[] = [];

  constructor(ghost: Ghost, assumptions: Assumptions) {
    this.#ghost = ghost;
    this.#assumptions = assumptions;
  }

  check(turn: JudgedTurn): void {
    for (const { entry: start } of turn.written) {
      if (start.body.kind !== 'epochStart') continue;
      for (const { entry, epoch } of this.#confirmed)
        if (compareEpochs(start.at.epoch, epoch) > 0 && !turn.mirror.holds(entry)) this.#checkLoss(entry);
    }
    for (const served of turn.served) {
      if (served.isRead) this.#checkFreshness(turn, served);
      const { entry, isWrite, isRead } = served;
      if (entry !== null && (isWrite || this.#checkShown(turn, served, entry)))
        this.#confirm(turn, entry, !isRead);
    }
  }

  /** Takes the log that all nodes have at the end. */
  conclude(log: Mirror): void {
    for (const { entry, isOwnWrite } of this.#confirmed) {
      if (log.holds(entry)) continue;
      this.#checkLoss(entry);
      if (isOwnWrite) this.anomalies.add('lost writes');
    }
  }

  #confirm({ led, mirror, nowMs }: JudgedTurn, entry: Entry, isOwnWrite: boolean): void {
    const epoch = led.at(-1) ?? mirror.promised;
    this.#confirmed.push({ entry, epoch, atMs: nowMs, isOwnWrite });
    if (isOwnWrite && sameEpoch(epoch, entry.at.epoch))
      this.acknowledgedInEpoch.add(formatPosition(entry.at));
    if (!this.#ghost.someLacks(entry, epoch)) return;
    this.#checkLoss(entry);
    if (isOwnWrite) this.anomalies.add('split brain');
  }

  #checkLoss({ at }: Entry): void {
    must(
      !this.#assumptions.keepsWrites,
      'no acknowledged write is lost where the settings promise that',
      () => ({ at: formatPosition(at) }),
    );
  }

  /** Returns true if the settings let this read show only entries that the acknowledgement rule covers. */
  #checkShown(turn: JudgedTurn, { level }: ServedRequest, entry: Entry): boolean {
    const facts = () => ({ node: turn.node.id, at: formatPosition(entry.at) });
    if (turn.led.length === 2 && level !== 'local') {
      must(
        isCovered(this.#ghost, turn, entry),
        'a durable read shows only what the acknowledgement rule covers',
        facts,
      );
      return true;
    }
    if (turn.led.length > 0 || turn.configs.some(({ settings }) => settings.apply !== 'committed'))
      return false;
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

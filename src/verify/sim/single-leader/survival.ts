import type { Entry } from '../../../replication/log/entry.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { compareEpochs, formatEpoch, formatPosition, type Epoch } from '../../../replication/log/position.ts';
import type { Ghost } from './ghost.ts';
import type { Mirror } from './mirror.ts';
import { must } from '../must.ts';

/** The promotion of a node, with the facts that the supervisor knew when it chose this node. */
export interface Promotion {
  readonly epoch: Epoch;
  readonly node: NodeId;
  /** The nodes that answered the supervisor's last poll. */
  readonly answering: readonly NodeId[];
  /** True if the operator used force. Such a promotion promises nothing. */
  readonly forced: boolean;
}

/**
 * A leadership that has begun, and the disks that took part in the promotion. There are none if the promotion promised
 * nothing.
 */
interface Begun {
  readonly epoch: Epoch;
  readonly parties: readonly Mirror[];
}

/**
 * Checks the promise of promotions: an acknowledged write survives if a disk that counts as its holder took part. This
 * also applies to a write that is acknowledged only after the new leader began.
 *
 * A disk with the write counts as a holder if all leaders of epochs above its last one began with the write. A leader
 * can begin without it, by force or because no holder answered. Its branch then replaces all logs that end in a lower
 * epoch, so the disks with these logs no longer count. Disks that end in a higher epoch still do.
 */
export class SurvivalRule {
  readonly #ghost: Ghost;
  readonly #promotions = new Map<string, Promotion>();
  /** The epochs that nodes began without an operator. */
  readonly #automatic = new Set<string>();
  /** In the order in which they began. */
  readonly #begun: Begun[] = [];
  /** All acknowledged writes, by position. */
  readonly acknowledged = new Map<string, Entry>();

  constructor(ghost: Ghost) {
    this.#ghost = ghost;
    ghost.onEntry.push((entry, mirror) => this.#appended(entry, mirror));
  }

  /**
   * Finds the first leader that began without the write. No disk that had the write may have taken part in its
   * promotion.
   */
  onAcknowledged(entry: Entry): void {
    this.acknowledged.set(formatPosition(entry.at), entry);
    const later = this.#begun.filter(({ epoch }) => compareEpochs(epoch, entry.at.epoch) > 0);
    const taker = later.find(({ epoch }) => !this.#beganWith(epoch, entry));
    if (taker === undefined || this.#isOfRival(entry, taker.epoch)) return;
    // A leader of a higher epoch began with the write, so it is in the log again.
    if (later.some(({ epoch }) => compareEpochs(epoch, taker.epoch) > 0 && this.#beganWith(epoch, entry)))
      return;
    const { heldBy } = this.#ghost.known(entry.at)!;
    const holder = taker.parties.find((disk) => heldBy.has(disk));
    must(
      holder === undefined,
      'no write is acknowledged after a promotion that a holder took part in has lost it',
      {
        write: formatPosition(entry.at),
        epoch: formatEpoch(taker.epoch),
        holder: holder?.node,
      },
    );
  }

  promoting(promotion: Promotion): void {
    this.#promotions.set(formatEpoch(promotion.epoch), promotion);
  }

  /**
   * True for a write of a node that took over by itself, if the leader of `epoch` never followed that node. A node that
   * is cut off can do so in the middle of a promotion. The failover setting answers for these writes (`promise-rules.ts`).
   */
  #isOfRival({ at }: Entry, epoch: Epoch): boolean {
    if (!this.#automatic.has(formatEpoch(at.epoch))) return false;
    return this.#ghost.branch(epoch)!.every((entry) => compareEpochs(entry.at.epoch, at.epoch) !== 0);
  }

  #beganWith(epoch: Epoch, { at, chain }: Entry): boolean {
    return this.#ghost.branch(epoch)?.[at.index - 1]?.chain === chain;
  }

  #appended(entry: Entry, mirror: Mirror): void {
    const { epoch } = entry.at;
    if (entry.body.kind !== 'epochStart' || epoch.disk !== mirror.disk) return;
    const name = formatEpoch(epoch);
    const known = this.#promotions.get(name) ?? null;
    if (known === null && this.#ghost.known(entry.at)!.heldBy.size === 1) this.#automatic.add(name);
    this.#promotions.delete(name);
    const promotion = known?.forced === false ? known : null;
    const parties = (promotion?.answering ?? []).map((node) => this.#ghost.of(node));
    this.#begun.push({ epoch, parties });
    if (promotion === null) return;
    for (const promised of this.#promisedBy(promotion)) {
      must(
        mirror.holds(promised),
        'a write acknowledged before survives a promotion that a holder took part in',
        {
          leader: mirror.node,
          epoch: name,
          write: formatPosition(promised.at),
          answering: promotion.answering.join(','),
        },
      );
    }
  }

  /**
   * The acknowledged writes that this promotion must keep. They are computed when the new leader begins, because the
   * old one may have acknowledged more writes since the supervisor's last poll.
   */
  #promisedBy({ answering, epoch }: Promotion): readonly Entry[] {
    const furthestFirst = answering
      .map((node) => this.#ghost.of(node))
      .toSorted((a, b) => compareEpochs(b.last.epoch, a.last.epoch));
    return [...this.acknowledged.values()].filter((entry) => {
      // Delayed votes can reach a candidate after a later leader has begun. Its lower epoch replaces nothing.
      if (compareEpochs(entry.at.epoch, epoch) > 0 || this.#isOfRival(entry, epoch)) return false;
      // The first holder decides. For one with a lower last epoch, even more leaders must have begun with the entry.
      const holder = furthestFirst.find((disk) => disk.holds(entry));
      return holder !== undefined && !this.#ghost.someLacks(entry, holder.last.epoch, { except: epoch });
    });
  }
}

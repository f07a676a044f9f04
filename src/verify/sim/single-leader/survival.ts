/**
 * Checks the guarantee of a promotion that is not forced: if a node with an acknowledged write took part in it, the new
 * leader has that write. Example: n1 acknowledges x=1, which only n3 has copied, and dies. If n3 replied to the
 * supervisor's poll, the new leader must have x=1. If n3 was down, the write may be lost.
 *
 * The rule is checked when the new leader begins, and again at each later `ok`, because the old leader may still be
 * acknowledging writes.
 */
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
  /** The nodes that replied to the supervisor's last poll. */
  readonly answering: readonly NodeId[];
  /** True if the operator used force. Such a promotion promises nothing. */
  readonly forced: boolean;
}

/** A leadership that has begun. It has no participants if it began by force or without an operator. */
interface Leadership {
  readonly epoch: Epoch;
  readonly participants: readonly Mirror[];
}

export class SurvivalRule {
  /** The true contents of all disks, past and present. A `Mirror` is the copy of one disk. */
  readonly #ghost: Ghost;
  readonly #promotions = new Map<string, Promotion>();
  /** The epochs that nodes began without an operator. */
  readonly #automatic = new Set<string>();
  /** In the order in which they began. */
  readonly #leaderships: Leadership[] = [];
  /** All acknowledged writes, by position. */
  readonly acknowledged = new Map<string, Entry>();

  constructor(ghost: Ghost) {
    this.#ghost = ghost;
    ghost.onEntry.push((entry, mirror) => this.#checkNewLeader(entry, mirror));
  }

  /**
   * Records an acknowledged write, and checks a late one: if a later leader has already begun without it, then no disk
   * that has had the write may have taken part in that leader's promotion.
   */
  onAcknowledged(entry: Entry): void {
    this.acknowledged.set(formatPosition(entry.at), entry);

    const later = this.#leaderships.filter(({ epoch }) => compareEpochs(epoch, entry.at.epoch) > 0);
    const firstWithout = later.find(({ epoch }) => !this.#beganWith(epoch, entry));
    if (firstWithout === undefined || this.#isFromRivalLeader(entry, firstWithout.epoch)) return;
    // A leader of a still higher epoch may have begun with the write, which is then in the log again.
    const successors = later.filter(({ epoch }) => compareEpochs(epoch, firstWithout.epoch) > 0);
    if (successors.some(({ epoch }) => this.#beganWith(epoch, entry))) return;

    const { heldBy } = this.#ghost.known(entry.at)!;
    const holder = firstWithout.participants.find((disk) => heldBy.has(disk));
    must(
      holder === undefined,
      'no write is acknowledged after a promotion that a holder took part in has lost it',
      {
        write: formatPosition(entry.at),
        epoch: formatEpoch(firstWithout.epoch),
        holder: holder?.node,
      },
    );
  }

  /** Called when the supervisor sends the command to promote. */
  promoting(promotion: Promotion): void {
    this.#promotions.set(formatEpoch(promotion.epoch), promotion);
  }

  /**
   * True for a write of a node that made itself leader without an operator, if the leader of `epoch` has no entry of
   * that node's epoch. A node that is cut off can make itself leader in the middle of a promotion. Such writes are
   * exempt here, and `promise-rules.ts` checks them against the failover setting.
   */
  #isFromRivalLeader({ at }: Entry, epoch: Epoch): boolean {
    if (!this.#automatic.has(formatEpoch(at.epoch))) return false;
    return this.#ghost.startingLog(epoch)!.every((entry) => compareEpochs(entry.at.epoch, at.epoch) !== 0);
  }

  #beganWith(epoch: Epoch, { at, chain }: Entry): boolean {
    return this.#ghost.startingLog(epoch)?.[at.index - 1]?.chain === chain;
  }

  /** Called for each entry that becomes durable. Only the start of an epoch on its leader's disk matters. */
  #checkNewLeader(entry: Entry, mirror: Mirror): void {
    const { epoch } = entry.at;
    if (entry.body.kind !== 'epochStart' || epoch.disk !== mirror.disk) return;

    const name = formatEpoch(epoch);
    const ordered = this.#promotions.get(name) ?? null;
    if (ordered === null && this.#ghost.known(entry.at)!.heldBy.size === 1) this.#automatic.add(name);
    this.#promotions.delete(name);
    const promotion = ordered?.forced === false ? ordered : null;
    const participants = (promotion?.answering ?? []).map((node) => this.#ghost.of(node));
    this.#leaderships.push({ epoch, participants });

    if (promotion === null) return;
    for (const promised of this.#listProtectedWrites(promotion)) {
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
  #listProtectedWrites({ answering, epoch }: Promotion): readonly Entry[] {
    const furthestFirst = answering
      .map((node) => this.#ghost.of(node))
      .toSorted((a, b) => compareEpochs(b.last.epoch, a.last.epoch));
    return [...this.acknowledged.values()].filter((entry) => {
      // Delayed votes can reach a candidate after a later leader has begun. Its lower epoch replaces nothing.
      if (compareEpochs(entry.at.epoch, epoch) > 0 || this.#isFromRivalLeader(entry, epoch)) return false;

      // A disk protects its write only if all leaders of epochs above its last one began with that write. A leader
      // that began without it, by force or because no holder replied, has superseded all logs of lower epochs. So the
      // holder with the highest last epoch decides.
      const holder = furthestFirst.find((disk) => disk.holds(entry));
      return (
        holder !== undefined && !this.#ghost.someLeaderLacks(entry, holder.last.epoch, { except: epoch })
      );
    });
  }
}

/**
 * The ghost state of a single-leader run: facts that the simulator knows and no node does. It has a mirror of each
 * disk, including replaced ones, and every entry that was ever durable. While it reads the disks, it checks the rules
 * of logs.
 *
 * Example: n1 writes the entry 1@n1/5 and dies. n2 begins the epoch 2@n2 without it, and n1 later cuts it off its log.
 * The ghost still knows that n1 had the entry, and that 2@n2 began without it, which is what allows the cut.
 *
 * The `chain` of an entry is a hash of the whole log up to it. The base of a log is the last entry that was trimmed.
 */
import { chainOf, type Entry } from '../../../replication/log/entry.ts';
import type { DiskId, NodeId } from '../../../replication/node-id.ts';
import {
  compareEpochs,
  containsAt,
  formatEpoch,
  formatPosition,
  sameEpoch,
  samePosition,
  type Epoch,
  type Position,
} from '../../../replication/log/position.ts';
import { Mirror, type KnownEntry } from './mirror.ts';
import { must } from '../must.ts';
import type { SimNode } from '../node.ts';

type Facts = Readonly<Record<string, unknown>>;

export class Ghost {
  /** All nodes that the cluster has ever had. */
  readonly #nodes: NodeId[] = [];
  /** All disks that each node has had, the present one last. */
  readonly #mirrors = new Map<NodeId, Mirror[]>();
  /** By position. */
  readonly #known = new Map<string, KnownEntry>();
  /** By epoch. */
  readonly #startingLogs = new Map<string, readonly Entry[]>();
  /** Called for each entry when it becomes durable on a disk. */
  readonly onEntry: ((entry: Entry, mirror: Mirror) => void)[] = [];
  /** Called for each entry when it leaves the end of a log, the newest first. */
  readonly onCut: ((entry: Entry) => void)[] = [];

  constructor(nodes: Iterable<SimNode>) {
    for (const node of nodes) this.add(node);
  }

  add(node: SimNode): void {
    this.#nodes.push(node.id);
    this.#mirrors.set(node.id, [new Mirror(node.id, node.disk, node.store)]);
  }

  /** The present disk of a node. */
  of(node: NodeId): Mirror {
    return this.#mirrors.get(node)!.at(-1)!;
  }

  /** The present disks of all nodes. */
  present(): readonly Mirror[] {
    return this.#nodes.map((node) => this.of(node)).filter(({ present }) => present);
  }

  /** Called when the node has another disk: an empty one, one that lost its newest commits, or an older copy. */
  wiped(node: SimNode): void {
    this.of(node.id).present = false;
    this.#mirrors.get(node.id)!.push(new Mirror(node.id, node.disk, node.store));
  }

  /** True if all disks that ever had the entry have been replaced, or if one lost it after it was trimmed. */
  isGone(entry: Entry): boolean {
    const { heldBy, wasUnlisted } = this.known(entry.at)!;
    return wasUnlisted || [...heldBy].every(({ present }) => !present);
  }

  known(position: Position): KnownEntry | null {
    return this.#known.get(formatPosition(position)) ?? null;
  }

  /**
   * The log with which the leader of an epoch began, up to its first entry in that epoch. Null until a disk has this
   * entry.
   */
  startingLog(epoch: Epoch): readonly Entry[] | null {
    return this.#startingLogs.get(formatEpoch(epoch)) ?? null;
  }

  /** Whether some leader began its epoch without the entry. Only the epochs in (`above`, `upTo`] count. */
  someLeaderLacks(
    { at, chain }: Entry,
    above: Epoch,
    { upTo, except }: { readonly upTo?: Epoch; readonly except?: Epoch } = {},
  ): boolean {
    for (const startingLog of this.#startingLogs.values()) {
      const { epoch } = startingLog.at(-1)!.at;
      if (compareEpochs(epoch, above) <= 0) continue;
      if (upTo !== undefined && compareEpochs(epoch, upTo) > 0) continue;
      if (except !== undefined && sameEpoch(epoch, except)) continue;
      if (startingLog[at.index - 1]?.chain !== chain) return true;
    }
    return false;
  }

  /**
   * The nodes, except `leader`, that could truthfully have acknowledged the entry. That includes a disk that had it and
   * was replaced, and one that has cut it under a later epoch. `counts` chooses the disks to look at. `mustBeApplied`
   * is for `ack=applied`: a present disk that has the entry counts only once it has applied it.
   */
  holders(
    entry: Entry,
    leader: NodeId,
    mustBeApplied: boolean,
    counts: (disk: DiskId) => boolean = () => true,
  ): readonly NodeId[] {
    const everHeldBy = this.known(entry.at)?.heldBy;
    const isHolder = (mirror: Mirror): boolean => {
      if (!counts(mirror.disk)) return false;
      if (mirror.holds(entry))
        return !mustBeApplied || !mirror.present || mirror.appliedIndex >= entry.at.index;
      return everHeldBy?.has(mirror) === true && mirror.promisedBeyond(entry.at.epoch);
    };
    return this.#nodes.filter((node) => node !== leader && this.#mirrors.get(node)!.some(isHolder));
  }

  /** Reads the changes that a turn or a crash made on a disk. */
  sync(node: NodeId): Mirror {
    const mirror = this.of(node);
    const { log, local, state } = mirror.store;
    const last = log.last();
    this.#removeCutEntries(mirror);
    this.#fillToBase(mirror);
    if (!samePosition(last, mirror.last)) {
      for (const entry of log.read(mirror.last, Number.MAX_SAFE_INTEGER)) this.#add(mirror, entry);
    }
    must(samePosition(mirror.last, last), 'the log reads back up to its last position', {
      node,
      last: formatPosition(last),
      read: formatPosition(mirror.last),
    });

    mirror.appliedIndex = state.applied().index;
    const { promised } = local.get();
    must(compareEpochs(promised, mirror.promised) >= 0, 'promised never falls on a disk', {
      node,
      before: formatEpoch(mirror.promised),
      now: formatEpoch(promised),
    });
    mirror.promised = promised;
    return mirror;
  }

  /**
   * Removes from the mirror the entries that the real log has cut off its end. The disk must list each as discarded,
   * and the leader of a later epoch must have begun without it.
   */
  #removeCutEntries(mirror: Mirror): void {
    const { log, local } = mirror.store;
    let discarded: Set<string> | null = null;
    while (mirror.entries.length > 0) {
      const { at, chain } = mirror.entries.at(-1)!;
      const isInLog = at.index <= log.last().index && log.chainAt(at) === chain;
      if (isInLog) return;
      const isBelowBase = at.index < log.base().index && containsAt(log.epochs(), log.last(), at) === 'yes';
      if (isBelowBase) return;

      const entry = mirror.removeLast();
      for (const listener of this.onCut) listener(entry);

      // A disk cannot list an entry as discarded that it had trimmed before.
      const wasTrimmed = at.index <= mirror.baseIndex;
      this.known(at)!.wasUnlisted ||= wasTrimmed;
      discarded ??= new Set(local.discarded().map(keyOf));
      must(
        wasTrimmed || discarded.has(keyOf(entry)),
        'what was durable leaves a log only into the discarded',
        {
          node: mirror.node,
          at: formatPosition(at),
        },
      );
      must(
        this.someLeaderLacks(entry, entry.at.epoch, { upTo: local.get().promised }),
        'what is cut is not in the log of the epoch it is cut for',
        {
          node: mirror.node,
          at: formatPosition(at),
          promised: formatEpoch(local.get().promised),
        },
      );
    }
  }

  /** A disk that has installed a snapshot lacks the entries up to its base. Its mirror gets them from other disks. */
  #fillToBase(mirror: Mirror): void {
    const { log } = mirror.store;
    const base = log.base();
    mirror.baseIndex = base.index;
    if (base.index === 0) return;
    let known = this.known(base);
    must(known?.entry.chain === log.chainAt(base), 'the base of a log is an entry that was written', () => ({
      node: mirror.node,
      base: formatPosition(base),
    }));

    const missing: Entry[] = [];
    for (; known !== null && known.entry.at.index > mirror.last.index; known = known.previous)
      missing.push(known.entry);
    for (const entry of missing.toReversed()) this.#add(mirror, entry);
  }

  #add(mirror: Mirror, entry: Entry): void {
    const facts = (): Facts => ({
      node: mirror.node,
      at: formatPosition(entry.at),
      after: formatPosition(mirror.last),
    });
    must(entry.at.index === mirror.last.index + 1, 'indexes are gapless', facts);
    must(compareEpochs(entry.at.epoch, mirror.last.epoch) >= 0, 'epochs never fall along a log', facts);

    const name = formatPosition(entry.at);
    let known = this.#known.get(name);
    if (known === undefined) {
      const chain = chainOf(mirror.chainBefore(entry.at.index), entry);
      must(chain === entry.chain, 'an entry is chained to the one before', facts);
      known = { entry, previous: this.known(mirror.last), wasUnlisted: false, heldBy: new Set() };
      this.#known.set(name, known);
    }
    must(known.entry.chain === entry.chain, 'equal positions have equal chains', () => ({
      ...facts(),
      here: entry.chain,
      elsewhere: known.entry.chain,
      disks: [...known.heldBy].map(({ node }) => node).join(','),
    }));

    known.heldBy.add(mirror);
    mirror.append(entry);
    if (entry.body.kind === 'epochStart') {
      const epoch = formatEpoch(entry.at.epoch);
      if (!this.#startingLogs.has(epoch)) this.#startingLogs.set(epoch, mirror.entries.slice());
    }
    for (const listener of this.onEntry) listener(entry, mirror);
  }
}

/** Identifies an entry together with the log before it. */
export function keyOf({ at, chain }: Pick<Entry, 'at' | 'chain'>): string {
  return `${formatPosition(at)}#${chain}`;
}

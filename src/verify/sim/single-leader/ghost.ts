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

/**
 * The facts that the simulator knows and no node does, so that it can judge the nodes: a mirror of each disk, including
 * dead and replaced ones, and every entry that was ever durable.
 */
export class Ghost {
  /** All nodes that the cluster has ever had. */
  readonly #nodes: NodeId[] = [];
  readonly #mirrors = new Map<NodeId, Mirror[]>();
  readonly #known = new Map<string, KnownEntry>();
  readonly #branches = new Map<string, readonly Entry[]>();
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
  branch(epoch: Epoch): readonly Entry[] | null {
    return this.#branches.get(formatEpoch(epoch)) ?? null;
  }

  /** Whether a leader began without the entry, in an epoch above `above` and not above `upTo`. */
  someLacks(
    { at, chain }: Entry,
    above: Epoch,
    { upTo, except }: { readonly upTo?: Epoch; readonly except?: Epoch } = {},
  ): boolean {
    for (const branch of this.#branches.values()) {
      const { epoch } = branch.at(-1)!.at;
      if (compareEpochs(epoch, above) <= 0) continue;
      if (upTo !== undefined && compareEpochs(epoch, upTo) > 0) continue;
      if (except !== undefined && sameEpoch(epoch, except)) continue;
      if (branch[at.index - 1]?.chain !== chain) return true;
    }
    return false;
  }

  /**
   * The members, except `leader`, that have the entry on a disk. A disk also counts if it had the entry and was
   * replaced, or if it has cut the entry because it promised a later epoch. Its earlier acknowledgement was true in
   * both cases. `counts` chooses the disks to look at.
   */
  holders(
    entry: Entry,
    leader: NodeId,
    appliedToo: boolean,
    counts: (disk: DiskId) => boolean = () => true,
  ): readonly NodeId[] {
    const ever = this.known(entry.at)?.heldBy;
    return this.#nodes.filter((member) => {
      if (member === leader) return false;
      return this.#mirrors.get(member)!.some((mirror) => {
        if (!counts(mirror.disk)) return false;
        if (mirror.holds(entry))
          return !appliedToo || !mirror.present || mirror.appliedIndex >= entry.at.index;
        return ever?.has(mirror) === true && mirror.promisedBeyond(entry.at.epoch);
      });
    });
  }

  /** Reads the changes that a turn or a crash made on a disk. */
  sync(node: NodeId): Mirror {
    const mirror = this.of(node);
    const { log, local, state } = mirror.store;
    const last = log.last();
    this.#cut(mirror);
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
   * Removes entries that are no longer in the log. They must be among the discarded ones, and only a later epoch may
   * cut them.
   */
  #cut(mirror: Mirror): void {
    const { log, local } = mirror.store;
    let discarded: Set<string> | null = null;
    while (mirror.entries.length > 0) {
      const { at, chain } = mirror.entries.at(-1)!;
      if (at.index <= log.last().index && log.chainAt(at) === chain) return;
      if (at.index < log.base().index && containsAt(log.epochs(), log.last(), at) === 'yes') return;
      const entry = mirror.removeLast();
      for (const listener of this.onCut) listener(entry);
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
        this.someLacks(entry, entry.at.epoch, { upTo: local.get().promised }),
        'what is cut is not in the log of the epoch it is cut for',
        {
          node: mirror.node,
          at: formatPosition(at),
          promised: formatEpoch(local.get().promised),
        },
      );
    }
  }

  /** A snapshot stands for the whole history up to its base, which other disks have had. */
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
      if (!this.#branches.has(epoch)) this.#branches.set(epoch, mirror.entries.slice());
    }
    for (const tell of this.onEntry) tell(entry, mirror);
  }
}

export function keyOf({ at, chain }: Pick<Entry, 'at' | 'chain'>): string {
  return `${formatPosition(at)}#${chain}`;
}

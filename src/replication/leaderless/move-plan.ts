/**
 * Plans how keys move when a node joins or leaves. The host (the supervisor or the simulator) calls `next` again and again,
 * and carries out each step. Each phase is a new *layout*, which all running nodes must confirm:
 *
 *     phase     a write needs its quorum among   reads go to        before the next phase
 *     copying   the old and the new replicas     the old replicas   the new replicas pull from the old ones
 *     reading   the old and the new replicas     the new replicas
 *     leaving   the new replicas                 the new replicas   the new replicas pull again
 *
 * Only afterwards does a former replica drop its data. Before `leaving`, a change can go back the way it came.
 */
import type { ChangePhase, Layout, NodeRegions } from '../layout.ts';
import { nodeList, type DiskId, type NodeId } from '../node-id.ts';
import type { OperatorCommand } from '../protocol.ts';
import { addRepairCounts, noRepairCounts, type RepairCounts } from '../status/repair-counts.ts';
import { versionPartitions } from '../store/versions-core.ts';
import { Ring } from './ring.ts';
import type { LeaderlessSettings } from './settings.ts';
import type { LeaderlessStatus } from './status.ts';

/** A node that has a process. The others get the newest layout when they start. */
export interface LivingNode {
  readonly id: NodeId;
  readonly disk: DiskId;
  /** Null: it did not answer. */
  readonly status: LeaderlessStatus | null;
}

export interface MoveFacts {
  readonly layout: Layout;
  readonly settings: LeaderlessSettings;
  /** The nodes that should keep keys. */
  readonly wanted: readonly NodeId[];
  /** A node may leave although it is down. Writes and hints that only its disk has are lost then. */
  readonly isForced: boolean;
  readonly regions: NodeRegions;
  readonly living: readonly LivingNode[];
}

export interface MoveWait {
  readonly do: 'wait';
  readonly node: NodeId;
  /** The node that needs an answer from `node`, if the links may be the reason. */
  readonly asker?: NodeId;
  readonly why: string;
  /** Time alone is not likely to help. */
  readonly isStuck: boolean;
}

export type MoveStep =
  | { readonly do: 'nothing' }
  | { readonly do: 'announce'; readonly layout: Layout }
  | { readonly do: 'order'; readonly node: NodeId; readonly command: OperatorCommand }
  | MoveWait;

/** The progress of one new replica under one layout. */
interface Copying {
  readonly disk: DiskId;
  /** The old replicas from which it has pulled everything. */
  readonly complete: Set<NodeId>;
  /** The id of the round of anti-entropy that it has been ordered to run; null if there is none. */
  id: string | null;
}

/**
 * Adds or removes one node at a time. A new `MovePlan` can resume from any layout: it only repeats some comparisons.
 */
export class MovePlan {
  readonly #copying = new Map<NodeId, Copying>();
  readonly #rounds = new Map<string, RepairCounts>();
  #layoutNumber = 0;
  #orders = 0;
  /** For each node that gets partitions, the old replicas of each of them. */
  #gains = new Map<NodeId, (readonly NodeId[])[]>();

  /** The work for the newest change. */
  get moved(): RepairCounts & { readonly partitions: number } {
    const counts = [...this.#rounds.values()].reduce(addRepairCounts, noRepairCounts);
    return { ...counts, partitions: [...this.#gains.values()].flat().length };
  }

  next(facts: MoveFacts): MoveStep {
    const { layout, wanted, living } = facts;
    const { nodes, change } = layout;
    const unconfirmed = living.find(({ status }) => status?.layout !== layout.number);
    if (unconfirmed !== undefined)
      return waitFor(unconfirmed.id, `${unconfirmed.id} has not confirmed the change`, false);
    if (change === null) return this.#begin(facts);

    // `node` joins or leaves. The operator may have taken that wish back since the change began.
    const node = findDifference(nodes, change.to)!;
    const isStillWanted = wanted.includes(node) === change.to.includes(node);
    const leavesWhileDown = !wanted.includes(node) && isStillWanted && !living.some(({ id }) => id === node);
    if (leavesWhileDown && !facts.isForced)
      return waitFor(
        node,
        `The disk of ${node} may have the last copy of a write; only --force gives it up unread`,
        true,
      );

    const goTo = (phase: ChangePhase): MoveStep => announce(layout, { change: { ...change, phase } });
    if (change.phase === 'reading') return goTo(isStillWanted ? 'leaving' : 'copying');
    if (change.phase === 'copying') {
      if (!isStillWanted) return announce(layout, { change: null });
      return this.#copy(facts) ?? goTo('reading');
    }

    // In the phase `leaving`, the old replicas have missed writes, so there is no way back.
    return (
      this.#copy(facts) ??
      waitForHints(facts, change.to) ??
      announce(layout, { nodes: change.to, change: null })
    );
  }

  #begin({ layout, wanted, regions }: MoveFacts): MoveStep {
    const node = findDifference(layout.nodes, wanted);
    if (node === undefined) return { do: 'nothing' };
    this.#rounds.clear();
    const to = wanted.includes(node)
      ? [...layout.nodes, node]
      : layout.nodes.filter((other) => other !== node);
    return announce(layout, { regions, change: { to, phase: 'copying' } });
  }

  /** The next step of copying; null if all new replicas have the data of the old ones. */
  #copy(facts: MoveFacts): MoveStep | null {
    if (this.#layoutNumber !== facts.layout.number) {
      this.#layoutNumber = facts.layout.number;
      this.#gains = listGains(facts);
      this.#copying.clear();
    }
    for (const [id, sources] of this.#gains) {
      const node = facts.living.find((other) => other.id === id);
      if (node === undefined) return waitFor(id, `${id} must get keys, but is down`, true);
      const step = this.#copyTo(node, sources, facts);
      if (step !== null) return step;
    }
    return null;
  }

  #copyTo(
    { id, disk, status }: LivingNode,
    sources: readonly (readonly NodeId[])[],
    { living, settings }: MoveFacts,
  ): MoveStep | null {
    if (this.#copying.get(id)?.disk !== disk) this.#copying.set(id, { disk, complete: new Set(), id: null });
    const copying = this.#copying.get(id)!;
    const isLiving = (node: NodeId): boolean => living.some((other) => other.id === node);

    // Take in the result of the round that was ordered last.
    const { round } = status!;
    if (round !== null && round.id === copying.id) {
      this.#rounds.set(round.id, round.counts);
      if (round.running) return waitFor(id, `${id} copies keys`, false);
      for (const peer of round.complete) copying.complete.add(peer);
      copying.id = null;
      const failure = round.failed.find(({ node }) => isLiving(node));
      if (failure !== undefined) return { ...waitFor(failure.node, failure.why, true), asker: id };
    }

    // Pull from every old replica that runs.
    const missing = sources.map((replicas) => replicas.filter((node) => !copying.complete.has(node)));
    const from = [...new Set(missing.flat())].filter((node) => isLiving(node));
    if (from.length > 0) {
      copying.id ??= `move ${this.#layoutNumber}.${(this.#orders += 1)}`;
      return { do: 'order', node: id, command: { kind: 'repair', id: copying.id, from, collect: false } };
    }

    // The remaining old replicas are down. If a partition has fewer than w of them, each of its acknowledged writes is
    // also on a replica that was copied.
    const down = missing.find((replicas) => replicas.length >= settings.w);
    if (down === undefined) return null;
    return waitFor(
      down[0]!,
      `with w = ${settings.w}, acknowledged writes may be only on ${nodeList(down)}`,
      true,
    );
  }
}

/** A node that is in one list only. Joining comes before leaving, so that there are always enough nodes. */
function findDifference(nodes: readonly NodeId[], wanted: readonly NodeId[]): NodeId | undefined {
  return wanted.find((node) => !nodes.includes(node)) ?? nodes.find((node) => !wanted.includes(node));
}

function listGains({ layout, settings }: MoveFacts): Map<NodeId, (readonly NodeId[])[]> {
  const ring = new Ring({ ...layout, change: { to: layout.change!.to, phase: 'copying' } }, settings);
  const gains = new Map<NodeId, (readonly NodeId[])[]>();
  for (let partition = 0; partition < versionPartitions; partition += 1) {
    const { readers: old, keepers } = ring.place(partition);
    const gainer = keepers.find((node) => !old.includes(node));
    if (gainer !== undefined) gains.set(gainer, [...(gains.get(gainer) ?? []), old]);
  }
  return gains;
}

/** The hints of a node that leaves would go with its disk. */
function waitForHints({ living }: MoveFacts, staying: readonly NodeId[]): MoveWait | null {
  for (const { id, status } of living) {
    const [receiver] = Object.keys(status!.hints.held);
    if (staying.includes(id) || receiver === undefined) continue;
    return {
      ...waitFor(receiver, `${id} holds hints for ${receiver}`, status!.suspects.includes(receiver)),
      asker: id,
    };
  }
  return null;
}

function announce(layout: Layout, changes: Partial<Layout>): MoveStep {
  return { do: 'announce', layout: { ...layout, ...changes, number: layout.number + 1 } };
}

function waitFor(node: NodeId, why: string, isStuck: boolean): MoveWait {
  return { do: 'wait', node, why, isStuck };
}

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

/** The pulls of one new home under one layout. */
interface Copying {
  readonly disk: DiskId;
  readonly complete: Set<NodeId>;
  id: string | null;
}

/**
 * Decides the steps that move keys to the wanted nodes, one node at a time. The supervisor and the simulator both call it
 * again and again. A new plan can go on from any layout: it only repeats some comparisons.
 */
export class MovePlan {
  readonly #copying = new Map<NodeId, Copying>();
  readonly #rounds = new Map<string, RepairCounts>();
  #layout = 0;
  #orders = 0;
  /** For each new home, the old homes of each partition that it gets. */
  #gains = new Map<NodeId, (readonly NodeId[])[]>();

  /** The work for the newest change. */
  get moved(): RepairCounts & { readonly partitions: number } {
    const counts = [...this.#rounds.values()].reduce(addRepairCounts, noRepairCounts);
    return { ...counts, partitions: [...this.#gains.values()].flat().length };
  }

  next(facts: MoveFacts): MoveStep {
    const { layout, wanted, living } = facts;
    const { nodes, change } = layout;
    const late = living.find(({ status }) => status?.layout !== layout.number);
    if (late !== undefined) return waitFor(late.id, `${late.id} has not confirmed the change`, false);
    if (change === null) return this.#begin(facts);
    const goTo = (phase: ChangePhase): MoveStep => announce(layout, { change: { ...change, phase } });
    const node = findDifference(nodes, change.to)!;
    const isWanted = wanted.includes(node) === change.to.includes(node);
    const isAbandoned = !wanted.includes(node) && isWanted && !living.some(({ id }) => id === node);
    if (isAbandoned && !facts.isForced)
      return waitFor(
        node,
        `The disk of ${node} may have the last copy of a write; only --force gives it up unread`,
        true,
      );
    if (change.phase === 'reading') return goTo(isWanted ? 'leaving' : 'copying');
    if (change.phase === 'copying')
      return isWanted ? (this.#copy(facts) ?? goTo('reading')) : announce(layout, { change: null });
    // The old homes have missed writes by now, so there is no way back.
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
    const to = wanted.includes(node) ? [...layout.nodes, node] : layout.nodes.filter((one) => one !== node);
    return announce(layout, { regions, change: { to, phase: 'copying' } });
  }

  /** Null: all new homes have the data of the old ones. */
  #copy(facts: MoveFacts): MoveStep | null {
    if (this.#layout !== facts.layout.number) {
      this.#layout = facts.layout.number;
      this.#gains = listGains(facts);
      this.#copying.clear();
    }
    for (const [id, sources] of this.#gains) {
      const node = facts.living.find((one) => one.id === id);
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
    const { round } = status!;
    if (round !== null && round.id === copying.id) {
      this.#rounds.set(round.id, round.counts);
      if (round.running) return waitFor(id, `${id} copies keys`, false);
      for (const peer of round.complete) copying.complete.add(peer);
      copying.id = null;
      const failure = round.failed.find(({ node }) => living.some((one) => one.id === node));
      if (failure !== undefined) return { ...waitFor(failure.node, failure.why, true), asker: id };
    }
    const missing = sources.map((homes) => homes.filter((home) => !copying.complete.has(home)));
    const from = [...new Set(missing.flat())].filter((home) => living.some((one) => one.id === home));
    if (from.length > 0) {
      copying.id ??= `move ${this.#layout}.${(this.#orders += 1)}`;
      return { do: 'order', node: id, command: { kind: 'repair', id: copying.id, from, collect: false } };
    }
    const down = missing.find((homes) => homes.length >= settings.w);
    if (down === undefined) return null;
    return waitFor(
      down[0]!,
      `with w = ${settings.w}, acknowledged writes may be only on ${nodeList(down)}`,
      true,
    );
  }
}

/** A node that is in one list only. A new node comes first, so that there are always enough. */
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
    const [home] = Object.keys(status!.hints.held);
    if (staying.includes(id) || home === undefined) continue;
    return { ...waitFor(home, `${id} holds hints for ${home}`, status!.suspects.includes(home)), asker: id };
  }
  return null;
}

function announce(layout: Layout, changes: Partial<Layout>): MoveStep {
  return { do: 'announce', layout: { ...layout, ...changes, number: layout.number + 1 } };
}

function waitFor(node: NodeId, why: string, isStuck: boolean): MoveWait {
  return { do: 'wait', node, why, isStuck };
}

import { someOf } from '../../lib/text.ts';
import { compareNodes, type NodeId } from '../node-id.ts';
import type {
  ProbeAnswer,
  Agreement,
  HealthFinding,
  ClusterReport,
  ObservedCluster,
  Observer,
  ReplicaReport,
  SeenNode,
  ShardReport,
} from '../observer.ts';
import { tabulateHomes, type HomeTable } from './ring.ts';
import { leaderlessSettings, type LeaderlessSettings } from './settings.ts';
import type { LeaderlessStatus } from './status.ts';

/** The facts about a replica that answered, as snapshots contain them. */
export interface LeaderlessReplicaReport extends ReplicaReport {
  /** Nodes whose versions of the shared keys differ from those of this node. */
  readonly differsFrom: readonly NodeId[];
  readonly repairs: number;
}

interface AnsweredReplica {
  readonly id: NodeId;
  readonly status: LeaderlessStatus;
}

/** Judges a cluster by comparing each two nodes on the keys that both keep. No node is the reference for the others. */
export class LeaderlessObserver implements Observer<LeaderlessStatus> {
  readonly #cluster: ObservedCluster;
  #fingerprint = '';
  #isMoving = false;
  #homes: HomeTable | null = null;

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
  }

  note(answers: readonly ProbeAnswer<LeaderlessStatus>[]): void {
    const answered = answers.map(({ id, replicas }) => ({ id, status: replicas[0]! }));
    const fingerprint = fingerprintOf(answered);
    this.#isMoving = fingerprint !== this.#fingerprint || answered.some(({ status }) => status.pending > 0);
    this.#fingerprint = fingerprint;
  }

  isMoving(): boolean {
    return this.#isMoving;
  }

  forget(): void {
    this.#fingerprint = '';
  }

  report(nodes: readonly SeenNode<LeaderlessStatus>[]): ClusterReport {
    const members = nodes.map(({ id }) => id);
    const settings = leaderlessSettings(this.#cluster.options, members);
    this.#homes ??= tabulateHomes(members, settings.n);
    const shard = reportShard(nodes, settings, this.#homes);
    return {
      cluster: {},
      options: this.#cluster.options,
      summary: shard.summary,
      facts: {},
      notes:
        settings.w + settings.r > settings.n
          ? []
          : ['w + r is not larger than n, so a read can miss an acknowledged write'],
      shards: [shard],
    };
  }
}

function reportShard(
  nodes: readonly SeenNode<LeaderlessStatus>[],
  settings: LeaderlessSettings,
  homes: HomeTable,
): ShardReport {
  const answered = nodes.flatMap(({ id, replicas }): readonly AnsweredReplica[] =>
    replicas === null ? [] : [{ id, status: replicas[0]! }],
  );
  const ids = nodes.map(({ id }) => id).toSorted(compareNodes);
  const differing = new Map(answered.map((one) => [one.id, differencesOf(one, answered)]));
  const { contents, difference, clause } = compareContents(nodes, differing);
  const working = answered.filter(({ status }) => status.stopped === null).map(({ id }) => id);
  const minority = Math.floor((ids.length - 1) / 2);
  const { n, w, r } = settings;
  return {
    summary: `each key is on ${n} of ${nodes.length} nodes (w ${w}, r ${r}), and ${clause}`,
    findings: findingsOf(answered, ids, settings, homes),
    missing: missingIn(nodes, answered),
    contents,
    difference,
    fingerprint: fingerprintOf(answered),
    writers: working,
    lastWriter: null,
    writes: answered.reduce((sum, { status }) => sum + status.written, 0),
    roles: {
      replicas: working,
      replica: working,
      minority: ids.slice(0, minority),
      majority: ids.slice(minority),
    },
    replicas: Object.fromEntries(
      answered.map(({ id, status }): [NodeId, LeaderlessReplicaReport] => {
        const differsFrom = differing.get(id)!;
        const { keys, suspects, stopped, pending, repairs } = status;
        const behind = differsFrom.length === 0 ? 0 : null;
        return [
          id,
          { role: 'replica', behind, troubles: [], keys, suspects, stopped, pending, differsFrom, repairs },
        ];
      }),
    ),
  };
}

/** `clause` is for the summary. */
function compareContents(
  nodes: readonly SeenNode[],
  differing: ReadonlyMap<NodeId, readonly NodeId[]>,
): { readonly contents: Agreement; readonly difference: string; readonly clause: string } {
  // Before this check, a digest only says what the data should be.
  const unaudited = nodes.find(({ replicas, isAudited }) => replicas !== null && !isAudited);
  if (unaudited !== undefined) {
    const clause = `${unaudited.id} has yet to check its data`;
    return { contents: 'unknown', difference: clause, clause };
  }
  const first = [...differing].find(([, others]) => others.length > 0);
  const difference =
    first === undefined ? '' : `${first[0]} and ${first[1][0]} have different versions of some keys`;
  if (differing.size < nodes.length)
    return { contents: 'unknown', difference, clause: 'not all of them answer' };
  return first === undefined
    ? { contents: 'equal', difference, clause: 'all of them agree' }
    : { contents: 'behind', difference, clause: 'some nodes lack versions' };
}

/** Two nodes have the same versions of the keys that both keep if they report the same digest for each other. */
function differencesOf({ id, status }: AnsweredReplica, all: readonly AnsweredReplica[]): readonly NodeId[] {
  return all.flatMap((other) =>
    other.id === id || status.shared[other.id] === other.status.shared[id] ? [] : [other.id],
  );
}

function fingerprintOf(answered: readonly AnsweredReplica[]): string {
  return answered.map(({ id, status }) => `${id} ${Object.values(status.shared).join(' ')}`).join();
}

/** Finds the nodes that suspect others, and those that refuse operations because too few replicas are left. */
function findingsOf(
  answered: readonly AnsweredReplica[],
  ids: readonly NodeId[],
  settings: LeaderlessSettings,
  homes: HomeTable,
): readonly HealthFinding[] {
  const found: HealthFinding[] = [];
  const { n, w, r } = settings;
  const reach = answered.map(({ id, status }) => ({ id, fewest: fewestHomes(homes, status.suspects) }));
  const needs =
    w === r
      ? [{ what: 'reads and writes', need: w, why: `w and r are ${w}` }]
      : [
          { what: 'writes', need: w, why: `w is ${w}` },
          { what: 'reads', need: r, why: `r is ${r}` },
        ];
  for (const { what, need, why } of needs) {
    const refusing = reach.filter(({ fewest }) => fewest < need).toSorted((a, b) => a.fewest - b.fewest);
    if (refusing.length === 0) continue;
    const most = refusing.at(-1)!.fewest;
    const names = refusing.length === ids.length ? 'every node' : someOf(refusing.map(({ id }) => id));
    const verb = refusing.length > 1 && refusing.length < ids.length ? 'refuse' : 'refuses';
    found.push({
      level: refusing.length === answered.length ? 'bad' : 'caution',
      node: null,
      text: `${names} ${verb} ${what}${n === ids.length ? '' : ' of some keys'}: ${most === refusing[0]!.fewest ? '' : 'at most '}${most} of ${n} replicas can be reached, and ${why}`,
      next: null,
    });
  }
  for (const { id } of answered) {
    const by = answered.flatMap(({ id: one, status }) => (status.suspects.includes(id) ? [one] : []));
    if (by.length > 0)
      found.push({ level: 'caution', node: id, text: `is suspected by ${someOf(by)}`, next: null });
  }
  return found;
}

/** The number of homes that are not suspected, for the key that has the fewest. */
function fewestHomes(homes: HomeTable, suspects: readonly NodeId[]): number {
  return Math.min(...homes.map((ofKey) => ofKey.filter((home) => !suspects.includes(home)).length));
}

/**
 * Why the nodes do not know everything about each other yet: one does not answer, or has not heard from another one.
 */
function missingIn(
  nodes: readonly SeenNode<LeaderlessStatus>[],
  answered: readonly AnsweredReplica[],
): string | null {
  const silent = nodes.filter(({ replicas }) => replicas === null).map(({ id }) => id);
  if (silent.length > 0) return `waiting for an answer of ${silent.join(', ')}`;
  for (const { id, status } of answered) {
    const unheard = nodes.find(
      (other) => other.id !== id && (!status.heard.includes(other.id) || status.suspects.includes(other.id)),
    );
    if (unheard !== undefined) return `waiting for ${id} to hear ${unheard.id}`;
  }
  return null;
}

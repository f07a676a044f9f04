import type { NodeView, Snapshot } from './snapshot.ts';

export function shardCount({ health }: Pick<Snapshot, 'health'>): number {
  return health.shards.length;
}

/** The snapshot of a single shard, as if the cluster had no others. */
export function ofShard<S extends Snapshot>(snapshot: S, shard: number): S {
  if (shardCount(snapshot) === 1) return snapshot;
  const health = { ...snapshot.health.shards[shard]!, shard: 0 };
  const { level, summary, contents } = health;
  return {
    ...snapshot,
    ...Object.fromEntries(Object.entries(snapshot).map(([name, value]) => [name, onlyOf(shard, value)])),
    health: { ...snapshot.health, level, summary, shards: [health] },
    divergence: { state: contents },
    nodes: snapshot.nodes.map((node) => nodeOf(node, shard)),
  };
}

/** If the elements of a list name their shard, keeps those of this shard. Returns any other value unchanged. */
function onlyOf(shard: number, value: unknown): unknown {
  if (!Array.isArray(value) || !value.some(namesShard)) return value;
  return value
    .filter((one) => namesShard(one) && one.shard === shard)
    .map((one: object) => ({ ...one, shard: 0 }));
}

function namesShard(one: unknown): one is { readonly shard: number } {
  return typeof one === 'object' && one !== null && 'shard' in one;
}

function nodeOf(node: NodeView, shard: number): NodeView {
  const { shard: _, ...replica } = node.replicas[shard]!;
  return { ...node, ...replica, replicas: [{ shard: 0, ...replica }] };
}

/** A snapshot for each shard. */
export function eachShard<S extends Snapshot>(snapshot: S): readonly S[] {
  return Array.from({ length: shardCount(snapshot) }, (_, shard) => ofShard(snapshot, shard));
}

/** The shards without a leader. A leader that has only missed a probe still counts. */
export function listShardsWithoutLeader({ health }: Snapshot): readonly number[] {
  return health.shards
    .filter(({ writers, silentWriters = [] }) => writers.length + silentWriters.length === 0)
    .map(({ shard }) => shard);
}

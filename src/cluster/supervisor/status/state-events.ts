/**
 * No node knows that it has diverged, and a database server does not tell replab when it halts. Both show only in the rounds
 * of probes, as states. This file makes one event of each occurrence:
 *
 *     n2 in each round   same  diverged  diverged  (no answer)  diverged  same  diverged
 *     event                    diverged                                         diverged
 */
import type { NodeId } from '../../../replication/node-id.ts';
import type { ShardReport } from '../../../replication/status/observer.ts';
import type { RunningCluster } from '../cluster.ts';
import { judgeRound } from './status.ts';

type Dependencies = Pick<
  RunningCluster,
  'spec' | 'kind' | 'record' | 'nodes' | 'observer' | 'sampler' | 'events'
>;

export function logStateChanges(world: Dependencies): void {
  const { spec, kind, record, sampler, events } = world;
  const watches = Array.from({ length: spec.shards }, () => new StateChanges());

  sampler.onRound((round) => {
    if (record.now.phase !== 'ready') return;
    for (const [shard, report] of judgeRound(world, round).shards.entries()) {
      const watch = watches[shard]!;
      const where = spec.shards > 1 ? { shard } : {};
      for (const node of watch.takeDivergences(report)) events.append(node, 'diverged', where);
      // A built-in node reports its halt itself, with the exact position.
      if (kind.engine.sendsFrames) continue;
      for (const { node, reason } of watch.takeHalts(report))
        events.append(node, 'halted', { reason, ...where });
    }
  });

  // After `replab skip`, a server can halt at the next transaction before any round has seen it work.
  events.subscribe(({ name, node }) => {
    if (name === 'skipped') for (const watch of watches) watch.forgetHalt(node!);
  });
}

/** Remembers the divergences and halts of one shard that have an event. Each ends only when a round shows that it has. */
export class StateChanges {
  /** Null stands for a divergence that no node is blamed for. */
  readonly #diverged = new Set<NodeId | null>();
  readonly #halted = new Set<NodeId>();

  /** The nodes that have newly diverged. */
  takeDivergences({ contents, compared = {} }: ShardReport): readonly (NodeId | null)[] {
    const known = this.#diverged;
    if (contents === 'equal') known.clear();
    // Under steady writes the contents are never equal, but each node can match again.
    for (const [node, { result }] of Object.entries(compared)) if (result === 'same') known.delete(node);
    if (contents !== 'diverged') return [];

    const blamed = Object.keys(compared).filter((node) => compared[node]!.result === 'diverged');
    const isUnexplained = blamed.length === 0 && known.size === 0;
    const news = isUnexplained ? [null] : blamed.filter((node) => !known.has(node));
    for (const node of news) known.add(node);
    return news;
  }

  /** The nodes that have newly halted. `reason` is a clause without the node's name. */
  takeHalts({ replicas, findings }: ShardReport): readonly { node: NodeId; reason: string }[] {
    const news: { node: NodeId; reason: string }[] = [];
    for (const [node, { stopped, troubles }] of Object.entries(replicas)) {
      if (stopped === null && !troubles.includes('halted')) this.#halted.delete(node);
      else if (!this.#halted.has(node)) {
        this.#halted.add(node);
        // With several leaders, a halted node still serves clients and is not `stopped`. Its finding has the reason.
        const reason = stopped ?? findings.find((finding) => finding.node === node)?.text ?? 'halted';
        news.push({ node, reason });
      }
    }
    return news;
  }

  forgetHalt(node: NodeId): void {
    this.#halted.delete(node);
  }
}

import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { parseContext } from '../../../replication/causality/context.ts';
import { compareNodes, type NodeId } from '../../../replication/node-id.ts';
import { covers, dotOfPosition, type Dot } from '../../../replication/causality/version-vector.ts';
import type { ReplicaVisibility } from '../../../verify/history/replica-facts.ts';
import { readPlacement } from './view.ts';
import { openReplabConnection } from '../../../engines/replab/connection.ts';
import { isDone, type OkAnswer, type NodeConnection } from '../../../cluster/client/node-connection.ts';
import type { WriteWatch } from '../../../cluster/client/load-rules.ts';
import { quantilesOf } from '../../../cluster/load/quantiles.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';

/** The questions are extra work for the nodes, so only some writes are followed. */
const sampleEveryMs = 100;
/** The pause between two questions about a write is this share of its age, which bounds the error of each time. */
const pauseShare = 0.2;
const answerMs = 1000;

/** Asks each home of a write until it has the write. The questions bypass the links, and repair nothing. */
export class ReplicaProbe implements WriteWatch {
  readonly #cluster: ClusterConnection;
  readonly #connections = new Map<string, NodeConnection>();
  /** Null: the node did not have the write at the end. */
  readonly #times = new Map<NodeId, (number | null)[]>();
  readonly #open = new Set<Promise<unknown>>();
  readonly #ended = new AbortController();
  #sampledAtMs = -Infinity;

  constructor(cluster: ClusterConnection) {
    this.#cluster = cluster;
  }

  onAcknowledged(key: string, { at, holders = [] }: Pick<OkAnswer, 'at' | 'holders'>): void {
    const atMs = performance.now();
    if (atMs - this.#sampledAtMs < sampleEveryMs) return;
    this.#sampledAtMs = atMs;
    const dot = dotOfPosition(at);
    // Without a snapshot the cluster is gone, which the load itself reports.
    const followed = this.#follow(key, dot, atMs, holders)
      .catch(() => {})
      .finally(() => this.#open.delete(followed));
    this.#open.add(followed);
  }

  async end(): Promise<readonly ReplicaVisibility[]> {
    this.#ended.abort();
    await Promise.all(this.#open);
    for (const connection of this.#connections.values()) connection.close();
    return Array.from(this.#times, ([node, times]) => {
      const seen = times.filter((ms) => ms !== null);
      const { p50, p99, max } = quantilesOf(seen);
      return { node, sampled: times.length, unseen: times.length - seen.length, p50, p99, max };
    }).toSorted((a, b) => compareNodes(a.node, b.node));
  }

  async #follow(key: string, dot: Dot, atMs: number, holders: readonly NodeId[]): Promise<void> {
    const findHomes = async (): Promise<readonly NodeId[]> =>
      readPlacement(await this.#cluster.recentSnapshot()).ring.placeKey(key).readers;
    await Promise.all(
      (await findHomes()).map(async (node) => {
        const ms = holders.includes(node) ? 0 : await this.#measure(() => this.#has(node, key, dot), atMs);
        // A node from which the key has moved away does not miss it.
        if (ms === null && !(await findHomes()).includes(node)) return;
        this.#times.getOrInsert(node, []).push(ms);
      }),
    );
  }

  async #measure(has: () => Promise<boolean>, atMs: number): Promise<number | null> {
    const { signal } = this.#ended;
    const pauseMs = (): number => Math.max(2, (performance.now() - atMs) * pauseShare);
    // The end of the load interrupts a pause, and one last question follows.
    const isSeen = await pollUntil(has, { pauseMs, signal }).catch((error: unknown) => {
      if (error !== signal.reason) throw error;
      return has();
    });
    return isSeen ? performance.now() - atMs : null;
  }

  async #has(node: NodeId, key: string, dot: Dot): Promise<boolean> {
    const view = (await this.#cluster.recentSnapshot()).nodes.find(
      ({ id, state }) => id === node && state === 'running',
    );
    const address = view?.address.direct ?? null;
    if (address === null) return false;
    const connection = this.#connections.getOrInsertComputed(address, () =>
      openReplabConnection(address, this.#cluster.password),
    );
    const exchange = await connection.ask({ kind: 'versions', key }, { replicas: [node] }, answerMs);
    if (exchange.type !== 'answer') {
      this.#connections.get(address)?.close();
      this.#connections.delete(address);
    }
    return isDone(exchange) && covers(parseContext(key, exchange.outcome.context ?? '')?.seen ?? [], dot);
  }
}

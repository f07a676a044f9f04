/**
 * A server may go on without its second store, so a probe that passes says nothing about that store. The proxy has to see the
 * server use it: before the fault, and again in the same way afterwards. Otherwise a server that swallows the errors of its cache
 * would pass, although it never reconnects, or sends its invalidations to a read-only node.
 */
import type { RequestKind } from '../../../model/query-gate.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { QueryHolder, type HolderParts } from './hold-queries.ts';
import { firstProbeMs } from './prober.ts';
import { ScenarioStop } from './verdicts.ts';

interface ProbeUsage {
  readonly kinds: readonly RequestKind[];
  readonly writes: boolean;
}

/** One write may be a heartbeat of replication, and one request that of a timer. */
const probesInRow = 3;
/** A server may answer the probe before it sends its requests. */
const lateRequestMs = 300;

export class StoreUsage {
  /** Such as `Redis`. */
  readonly title: string;
  readonly #parts: HolderParts;
  /** What each probe has caused before the fault. */
  #usual: ProbeUsage = { kinds: [], writes: true };
  #readsFollowers = false;

  constructor(parts: HolderParts, title: string) {
    this.#parts = parts;
    this.title = title;
  }

  get writes(): boolean {
    return this.#usual.writes;
  }

  /** Throws ScenarioStop unless each probe makes the server use the store. */
  async learn(): Promise<void> {
    const { cluster } = this.#parts;
    const samples: ProbeUsage[] = [];
    while (samples.length < probesInRow)
      samples.push(await this.#sample([cluster.leader, ...cluster.followers], firstProbeMs, () => false));
    if (samples.some(({ kinds }) => kinds.length === 0))
      throw new ScenarioStop('not-decided', `the server sent ${this.title} no request during a probe`, {
        fix: 'let the server connect to REDIS_URL, and choose a probe that makes it use that each time',
      });
    this.#usual = {
      kinds: samples[0]!.kinds.filter((kind) => samples.every(({ kinds }) => kinds.includes(kind))),
      writes: samples.every(({ writes }) => writes),
    };
    this.#readsFollowers = (await cluster.readUse()).followers;
  }

  /** A fault would miss a server that avoids the store, and an irregular use would get the server a wrong blame. */
  async require(): Promise<void> {
    const { prober, server, withinMs } = this.#parts;
    if (!(await prober.until(() => server.exit !== null || this.isAsUsual(), withinMs)))
      throw new ScenarioStop('not-decided', `the requests to ${this.title} changed without a fault`, {
        fix: 'choose a probe that causes the same commands each time',
      });
  }

  /** Whether probes make the server use the store as it did before. */
  async isAsUsual(): Promise<boolean> {
    const { cluster, prober } = this.#parts;
    const nodes = await cluster.listLiveNodes(this.writes && !this.#readsFollowers ? 'leader' : 'all');
    const isUse = ({ kinds, writes }: ProbeUsage): boolean => kinds.length > 0 && (writes || !this.writes);
    // The kinds tell the requests of a probe from logins, and from the loops of other connections.
    let unseen = this.#usual.kinds;
    const isComplete = (usage: ProbeUsage): boolean =>
      isUse(usage) && unseen.every((kind) => usage.kinds.includes(kind));
    for (let done = 0; done < probesInRow; done += 1) {
      const usage = await this.#sample(nodes, prober.patienceMs + this.#parts.withinMs, isComplete);
      if (!isUse(usage)) return false;
      unseen = unseen.filter((kind) => !usage.kinds.includes(kind));
    }
    return unseen.length === 0;
  }

  async #sample(
    nodes: readonly NodeId[],
    withinMs: number,
    isComplete: (usage: ProbeUsage) => boolean,
  ): Promise<ProbeUsage> {
    const { cluster, prober } = this.#parts;
    await new QueryHolder(this.#parts, nodes).watch();
    const before = await cluster.readPosition();
    const read = async (): Promise<ProbeUsage> => ({
      writes: (await cluster.readPosition())?.index !== before?.index,
      kinds: (await cluster.viewGate()).kinds,
    });
    await prober.single(withinMs);
    await prober.until(async () => isComplete(await read()), lateRequestMs, lateRequestMs / 3);
    return await read();
  }
}

import { setTimeout as wait } from 'node:timers/promises';
import { openReplabConnection } from '../../src/engines/replab/connection.ts';
import type { NodeConnection } from '../../src/cluster/client/node-connection.ts';
import { withLeaders } from '../../src/modes/single-leader/client/view.ts';
import { formatPosition } from '../../src/replication/log/position.ts';
import { connectTo } from './control.ts';

export interface Acknowledged {
  readonly value: string;
  readonly at: string;
}

const answerMs = 3000;

/** Clients that write unique keys, one after the other, at whoever leads, and note what was acknowledged. */
export class Writers {
  readonly acknowledged = new Map<string, Acknowledged>();
  unknown = 0;
  refused = 0;
  readonly #dir: string;
  readonly #pauseMs: number;
  readonly #running: readonly Promise<void>[];
  #stopped = false;
  #password = '';

  constructor(dir: string, count: number, pauseMs: number) {
    this.#dir = dir;
    this.#pauseMs = pauseMs;
    this.#running = Array.from({ length: count }, (_, i) => this.#write(i));
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(this.#running);
  }

  async #write(writer: number): Promise<void> {
    let connection: NodeConnection | null = null;
    for (let i = 0; !this.#stopped; i += 1) {
      connection ??= await this.#connect();
      const next: NodeConnection | null =
        connection === null ? null : await this.#put(connection, `w${writer}-${i}`, i);
      if (next !== connection) connection?.close();
      connection = next;
      if (this.#pauseMs > 0 || connection === null) await wait(Math.max(this.#pauseMs, 1));
    }
    connection?.close();
  }

  /** Answers with the connection for the next write; null: the leader has to be looked for. A key is never written twice. */
  async #put(connection: NodeConnection, key: string, i: number): Promise<NodeConnection | null> {
    const value = `${key}:${'v'.repeat((i * 37) % 900)}`;
    const exchange = await connection.ask({ kind: 'put', key, value }, {}, answerMs);
    if (exchange.type !== 'answer') {
      if (exchange.type !== 'unreachable') this.unknown += 1;
      return null;
    }
    const { outcome, leaderAddress } = exchange;
    if (outcome.type === 'ok') {
      this.acknowledged.set(key, { value, at: formatPosition(outcome.at) });
      return connection;
    }
    if (outcome.type === 'unknown') this.unknown += 1;
    else this.refused += 1;
    return leaderAddress === null ? null : openReplabConnection(leaderAddress, this.#password);
  }

  async #connect(): Promise<NodeConnection | null> {
    const client = await connectTo(this.#dir);
    if (client === null) return null;
    try {
      const signal = AbortSignal.timeout(1000);
      this.#password = (await client.request('hello', {}, { signal })).password;
      const snapshot = await client.request('snapshot', { fresh: false }, { signal });
      const { leaders, nodes } = withLeaders(snapshot, 'leader');
      const led = leaders.find(({ newest }) => newest)?.id;
      const address = nodes.find(({ id }) => id === led)?.address.client ?? null;
      return address === null ? null : openReplabConnection(address, this.#password);
    } catch {
      return null;
    } finally {
      client.close();
    }
  }
}

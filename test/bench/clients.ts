import { openReplabConnection } from '../../src/engines/replab/connection.ts';
import {
  isDone,
  type ClientOp,
  type OkAnswer,
  type RequestParts,
} from '../../src/cluster/client/node-connection.ts';
import type { Bench } from './cluster.ts';

export type AskNode = (op: ClientOp, parts?: RequestParts) => Promise<OkAnswer>;

/** Runs clients at the same time, each with its own connection, at the nodes in turn. */
export async function runClients(
  bench: Bench,
  name: string,
  count: number,
  work: (ask: AskNode, client: number) => Promise<unknown>,
): Promise<void> {
  const { nodes } = await bench.snapshot(name);
  const runClient = async (client: number): Promise<void> => {
    const connection = openReplabConnection(
      nodes[client % nodes.length]!.address.client!,
      bench.password(name),
    );
    const ask: AskNode = async (op, parts = {}) => {
      const exchange = await connection.ask(op, parts, 60_000);
      if (!isDone(exchange)) throw new Error(`an operation failed: ${JSON.stringify(exchange)}`);
      return exchange.outcome;
    };
    await work(ask, client).finally(() => connection.close());
  };
  await Promise.all(Array.from({ length: count }, (_, client) => runClient(client)));
}

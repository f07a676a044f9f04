import type { NodeId } from '../../../replication/node-id.ts';
import type { ServerNode } from '../../../cluster/servers/server.ts';
import { buildPgControlEndpoint } from '../config.ts';
import { PgConnection } from '../connection.ts';

/** Talks to another node through the link of this node, so that faults apply. */
export async function askPgSource<T>(
  node: ServerNode,
  source: NodeId,
  ask: (connection: PgConnection) => Promise<T>,
  signal = node.signal,
): Promise<T> {
  const endpoint = { ...buildPgControlEndpoint(node), port: node.readSetting().peers[source]! };
  const connection = await PgConnection.open(endpoint, signal);
  const close = (): void => connection.close();
  signal.addEventListener('abort', close);
  try {
    return await ask(connection);
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}

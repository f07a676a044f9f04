import type { NodeId } from '../../../replication/node-id.ts';
import type { ServerNode } from '../../../cluster/servers/server.ts';
import { buildPgControlEndpoint } from '../config.ts';
import { PgConnection } from '../connection.ts';
import { useAndClose } from '../../../cluster/servers/drivers/closing.ts';

/** Talks to another node through the link of this node, so that faults apply. */
export async function askPgSource<T>(
  node: ServerNode,
  source: NodeId,
  ask: (connection: PgConnection) => Promise<T>,
  signal = node.signal,
): Promise<T> {
  const endpoint = { ...buildPgControlEndpoint(node), port: node.readSetting().peers[source]! };
  return await useAndClose(await PgConnection.open(endpoint, signal), signal, ask);
}

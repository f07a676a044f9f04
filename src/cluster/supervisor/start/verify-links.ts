import { isClientEndpoint } from '../../../model/link-endpoint.ts';
import type { LinkView } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { pollUntil } from '../../os/poll.ts';
import { listSockets } from '../../os/process-sockets.ts';
import type { RunningCluster } from '../cluster.ts';

/** A server has this long to connect to another one. */
const connectMs = 10_000;

interface RealServer {
  readonly id: NodeId;
  readonly pid: number;
  readonly ports: readonly number[];
}

/**
 * Verifies that the servers of a real engine talk to each other only through the proxy's links, because no fault would
 * reach a direct connection. Throws `bypassed` if there is one, or if a node in `mustConnect` has no connection with
 * another node on a link.
 */
export async function verifyLinks(cluster: RunningCluster, mustConnect: readonly NodeId[]): Promise<void> {
  const { spec, events, proxy, roster } = cluster;
  if (listRealServers(cluster).length === 0) return;
  const fail = (detail: string) =>
    new ReplabError('bypassed', { cluster: spec.name, engine: spec.engine, detail });
  const poll = async () => {
    roster.changes.refuseIfClosed();
    const used = (await proxy.counters()).links.filter(
      (link) => !isClientEndpoint(link.from) && link.connections > 0,
    );
    const direct = await listDirect(listRealServers(cluster));
    if (direct !== null && direct.length > 0) throw fail(direct.join('; '));
    const lonely =
      spec.nodes.length < 2 ? [] : mustConnect.filter((id) => !used.some((link) => isAt(link, id)));
    return { used, direct, lonely };
  };
  const { used, direct, lonely } = await pollUntil(poll, {
    pauseMs: 50,
    withinMs: connectMs,
    isDone: (seen) => seen.lonely.length === 0,
  });
  if (lonely.length > 0)
    throw fail(`No link carries a connection between ${lonely.join(', ')} and another node`);
  const connections = used.reduce((sum, link) => sum + link.connections, 0);
  events.append(null, 'links-verified', { links: used.length, connections, direct: direct?.length ?? null });
}

function isAt({ from, to }: LinkView, node: NodeId): boolean {
  return from === node || to === node;
}

function listRealServers({ nodes }: RunningCluster): readonly RealServer[] {
  return nodes.flatMap(({ id, process, ready }) =>
    process === null || ready?.servicePorts === undefined
      ? []
      : [{ id, pid: process.identity!.pid, ports: Object.values(ready.servicePorts) }],
  );
}

/** A sentence for each connection to a real port of another node; null if the system does not show the sockets. */
async function listDirect(servers: readonly RealServer[]): Promise<readonly string[] | null> {
  const sockets = await listSockets(new Map(servers.map(({ id, pid }) => [id, [pid]]))).catch(() => null);
  if (sockets === null) return null;
  return [...sockets].flatMap(([from, ends]) =>
    ends.flatMap(({ remotePort }) => {
      const to = servers.find(({ id, ports }) => id !== from && ports.includes(remotePort));
      return to === undefined ? [] : [`A process of ${from} is connected to port ${remotePort} of ${to.id}`];
    }),
  );
}

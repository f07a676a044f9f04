import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterRecord } from '../../../src/cluster/state/cluster-record.ts';
import { PgConnection } from '../../../src/engines/postgres/connection.ts';
import { postgresEngine } from '../../../src/engines/postgres/postgres.ts';
import { buildEndpoint } from '../../../src/cluster/servers/drivers/login.ts';
import type { Endpoint } from '../../../src/cluster/state/attachment.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { longLimitMs } from '../../support/limits.ts';
import { atEnd } from '../../support/until.ts';
import type { Shell } from '../replab.ts';

export function locateOnlyCluster({ env }: Shell, ...names: readonly string[]): string {
  return join(env['XDG_STATE_HOME']!, 'replab/c1', ...names);
}

/** The way to a node through the proxy. */
export async function findPgEndpoint(replab: Shell, node: string): Promise<Endpoint> {
  const { nodes } = await replab.json<Snapshot>('status');
  const record = JSON.parse(readFileSync(locateOnlyCluster(replab, 'cluster.json'), 'utf8')) as ClusterRecord;
  return buildEndpoint(postgresEngine, record, nodes.find(({ id }) => id === node)!.address.client!);
}

/** A connection of an application, which knows nothing of replab's driver. */
export async function connectAsApp(replab: Shell, node: string): Promise<PgConnection> {
  const connection = await PgConnection.open(
    await findPgEndpoint(replab, node),
    AbortSignal.timeout(longLimitMs),
  );
  atEnd(() => connection.close());
  return connection;
}

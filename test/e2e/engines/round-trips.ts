import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { buildEndpoint } from '../../../src/cluster/servers/drivers/login.ts';
import type { ServerEngine } from '../../../src/cluster/servers/server-engine.ts';
import type { ClusterRecord } from '../../../src/cluster/state/cluster-record.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Op } from '../../../src/replication/requests/request.ts';
import { longLimit, longLimitMs } from '../../support/limits.ts';
import { atEnd } from '../../support/until.ts';
import type { Shell } from '../replab.ts';
import { locateOnlyCluster } from './postgres-access.ts';
import { openRelay } from './relay.ts';

/** Opens a driver through a TCP relay. A round trip begins whenever the driver sends after the server has sent. */
async function openCounted(own: Shell, engine: ServerEngine, role: string, user = engine.login.user) {
  const { nodes } = await own.json<Snapshot>('status');
  const record = JSON.parse(readFileSync(locateOnlyCluster(own, 'cluster.json'), 'utf8')) as ClusterRecord;
  const endpoint = buildEndpoint(engine, record, nodes.find((node) => node.role === role)!.address.client!);
  let roundTrips = 0;
  let hasServerSent = true;
  const port = await openRelay(endpoint.port, (client, server) => {
    client.on('data', () => {
      if (hasServerSent) roundTrips += 1;
      hasServerSent = false;
    });
    server.on('data', () => (hasServerSent = true));
    client.pipe(server);
  });

  const open = await engine.loadDriver();
  const driver = await open({ ...endpoint, port, user }, AbortSignal.timeout(longLimitMs));
  atEnd(() => driver.close());
  const members = nodes.map(({ id }) => id);
  return async (op: Op, sync = 'none') => {
    roundTrips = 0;
    const options = { sync, 'write-timeout': longLimit };
    return { ...(await driver.run(op, { options, members, isLocal: false })), roundTrips };
  };
}

/** More round trips would make an engine look slow in a cluster with regions. The cluster has three nodes. */
export async function expectOneRoundTrip(own: Shell, engine: ServerEngine): Promise<void> {
  await own.ok('wait', 'caught-up', '--timeout', longLimit);
  const run = await openCounted(own, engine, 'leader');
  const key = "trip'; COMMIT; -- ";
  for (const sync of ['none', '1']) {
    const value = `${sync}\\'); DROP TABLE replab_kv; -- `;
    const written = await run({ kind: 'put', key, value }, sync);
    expect(written).toMatchObject({ type: 'ok', roundTrips: 1 });
    if (sync === '1') expect(written.type === 'ok' && written.copies).toBeGreaterThan(1);
    expect(await run({ kind: 'get', key })).toMatchObject({ result: { value }, roundTrips: 1 });
  }

  // `read_only` does not stop the admin of MySQL and MariaDB, so the request itself must.
  if (engine.adminUser === undefined || engine.sql === undefined) return;
  const runAsAdmin = await openCounted(own, engine, 'follower', engine.adminUser);
  expect(await runAsAdmin({ kind: 'put', key: 'errant', value: '1' })).toMatchObject({ code: 'not-leader' });
  expect(await runAsAdmin({ kind: 'get', key: 'errant' })).toMatchObject({ result: { value: null } });
}

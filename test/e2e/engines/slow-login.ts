import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect } from 'vitest';
import { openCluster } from '../../../src/modes/open-cluster.ts';
import { longLimitMs } from '../../support/limits.ts';
import { atEnd, until } from '../../support/until.ts';
import type { Shell } from '../replab.ts';

/** A client that logs in again after each timeout keeps a busy server down: its requests must wait for one login. */
export async function expectOneSlowLogin({ env }: Shell): Promise<void> {
  const cluster = await openCluster({ name: null, root: join(env['XDG_STATE_HOME']!, 'replab') });
  atEnd(() => cluster.close());
  const { id, address } = (await cluster.freshSnapshot()).nodes.at(0)!;

  // The relay holds all bytes until it is released.
  const released = Promise.withResolvers<void>();
  let logins = 0;
  const relay = createServer((client) => {
    logins += 1;
    const server = connect(Number(address.direct.split(':').at(-1)), '127.0.0.1');
    client.on('error', () => server.destroy());
    server.on('error', () => client.destroy()).pipe(client);
    void released.promise.then(() => client.pipe(server));
  }).listen(0, '127.0.0.1');
  await once(relay, 'listening');
  const { port } = relay.address() as AddressInfo;
  const connection = cluster.kind.access.connect(cluster, { node: id, address: `127.0.0.1:${port}` });
  atEnd(() => {
    connection.close();
    relay.close();
  });

  const read = (withinMs: number) => connection.ask({ kind: 'get', key: 'x' }, { local: true }, withinMs);
  await until('a login', async () => (await read(50)).type === 'late' && logins > 0);
  expect(await read(50)).toEqual({ type: 'late' });
  released.resolve();
  expect(await read(longLimitMs)).toMatchObject({ outcome: { type: 'ok' } });
  expect(logins).toBe(1);
}

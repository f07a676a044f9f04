import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { openCluster } from '../../../src/modes/open-cluster.ts';
import { longLimitMs } from '../../support/limits.ts';
import { atEnd, until } from '../../support/until.ts';
import type { Shell } from '../replab.ts';
import { openRelay } from './relay.ts';

/**
 * A client that logs in again after each timeout keeps a busy server down, so its requests must wait for one login. A login that
 * hangs for long may be on a dead connection, and is replaced.
 */
export async function expectOneSlowLogin({ env }: Shell): Promise<void> {
  const cluster = await openCluster({ name: null, root: join(env['XDG_STATE_HOME']!, 'replab') });
  atEnd(() => cluster.close());
  const { id, address } = (await cluster.freshSnapshot()).nodes.at(0)!;

  // The relay holds all bytes until it is released.
  const released = Promise.withResolvers<void>();
  let logins = 0;
  const port = await openRelay(Number(address.direct.split(':').at(-1)), (client, server) => {
    logins += 1;
    void released.promise.then(() => client.pipe(server));
  });
  const connection = cluster.kind.access.connect(cluster, { node: id, address: `127.0.0.1:${port}` });
  atEnd(() => connection.close());

  const read = (withinMs: number) => connection.ask({ kind: 'get', key: 'x' }, { local: true }, withinMs);
  await until('a login', async () => (await read(50)).type === 'late' && logins > 0);
  expect(await read(50)).toEqual({ type: 'late' });
  expect(logins).toBe(1);

  const readClock = performance.now.bind(performance);
  const aMinuteLater = vi.spyOn(performance, 'now').mockImplementation(() => readClock() + 60_000);
  atEnd(() => aMinuteLater.mockRestore());
  await until('a second login', async () => (await read(50)).type === 'late' && logins > 1);
  released.resolve();
  expect(await read(longLimitMs)).toMatchObject({ outcome: { type: 'ok' } });
  expect(logins).toBe(2);
}

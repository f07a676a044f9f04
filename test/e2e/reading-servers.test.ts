import { join } from 'node:path';
import { Redis } from 'ioredis';
import { describe, expect, test } from 'vitest';
import { diffShard } from '../../src/cluster/client/diff-cluster.ts';
import { readDataset } from '../../src/cluster/client/read-dataset.ts';
import type { NodeView } from '../../src/model/snapshot.ts';
import { openCluster } from '../../src/modes/open-cluster.ts';
import type { LogReplicaReport } from '../../src/replication/single-leader/observer/replica-view.ts';
import { testLimitMs } from '../support/limits.ts';
import { atEnd, until } from '../support/until.ts';
import { connectAsApp } from './engines/postgres-access.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { cluster } from './replab.ts';

/** As long as a test may take, so no read ends by its deadline. */
const patience = { withinMs: testLimitMs };

/** Three servers of Redis, of which n3 has another value. */
async function openDiverged() {
  const replab = await cluster('--engine', 'redis');
  await replab.ok('put', 'k', 'good');
  await replab.ok('wait', 'caught-up');
  const n3 = new Redis(new URL((await replab.json<{ readonly url: string }>('url', 'n3')).url).href);
  await n3.config('SET', 'replica-read-only', 'no');
  await n3.set('k', 'bad');
  n3.disconnect();
  const open = await openCluster({ name: null, root: join(replab.env['XDG_STATE_HOME']!, 'replab') });
  atEnd(() => open.close());
  // A snapshot can fall between the arrivals of a ping. Checksums at two places in the log prove nothing.
  const snapshot = await until('the checksums to differ at one place', async () => {
    const seen = await open.freshSnapshot();
    const [first, , third] = seen.nodes.map((node) => (node as NodeView & LogReplicaReport).digest);
    return first && third && first.at === third.at && first.value !== third.value && seen;
  });
  return { replab, open, snapshot };
}

type Open = Awaited<ReturnType<typeof openCluster>>;
type AskDriver = NonNullable<Open['kind']['access']['askDriver']>;
type Driver = Parameters<Parameters<AskDriver>[2]>[0];

/** The same connection, but `disturb` runs between the login at a server and its read. */
function disturbed(open: Open, disturb: (node: string, driver: Driver) => Promise<Driver | void>): Open {
  const { access } = open.kind;
  const askDriver: AskDriver = (connection, view, use, limits) =>
    access.askDriver!(
      connection,
      view,
      async (driver) => use((await disturb(view.id, driver)) ?? driver),
      limits,
    );
  return { ...open, kind: { ...open.kind, access: { ...access, askDriver } } };
}

describe.skipIf(!(await isEngineInstalled('redis')))('a read of a redis server', () => {
  test('shows a divergence although a ping moves the log meanwhile', async () => {
    const { open, snapshot } = await openDiverged();
    const slow = disturbed(open, async (_, driver) => {
      const first = await driver.locate();
      await until('a ping', async () => (await driver.locate()).point!.offset > first.point!.offset);
      return {
        locate: () => Promise.resolve(first),
        readContents: driver.readContents.bind(driver),
      } as Driver;
    });
    const { nodes } = await diffShard(slow, snapshot, 0, patience);
    expect(nodes.map(({ state }) => state)).toEqual(['equal', 'equal', 'diverged']);
  });

  test('ends when the server is paused or killed, and blames no other', async () => {
    const { replab, open, snapshot } = await openDiverged();
    const hitting = (action: string, victim: string) =>
      disturbed(open, async (node) => {
        if (node === victim) await replab.ok(action, node);
      });
    expect((await diffShard(hitting('pause', 'n2'), snapshot, 0, patience)).nodes).toMatchObject([
      { state: 'equal' },
      { state: 'unknown', reason: 'it is paused' },
      { state: 'diverged' },
    ]);
    expect((await readDataset(hitting('kill', 'n1'), patience)).unread).toMatchObject([
      { reason: expect.stringMatching(/^n1 cannot be read: /) },
    ]);
  });
});

test.skipIf(!(await isEngineInstalled('postgres')))(
  'the sums of diff on postgres give way to a lock, and nodes that catch up meanwhile show one position',
  async () => {
    const replab = await cluster('--engine', 'postgres', '--nodes', '2');
    const app = await connectAsApp(replab, 'n1');
    await app.query('create table large as select generate_series(1, 5000) n; create table locked (n int)');
    await replab.ok('wait', 'caught-up');
    await replab.ok('partition', 'n2');
    await app.query('insert into locked values (1)');
    await app.query('begin; lock locked');
    const open = await openCluster({ name: null, root: join(replab.env['XDG_STATE_HOME']!, 'replab') });
    atEnd(() => open.close());
    let logins = 0;
    // The third login is the first one after the sums.
    const healing = disturbed(open, async () => {
      if ((logins += 1) !== 3) return;
      await app.query('insert into locked values (2); commit');
      await replab.ok('heal');
      await replab.ok('wait', 'caught-up');
    });
    const { reference, nodes } = await diffShard(healing, await open.freshSnapshot(), 0, patience);
    const equal = { state: 'equal', at: reference!.at };
    expect(nodes).toMatchObject([equal, equal]);

    // n2 catches up after the sums, but the leader writes again after the read of n2.
    await replab.ok('partition', 'n2');
    await app.query('insert into locked values (3)');
    logins = 0;
    const writing = disturbed(open, async () => {
      if ((logins += 1) === 3) await replab.ok('heal').then(() => replab.ok('wait', 'caught-up'));
      if (logins === 4)
        await replab.ok('partition', 'n2').then(() => app.query('insert into locked values (4)'));
    });
    const later = await diffShard(writing, await open.freshSnapshot(), 0, patience);
    expect(later.nodes[1]).toMatchObject({ state: 'behind' });
    expect(later.nodes[1]).not.toMatchObject({ at: later.reference!.at });
  },
);

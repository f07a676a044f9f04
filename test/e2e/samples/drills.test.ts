// @module-tag full
/** The samples of output in the guides to drills, two stores and `run`. `package.test.ts` has the first two of drills.md. */
import { expect, test } from 'vitest';
import { expectSample } from '../../house/samples.ts';
import { longLimit } from '../../support/limits.ts';
import { isEngineInstalled } from '../engines/installed.ts';
import { copyExample, hasPytest } from '../example-copy.ts';

const hasPostgres = await isEngineInstalled('postgres');
const hasBothStores = hasPostgres && (await isEngineInstalled('redis'));

const within = ['--within', longLimit];
const lostCount = /\d+(?= acknowledged writes)/g;

test.runIf(hasPostgres)('PostgreSQL: a failover loses writes of the orders', async () => {
  const { run } = await copyExample('orders');
  const { exit, text } = await run('drill', '--only', 'lost-writes', '--check', 'lost-writes', ...within);
  expect(exit, text).toBe(1);
  expectSample('docs/drills.md', 'loses writes  the new leader lacks', text, [lostCount]);
});

test.runIf(hasPostgres)('PostgreSQL: the orders recover from broken connections to an upstream', async () => {
  const { run } = await copyExample('orders');
  // The cluster of `run` stands for the user's own database.
  const drill = ['replab', 'drill', '--upstream', 'DATABASE_URL', ...within];
  const { exit, text } = await run('run', '--nodes', '1', '--serve', 'none', '--', ...drill);
  expect(exit, text).toBe(0);
  // A fast recovery reads "at once".
  const varying = [/\S+ after the outage/g, /(?:\d+|no) probes?/g];
  expectSample('docs/drill-upstream.md', 'all packets are lost', text, varying);
});

test.runIf(hasBothStores)(
  'PostgreSQL with Redis: a sweep and a drill find the bugs of the profiles',
  async () => {
    const { run } = await copyExample('profiles');

    // To save time, only the trap that the page shows.
    const sweep = await run('sweep', '--nodes', '1', '--only', '1:lose-reply');
    expect(sweep.exit, sweep.text).toBe(1);
    expectSample('docs/two-stores.md', 'written twice', sweep.text);

    const drill = await run('drill', '--only', 'postgres:lost-writes', '--verify', 'node check.js');
    expect(drill.exit, drill.text).toBe(1);
    expectSample('docs/drills.md', '--verify failed', drill.text, [/user\d+/g, /id \d+/g, lostCount]);
  },
);

test.runIf(hasPostgres && hasPytest())('PostgreSQL: the summary of a run of the shop', async () => {
  const { run } = await copyExample('shop');
  const { exit, text } = await run('run', '--', 'python3', '-m', 'pytest');
  expect(exit, text).toBe(1);
  // The leader can die before it has sent the last order.
  expectSample('docs/testing.md', 'ended with exit 1', text, ['no committed change that reached a log']);
});

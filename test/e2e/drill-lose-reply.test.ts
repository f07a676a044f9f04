import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { DrillReport } from '../../src/app/testing/drill/result.ts';
import { quoteLiterally } from '../../src/lib/shell-words.ts';
import { expectSample } from '../house/samples.ts';
import { atEnd, enterTempDir } from '../support/until.ts';
import { drillIn } from './drilled.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';
import { hasClients, redisCli, sendRequest, serveLine } from './served.ts';

const own = shell();
const drill = drillIn(own);
const server = [process.execPath, join(import.meta.dirname, 'fixtures/charging-server.ts')]
  .map(quoteLiterally)
  .join(' ');
const probe = `${sendRequest}/\${REPLAB_PROBE_ID:?}`;
const countCharges = 'curl -fsS "${DATABASE_URL:?}"';

/** A POST charges once for each idempotency key. Each reply has the number of charges. */
async function startPayments() {
  const keys = new Set<unknown>();
  const api = createServer(({ method, headers }, reply) => {
    if (method === 'POST') keys.add(headers['idempotency-key'] ?? Symbol());
    reply.end(`${keys.size}\n`);
  }).listen(0, '127.0.0.1');
  atEnd(() => api.close().closeAllConnections());
  await once(api, 'listening');
  return `http://127.0.0.1:${(api.address() as AddressInfo).port}/`;
}

describe.runIf(hasClients())('an HTTP API', () => {
  test('is charged twice by a retry without a key', async () => {
    enterTempDir();
    const file = { upstream: await startPayments(), serve: server, probe, count: countCharges };
    writeFileSync('replab.yaml', JSON.stringify(file));
    const { exit, stdout, stderr } = await own.run('drill --only lose-reply --junit a.xml'.split(' '));
    expect(exit, stdout + stderr).toBe(1);
    expectSample('docs/drills.md', 'wrong count', stdout + stderr);
    expect(readFileSync('a.xml', 'utf8')).toMatch(/name="lose-reply".*\s*<failure.*wrong count/);
  });

  test('is charged once by a retry with a key', async () => {
    const flags = ['--upstream', await startPayments(), '--only', 'lose-reply', '--count', countCharges];
    expect(await drill(`FIX=1 ${server}`, flags, probe)).toMatchObject({
      exit: 0,
      runs: [{ verdict: 'recovered', lostReplies: 2, notes: [] }],
    });
  });
});

test.runIf(hasClients() && (await isEngineInstalled('redis')))(
  'on a cluster of Redis, a repeated INCR is a wrong count, which a team can accept',
  { tags: 'full' },
  async () => {
    enterTempDir();
    const increment = `timeout 3 ${redisCli} incr n`;
    const flags = [...'--engine redis --only lose-reply --accept --count'.split(' '), `${redisCli} get n`];
    expect(await drill(serveLine(`${increment} || ${increment}`), flags)).toMatchObject({
      exit: 0,
      runs: [{ verdict: 'wrong-count', miscount: { probes: 1, added: 2, perProbe: 1 } }],
      acceptance: { added: [{ scenario: 'lose-reply', result: 'wrong count' }] },
    });
  },
);

test('--count is refused without its scenario', async () => {
  const { exit, stderr } = await own.say('drill --count true --only crash --serve false -- false'.split(' '));
  expect([exit, stderr]).toEqual([3, expect.stringContaining('--count judges only the scenario lose-reply')]);
});

test('`count` adds the scenario, and without it the `only: lose-reply` of replab.yaml is the trap of a sweep', async () => {
  enterTempDir();
  const runWith = async (more: object) => {
    // A probe that makes no connection ends the drill at once.
    const program = { serve: 'sleep 600', ready: 'true', probe: 'true' };
    const file = { upstream: await startPayments(), only: 'lose-reply', ...program, ...more };
    writeFileSync('replab.yaml', JSON.stringify(file));
    const { stdout, stderr } = await own.run(['drill', '--json']);
    const { runs, notTried } = JSON.parse(stdout) as DrillReport;
    const tasks = [...runs.map(({ scenario }) => scenario), ...notTried];
    return { tasks, hasWarning: stderr.includes('add `count`') };
  };
  expect(await runWith({})).toEqual({ tasks: ['vanish', 'crash', 'switchover'], hasWarning: true });
  expect(await runWith({ count: 'true' })).toEqual({ tasks: ['lose-reply'], hasWarning: false });
  expect((await runWith({ count: 'true', only: '1:lose-reply', verify: 'false' })).tasks).toEqual([
    'vanish',
    'crash',
    'switchover',
    'lose-reply',
  ]);
});

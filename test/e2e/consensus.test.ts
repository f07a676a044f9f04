// @module-tag full
import { describe, expect, test } from 'vitest';
import type { CheckReport } from '../../src/verify/checkers/check-report.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { until } from '../support/until.ts';
import { cluster, shell } from './replab.ts';
import { startLoad } from './running-load.ts';

/** A cluster that takes command lines as people type them. */
async function up(flags: string) {
  const own = await cluster(...flags.split(' '));
  const say = (line: string) => own.say(line.split(' '));
  const status = () => own.json<Snapshot>('status');
  const findLeader = (old?: string) =>
    until('a leader', async () => (await status()).health.shards[0]!.writers.find((id) => id !== old));
  return {
    say,
    status,
    findLeader,
    async type(...lines: readonly string[]): Promise<void> {
      for (const line of lines) await own.ok(...line.split(' '));
    },
    async check(words: string, name: string) {
      const { exit, stdout, document } = await say(`check ${words}`);
      const { claims } = document as unknown as CheckReport;
      return { exit, stdout, ...claims.find((claim) => claim.name === name)! };
    },
    async loadLeader() {
      const load = await startLoad(own);
      await load.awaitWrites(await findLeader(), 25);
      return load;
    },
  };
}

/** Heartbeats still pass, so the leader stays the leader. */
const holdEntries = 'link @leader:@followers --class append --delay 1m';

describe('a leader is killed under load', () => {
  test(
    '--sync 1 --failover quorum promises to lose no write, and loses none',
    { tags: 'commit' },
    async () => {
      const { type, loadLeader, check } = await up('--nodes 3 --sync 1 --failover quorum');
      await loadLeader();
      await type('kill @leader', 'wait leader', 'load stop l1');
      expect(await check('l1', 'lost-writes')).toMatchObject({
        exit: 0,
        verdict: 'valid',
        promise: { state: 'promised' },
        figures: { lost: 0, undecided: 0 },
      });
    },
  );

  test('with --sync none --failover naive, check lists each write that the new leader lacks', async () => {
    const { type, say, loadLeader, check } = await up('--nodes 3 --sync none --failover naive');
    const { acknowledged, awaitWrites } = await loadLeader();
    await type(holdEntries);
    await awaitWrites('@leader', 25);
    await type('kill @leader', 'wait leader', 'load stop l1');
    const log = (await say('log @leader --after 0 --json')).stdout;
    const gone = acknowledged().filter((at) => !log.includes(`"${at}"`));
    const { lost, promise, stdout } = await check('l1', 'lost-writes');
    expect(gone.length).toBeGreaterThanOrEqual(25);
    expect(lost!.map(({ at }) => at)).toEqual(gone);
    expect(promise).toMatchObject({ state: 'allowed', why: expect.stringContaining('--sync none') });
    expect(stdout).toMatch(new RegExp(`LOST KEY.*\\n +l1/k\\d+ +\\S+ +u\\d+ +\\S+ +${gone[0]}\\n`));
  });
});

describe('linearizability', () => {
  test('holds with --preset consensus under a partition, a kill, a pause and a one-way cut', async () => {
    const { type, loadLeader, check, findLeader } = await up('--preset consensus --election-timeout 600ms');
    const { awaitWrites } = await loadLeader();
    for (const [fault, end] of [
      ['isolate OLD', 'heal'],
      ['kill OLD', 'start all'],
      ['pause OLD', 'resume all'],
      ['cut all:OLD', 'heal'],
    ] as const) {
      const old = await findLeader();
      await type(fault.replace('OLD', old));
      await awaitWrites(await findLeader(old), 25);
      await type(end, 'wait caught-up');
    }
    await type('load stop l1', 'check l1 --as linearizable');
    // Followers apply the last writes late, and the final reads must wait for that.
    await type('load register --ops 40 --reads 0%', 'check l2', 'wait converged', 'diff');
    expect(await check('l1', 'linearizable')).toMatchObject({
      exit: 0,
      verdict: 'valid',
      promise: { state: 'promised' },
    });
  });

  test('is violated without the majority for writes; the setting wins over the preset', async () => {
    const { type, check } = await up('--preset consensus --sync none');
    await type('put x 1', 'wait caught-up', holdEntries, 'put x 2', 'kill @leader', 'get x');
    expect(await check('manual --as linearizable', 'linearizable')).toMatchObject({ exit: 1 });
  });

  test('is violated by a read that skips the barrier; a replaced leader refuses all others', async () => {
    const { type, say, check, findLeader } = await up('--preset consensus');
    await type('put x 1');
    const old = await findLeader();
    await type(`isolate ${old}`);
    await findLeader(old);
    await type('put x 2');
    expect(await say(`get x --at ${old}`)).toMatchObject({ exit: 8 });
    expect(await say(`put x 3 --at ${old}`)).toMatchObject({ exit: 8 });
    expect(await say(`get x --read ${old}`)).toMatchObject({ exit: 0, stdout: '1\n' });
    expect(await check('manual --as linearizable', 'linearizable')).toMatchObject({ exit: 1 });
  });
});

test('a put waits for the successor of a paused leader, but not for an election that is impossible', async () => {
  const { type, say, status } = await up('--nodes 3');
  await type('set --preset consensus sync=1', 'wait caught-up');
  expect((await status()).options).toMatchObject({ failover: 'quorum', sync: '1', 'read-level': 'barrier' });
  await type('pause n1', 'put x 1', 'kill @leader');
  expect((await say('put x 2 --timeout 10m')).document).toMatchObject({ error: { code: 'no-leader' } });
});

test('a user fences a replaced leader only with --show-epoch', async () => {
  const { type, say } = await up('--nodes 2');
  await type('isolate n1', 'promote n2 --force', 'put x 1 --as ann', 'put x 2 --as ann --at n1');
  const shown = await say('put x 3 --as ann --at n1 --show-epoch');
  expect(shown.document).toMatchObject({ error: { code: 'stale-leader' } });
  expect(await say('put x 4 --at n1')).toMatchObject({ exit: 8 });
});

test('modes prints from how many nodes on each setting may lose acknowledged writes', async () => {
  const text = await shell().ok('modes', 'single-leader');
  const rowsOf = (failover: string) =>
    [...text.matchAll(new RegExp(`^${failover} +(\\w+) +(?:(\\d+) or more|any +nothing)`, 'gm'))]
      .map(([, sync, nodes = 'never']) => `${sync}:${nodes}`)
      .join(' ');
  // One node without the write is enough to lose it. Under quorum failover, a majority must lack it.
  expect(rowsOf('naive')).toBe('none:2 1:3 2:4 NODE:3 majority:3 all:never');
  expect(rowsOf('manual')).toBe(rowsOf('naive'));
  expect(rowsOf('quorum')).toBe('none:3 1:5 2:7 NODE:5 majority:never all:never');
});

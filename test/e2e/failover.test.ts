import { describe, expect, test } from 'vitest';
import { cluster, reusedCluster } from './replab.ts';

const reused = reusedCluster();

interface LogLine {
  readonly node: string;
  readonly discarded: boolean;
  readonly at: { readonly text: string };
}

function lines<T>(ndjson: string): T[] {
  return ndjson
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as T);
}

describe('losing the leader', () => {
  test('what only the old leader has is given up, listed, and undone', async () => {
    const { ok, say } = await cluster('--sync', 'none');
    await ok('put', 'x', 'both');
    await ok('wait', 'caught-up');
    await ok('isolate', 'n1');
    expect(await ok('put', 'x', 'lost')).toContain('1@n1/4, on 1 of 3');
    await ok('promote', 'n2', '--force');
    await ok('put', 'y', 'new', '--at', 'n2');

    // Two leaders: the old one has not heard of the new one, and still serves its own.
    expect(await ok('status')).toMatch(/2 leaders: n1 \(1@n1\) has not heard of n2 \(2@n2\)/);
    expect(await ok('get', 'x', '--read', '@leader.old')).toBe('lost\n');
    const split = await say(['diff', '--json']);
    expect(split.exit).toBe(1);
    expect(JSON.parse(split.stdout)).toMatchObject({
      state: 'diverged',
      reference: { node: 'n2' },
      nodes: [{ node: 'n1', state: 'diverged', reason: 'forked' }, {}, {}],
    });

    await ok('expect', 'lost.acknowledged = 1 and lost.atRisk[node="n1"].entries = 1');
    expect(await ok('heal')).toMatch(/^1 acknowledged write is lost$/m);
    await ok('wait', 'converged');
    await ok('expect', 'lost.acknowledged = 1 and lost.perhaps = 0');
    expect(await say(['kill', '@leader.old'])).toMatchObject({ exit: 4 });
    expect(await ok('get', 'x', '--read', 'n1')).toBe('both\n');
    expect(await ok('get', 'y', '--read', 'n1')).toBe('new\n');
    expect(lines<LogLine>(await ok('log', '--discarded', '--json'))).toMatchObject([
      { node: 'n1', discarded: true, at: { text: '1@n1/4' } },
    ]);
    expect(await ok('log', '--discarded')).toBe(
      'n1 discarded  1@n1/4        x = "lost"  (was "both")  acknowledged\n',
    );
    expect(await ok('events')).toMatch(/n1 +discarded/);
    expect(await say(['diff'])).toMatchObject({ exit: 0 });
  });

  test('a node that is behind another is not promoted, unless by force', async () => {
    const { ok, say } = await reused();
    await ok('set', 'sync=1');
    await ok('isolate', 'n3');
    await ok('put', 'x', '1');
    await ok('kill', 'n1');
    const refused = await say(['promote', 'n3']);
    expect(refused).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('replab promote -c c1 n3 --force'),
    });
    expect(await say(['promote', '@leader'])).toMatchObject({ exit: 4 });
    expect(await ok('promote', 'n3', '--force')).toMatch(/^n3 leads epoch \d+@n3/);
  });

  test('what is so already changes nothing', async () => {
    const { ok, say, json } = await reused('--nodes', '2');
    await ok('kill', 'n2');
    expect(await json('resume', 'all')).toMatchObject({ changed: false, nodes: [{ id: 'n1' }] });
    expect(await say(['resume', 'n2'])).toMatchObject({ exit: 8 });
    expect(await json('kill', 'n2')).toMatchObject({ changed: false, nodes: [{ id: 'n2', changed: false }] });
    expect(await json('heal')).toMatchObject({ changed: false, healed: [] });
    expect(await json('resume', 'n1')).toMatchObject({ changed: false });
    expect(await json('start', 'all')).toMatchObject({
      changed: true,
      nodes: [
        { id: 'n1', changed: false },
        { id: 'n2', changed: true },
      ],
    });
    const { id } = await json<{ id: string }>('isolate', 'n2');
    expect(await json('isolate', 'n2')).toMatchObject({ id, changed: false });
  });
});

describe('judging', () => {
  test('expect: 0 true, 1 false, 2 cannot be told, with what was seen', async () => {
    const { ok, say, json } = await reused('--nodes', '2');
    expect(await json('expect', 'nodes[id="n2"].lag.entries = 0')).toMatchObject({
      value: true,
      operands: [{ text: 'nodes[id="n2"].lag.entries', value: 0 }],
    });
    const wrong = await say(['expect', '$count(leaders) = 2', '--within', '200ms', '--json']);
    expect(wrong.exit).toBe(1);
    expect(JSON.parse(wrong.stdout)).toMatchObject({
      value: false,
      operands: [{ text: '$count(leaders)', value: 1 }],
    });
    await ok('kill', 'n2');
    const unknown = await say(['expect', 'nodes[id="n2"].lag.entries = 0', '--within', '200ms']);
    expect(unknown).toMatchObject({
      exit: 2,
      stdout: expect.stringContaining('nodes[id="n2"].lag.entries is not known'),
    });
  });

  test('diff: 2 while a node is behind or not known', async () => {
    const { ok, say } = await reused();
    await ok('isolate', 'n3');
    await ok('put', 'x', '1');
    await ok('wait', 'caught-up', 'n2');
    const behind = await say(['diff', '--json']);
    expect(behind.exit).toBe(2);
    expect(JSON.parse(behind.stdout)).toMatchObject({
      state: 'behind',
      nodes: [
        { state: 'equal' },
        { state: 'equal' },
        {
          state: 'behind',
          differing: 1,
          differences: [
            { key: 'x', state: 'behind', reference: '1', node: null, changedAt: expect.any(String) },
          ],
        },
      ],
    });
    await ok('kill', 'n2');
    expect(await say(['diff'])).toMatchObject({
      exit: 2,
      stdout: expect.stringMatching(/n2 +unknown +\? +\? +it is killed/),
    });
  });

  test('a fault that held back data says so, one that did not says that', async () => {
    const { ok, json } = await reused();
    const { id } = await json<{ id: string }>('isolate', 'n3');
    await ok('put', 'x', '1');
    await ok('wait', 'caught-up', 'n2');
    const { faults } = await json<{ faults: { id: string; hit: { payload: number } }[] }>('faults');
    expect(faults[0]!.hit.payload).toBeGreaterThan(0);
    expect(await ok('faults')).toMatch(/f\d+ +isolate n3 .* [1-9]\d* with data$/m);
    expect(await ok('heal', id)).toMatch(/^healed f\d+ \(isolate n3\): it held back \d+ /);
    expect(await ok('faults')).toBe('No fault is in force.\n');
  });
});

import { describe, expect, test } from 'vitest';
import { cluster } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

describe.skipIf(!(await isEngineInstalled('redis')))('clients of a real engine', () => {
  test('a session, diff and lost tell the writes before a fork from those after it', async () => {
    const { ok, say } = await cluster('--engine', 'redis', '--fencing', 'off');
    const read = async (...words: readonly string[]) => {
      const { exit, stdout } = await say([...words, '--json']);
      return { exit, ...(JSON.parse(stdout) as object) };
    };
    expect(await ok('status')).toContain('Redis · single-leader');
    await ok('put', 'kept', '1');
    await ok('wait', 'caught-up');
    await ok('partition', 'n1/n2,n3');
    await ok('put', 'x', '1', '--as', 'ann');
    await ok('put', 'y', '1');
    const own = [
      'get',
      'x',
      '--as',
      'ann',
      '--guarantee',
      'read-your-writes',
      '--read',
      'n2',
      '--wait',
      '10ms',
    ];
    expect(await read(...own)).toMatchObject({ value: '1', node: 'n1' });
    expect(await read('diff')).toMatchObject({ exit: 2, state: 'behind' });

    await ok('promote', 'n2', '--force');
    // The values do not show these losses, but each write began past the fork.
    await ok('put', 'x', '2');
    await ok('put', 'y', '2');
    expect(await read('lost')).toMatchObject({
      exit: 1,
      count: 2,
      complete: true,
      onlyRecorded: true,
      writes: [
        {
          key: 'x',
          value: '1',
          client: 'ann',
          time: expect.stringMatching(/Z$/) as string,
          state: 'missing',
        },
        { key: 'y', value: '1', state: 'missing' },
      ],
    });
    await ok('url');
    expect(await read('lost')).toMatchObject({
      count: 2,
      complete: false,
      unknown: [expect.stringContaining('other clients')],
      dropped: [
        { from: 'n1', to: 'n2', unknown: null, rows: [{ values: { key: 'x' } }, { values: { key: 'y' } }] },
      ],
    });
    expect(await read('diff')).toMatchObject({ exit: 1, nodes: [{ node: 'n1', reason: 'forked' }, {}, {}] });
    expect(await read(...own)).toMatchObject({ value: '2', lost: [{ perhaps: true }] });

    expect(await read('skip', 'n2')).toMatchObject({ exit: 0, changed: false });
    for (const line of [
      'checkpoint',
      'log --cdc',
      'lost --restore',
      'sql .tables',
      'get x --as ann --show-epoch',
    ])
      expect(await read(...line.split(' ')), line).toMatchObject({ exit: 8, error: { code: 'unsupported' } });

    // A load counts the same losses as `lost`, although its final reads cannot show those that were overwritten.
    await ok('partition', 'n1/n2/n3');
    await ok('load', 'register', '--reads', '0%', '--keys', '1', '--settle', '0s', '--background');
    await ok('promote', 'n3', '--force');
    const { lostWrites } = (await read('load', 'stop')) as { lostWrites?: number };
    expect(lostWrites).toBeGreaterThan(0);
    expect(await read('lost')).toMatchObject({ count: 2 + lostWrites! });
  });
});

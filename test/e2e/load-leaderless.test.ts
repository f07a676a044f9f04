import { expect, test } from 'vitest';
import { cluster } from './replab.ts';

interface Checked {
  readonly verdict: string;
  readonly claims: readonly {
    readonly name: string;
    readonly verdict: string;
    readonly promise: { readonly state: string };
  }[];
}

test('without a leader a load is checked against what n, w and r promise, also while a node is cut off', async () => {
  const own = await cluster('--mode', 'leaderless', '--nodes', '3', '--n', '3', '--w', '2', '--r', '2');
  const words = ['register', '--rate', 'max', '--keys', '3'];
  const whole = await own.json('load', ...words, '--ops', '200');
  // A count of operations does not say why one has failed.
  expect(whole).toHaveProperty('errors', []);
  expect(whole).toMatchObject({ ok: 200, staleReads: 0, lostWrites: 0, readsAt: {}, doubt: null });
  expect(whole).toMatchObject({ finals: ['n1', 'n2', 'n3'] });
  const { verdict, claims } = await own.json<Checked>('check', 'l1');
  expect(verdict).toBe('valid');
  const promised = claims.filter(({ promise }) => promise.state === 'promised');
  expect(promised.map(({ name, verdict: found }) => [name, found])).toEqual([
    ['read-your-writes', 'valid'],
    ['lost-writes', 'valid'],
    ['staleness', 'valid'],
  ]);

  await own.ok('isolate', 'n3');
  const text = await own.ok('load', ...words, '--ops', '30', '--settle', '0s');
  expect(text).toMatch(/in the end n\d and n\d have different versions/);
  expect(text).not.toMatch(/leader|follower/);
  expect(await own.ok('check', 'l2')).toMatch(/valid +lost-writes/);

  for (const option of ['--r=3', '--guarantee=read-your-writes'])
    expect(await own.say(['load', 'set', option])).toMatchObject({
      exit: 3,
      stderr: expect.stringContaining('covers only one node'),
    });
  expect(await own.say(['load', 'counter'])).toMatchObject({
    exit: 8,
    stderr: expect.stringMatching(/needs the operation `incr`.* register, set, session/),
  });
});

test('with more nodes than replicas `set` refuses to read, and under last-write-wins a load has the bound of status', async () => {
  const own = await cluster('--mode', 'leaderless', '--nodes', '3', '--n', '2', '--versions', 'lww');
  for (const option of ['--reads=50%', '--read=n2'])
    expect(await own.say(['load', 'set', option])).toMatchObject({
      exit: 3,
      stderr: expect.stringContaining(`cannot follow ${option.split('=')[0]}.`),
    });

  // No client reads, so none has seen the values of the others that it replaces.
  const words = ['register', '--reads', '0%', '--keys', '1', '--rate', 'max', '--ops', '20'];
  const readBound = async () => Number(/at least (\d+) writes are lost/.exec(await own.ok('status'))![1]);
  const text = await own.ok('load', ...words);
  const first = await readBound();
  expect(text).toContain(`lost writes of all clients at least ${first}\n`);
  expect(text).not.toContain('not known');
  const second = await own.json('load', ...words);
  expect(second).toMatchObject({ lostWrites: null, lostInCluster: (await readBound()) - first });
});

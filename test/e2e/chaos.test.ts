// @module-tag full
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { until } from '../support/until.ts';
import { cluster, shell, type Started } from './replab.ts';

/** The plan is printed once at the start, and each step again when it runs. */
function untilFirstStep({ seen }: Started): Promise<unknown> {
  return until('the first fault', () => /\n\n[^]*\ds {2}\w/.test(seen.stderr));
}

test.for(['single-leader', 'multi-leader', 'leaderless'])(
  '%s keeps its promises, and its cluster goes again',
  async (mode) => {
    const { json } = shell();
    const run = await json('chaos', ...`--mode ${mode} --seed 1 --profile rough --for 3s`.split(' '));
    expect(run).toMatchObject({
      verdict: 'valid',
      held: expect.arrayContaining(['convergence']),
      broken: [],
    });
    expect(await json('ls')).toMatchObject({ clusters: [] });
  },
);

test('a counter that changes without a recorded operation breaks a promise', async () => {
  const { ok, start, env } = await cluster('--nodes', '2', '--sync', 'all');
  // This plan only slows a link down.
  const chaos = start(['chaos', '--seed', '8', '--for', '2s']);
  const history = join(env['XDG_STATE_HOME']!, 'replab/c1/history/l2.ndjson');
  const key = await until(
    'a key of the counter',
    () => /"key":"([^"]+)"/.exec(readFileSync(history, 'utf8'))?.[1],
  );
  // The run must not end before the counter has changed.
  chaos.child.kill('SIGSTOP');
  try {
    await ok('incr', key, '1000000');
  } finally {
    chaos.child.kill('SIGCONT');
  }
  expect(await chaos.ended).toMatchObject({
    exit: 1,
    stdout: expect.stringMatching(/^violated: .*lost-updates/m),
  });
});

test('an interruption leaves no fault, no dead node and no load', { tags: 'commit' }, async () => {
  const { ok, json, start } = await cluster('--mode', 'leaderless');
  const chaos = start(['chaos', '--seed', '1', '--profile', 'rough', '--for', '5m']);
  await untilFirstStep(chaos);
  chaos.child.kill('SIGINT');
  expect((await chaos.ended).exit).toBe(130);
  await ok('expect', '$count(faults) = 0 and $count(nodes[state = "running"]) = 3');
  const { loads } = await json<{ loads: { state: string }[] }>('load', 'ls');
  expect(loads.map(({ state }) => state === 'running')).toEqual([false, false, false]);
});

test('pbs is within two points of the paper, and refuses a quorum above n', async () => {
  const { ok, say } = shell();
  expect(await ok('pbs', ...'--n 3 --w 1 --r 1 --latency ymmr'.split(' '))).toMatch(
    /^1 +1 +(88|89|90)\.\d % +89\.3 % /m,
  );
  expect(await say(['pbs', '--w', '4'])).toMatchObject({ exit: 3 });
});

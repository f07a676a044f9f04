import { expect, test } from 'vitest';
import { longLimit } from '../support/limits.ts';
import { cluster, shell } from './replab.ts';

/** Each command is a process of its own, as people run them. */
const script: readonly (readonly string[])[] = [
  ['up', '-c', 't1', '--nodes', '3', '--sync', '1', '--json'],
  ['put', '-c', 't1', 'x', '1'],
  ['wait', '-c', 't1', 'caught-up', '--timeout', longLimit],
  ['get', '-c', 't1', 'x', '--read', 'n2'],
  ['isolate', '-c', 't1', 'n3'],
  ['put', '-c', 't1', 'x', '2'],
  ['expect', '-c', 't1', 'nodes[id="n3"].lag.entries >= 1', '--within', longLimit],
  ['heal', '-c', 't1'],
  ['wait', '-c', 't1', 'caught-up', '--timeout', longLimit],
  ['diff', '-c', 't1'],
  ['kill', '-c', 't1', '@leader'],
  ['expect', '-c', 't1', '$count(leaders) = 0', '--within', longLimit],
  ['promote', '-c', 't1', 'n2'],
  ['put', '-c', 't1', 'x', '3'],
  ['down', '-c', 't1'],
];

test('a cluster starts, takes writes, is cut, catches up, loses its leader, and goes down clean', async () => {
  const { run, json } = shell();
  for (const args of script) {
    const { exit, stdout, stderr } = await run(args);
    expect({ args, exit, stdout, stderr }).toMatchObject({ exit: 0 });
    if (args[0] === 'get') expect(stdout).toBe('1\n');
  }
  expect(await json('ls')).toMatchObject({ clusters: [] });
});

test('a process prints and exits as the same command line does inside a test', async () => {
  const { ok, run, say } = await cluster('--nodes', '2');
  await ok('put', 'x', '1');
  for (const line of ['get x', 'log', 'put x 2 --at n2 --json', 'get x --read n9', '--help']) {
    const { exit, stdout, stderr } = await say(line.split(' '));
    expect({ line, ...(await run(line.split(' '))) }).toEqual({ line, exit, stdout, stderr });
  }
});

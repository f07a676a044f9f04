import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOf, labOf, runJson } from './labs.ts';
import { shell } from './replab.ts';

/** The brief output of each line. The lines run as a lab. */
async function runBriefly(...lines: readonly string[]): Promise<readonly (string | undefined)[]> {
  const block = lines.join('\n');
  const text = labOf({ weak: 'put x 2' }).replace('up --nodes 2', `${block}\ndown\nup --nodes 2`);
  const { labs } = await runJson(shell(), join(folderOf({ brief: text }), 'brief.md'));
  expect(labs[0]!.steps.filter(({ verdict }) => verdict !== 'passed')).toEqual([]);
  return labs[0]!.steps.map((step) => ('brief' in step ? String(step.brief) : undefined));
}

test('with a leader, a lab shows no positions of writes, ports, addresses or numbers of events', async () => {
  const [, put, value, missing, refused, log, status, , , heal] = await runBriefly(
    'up --nodes 2',
    'put x "event 13" --as alice',
    'get x',
    'get y',
    'expect-exit 8 -- put x 2 --at n2',
    'log',
    'status',
    'isolate n2',
    'put x 3',
    'heal',
  );
  expect(put).toBe('ok, on 1 of 2 nodes');
  expect(value).toMatch(/^event 13\nn1 answered$/);
  expect(missing).toMatch(/^nothing\nn1 answered$/);
  expect(refused).toMatch(/^n2 [^\n]*(\n[^\n]*)?$/);
  expect(log).toMatch(/ by alice$/);
  expect(status).toMatch(/^NODE .* KEYS$/m);
  expect(status).not.toMatch(/lab-|event \d|cluster address/);
  expect(heal).toBe('ended isolate n2');
});

test('without a leader, a lab names the replicas in place of their number', async () => {
  const [, put, get] = await runBriefly('up --mode leaderless', 'put x 1 --w all', 'get x --r all');
  expect([put, get]).toEqual(['ok, on n1, n2 and n3', '1\nfrom n1, n2 and n3']);
});

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readPasses, savePass } from '../../../../src/app/labs/challenges/passes.ts';
import { ScenarioRunner } from '../../../../src/app/labs/challenges/scenario-runner.ts';
import { labNames, ownLabs } from '../../../../src/app/commands/shared/lab-names.ts';
import { createRng } from '../../../../src/lib/rng.ts';
import { nodesUpTo } from '../../../../src/model/regions.ts';
import { courseChallenges } from '../../../../src/verify/challenges/course.ts';
import { shell } from '../../../e2e/replab.ts';
import { read } from '../../../house/sources.ts';
import { tempDir } from '../../../support/until.ts';

function listHints(name: string): readonly number[] {
  const [, hints] = /^## Hints$([^]*?)^## /m.exec(read(`docs/challenges/${name}.md`))!;
  return [...hints!.matchAll(/^(\d+)\. /gm)].map(([, number]) => Number(number));
}

test.for(courseChallenges)('$name has a page, a lab, and faults that end in time', async (challenge) => {
  const { name, summary, lab, nodes, forMs } = challenge;
  expect(labNames(ownLabs())).toContain(lab);
  const row = `| [\`${name}\`](challenges/${name}.md) | ${summary} | [${lab}](../labs/${lab}.md) |`;
  expect(read('docs/challenges.md')).toContain(row);
  const page = await shell().ok('challenge', name);
  expect(page).toMatch(new RegExp(`^Messages$[^]*^Faults$[^]*^Demands$[^]*^Hints$[^]*lab run ${lab}\``, 'm'));
  for (let seed = 0; seed < 100; seed += 1) {
    const faults = challenge.planFaults({ nodes: nodesUpTo(nodes, 0), forMs, rng: createRng(seed) });
    expect(Math.max(...faults.map((one) => one.atMs))).toBeLessThan(forMs);
    const ends = faults.map((one) => one.atMs + one.forMs);
    // In these two, no write may follow the last fault.
    if (name === 'catch-up' || name === 'many-leaders') expect(ends.pop()).toBeGreaterThanOrEqual(forMs);
    expect(Math.max(...ends)).toBeLessThanOrEqual(forMs);
  }
});

test.for(courseChallenges)('each hint that a demand of $name names is on its page', ({ name, demands }) => {
  const named = demands.flatMap(({ hints = [] }) => hints);
  expect(listHints(name)).toEqual(expect.arrayContaining(named));
});

test('each hint that a symptom names is on its page', () => {
  const folder = 'src/verify/challenges';
  const named = readdirSync(join(import.meta.dirname, '../../../..', folder)).flatMap((file) => {
    const source = read(`${folder}/${file}`);
    const tables = [...source.matchAll(/hints: \{(.*?)\}/g)].map(([, table]) => table!).join();
    // A file with `describeSymptom` is about one challenge, and gives the numbers as the last arguments.
    const calls = [...source.matchAll(/= describeSymptom\(\s*'.*',([\d,\s]+)\)/g)].map(([, hints]) => hints);
    return [...tables.matchAll(/([\w-]+)'?: (\[.*?\]|hints)/g)].flatMap(([, name, list]) =>
      (list!.includes('hint') ? calls.join() : list!)
        .match(/\d+/g)!
        .map((hint) => [name!, Number(hint)] as const),
    );
  });
  expect(new Set(named.map(([name]) => name))).toEqual(new Set(courseChallenges.map(({ name }) => name)));
  expect(named.filter(([name, hint]) => !listHints(name).includes(hint))).toEqual([]);
});

test.for(courseChallenges)('the values of $name rise, also if one client is faster', (challenge) => {
  const { generator } = new ScenarioRunner(challenge, 1);
  const values = Array.from({ length: 100 }, (_, i) => generator.next(i % 5 === 0 ? 1 : 0))
    .filter(({ f }) => f === 'write')
    .map(({ value }) => value as number);
  expect(values.length).toBeGreaterThan(10);
  expect(values).toEqual([...new Set(values)].toSorted((a, b) => a - b));
});

test.for([
  ['failover --rate 1 -- true', '--rate does not fit: failover always has the same setting'],
  ['failover --junit a.xml', '--junit does not fit: it is for a run'],
  ['new node.go', 'node.ts for TypeScript, or node.py for Python'],
  ['quorum', 'Did you mean'],
] as const)('`challenge %s` is refused', async ([line, words]) => {
  const { exit, stderr } = await shell().say(['challenge', ...line.split(' ')]);
  expect(stderr.replaceAll(/\s+/g, ' ')).toContain(words);
  expect(exit).toBe(3);
});

const pass = { program: 'python3 node.py', seed: 1, at: '2026-01-01T00:00:00.000Z' };

function writeProgress(text: string): { readonly root: string; readonly file: string } {
  const root = tempDir();
  mkdirSync(join(root, '.challenges'));
  const file = join(root, '.challenges/progress.json');
  writeFileSync(file, text);
  return { root, file };
}

test.for(['', '{"one-', 'null', '[1]', '{"one-node": 5}'])(
  'a pass replaces the damaged progress %j',
  (text) => {
    const { root } = writeProgress(text);
    expect(readPasses(root)).toEqual({});
    expect([savePass(root, 'followers', pass), savePass(root, 'quorums', pass)]).toEqual([null, null]);
    expect(readPasses(root)).toEqual({ followers: pass, quorums: pass });
  },
);

test('the progress of a newer replab stays as it is', () => {
  const text = '{"$schema": "replab.challenge-progress/2"}';
  const { root, file } = writeProgress(text);
  expect(savePass(root, 'followers', pass)).toContain('a newer replab');
  expect(readFileSync(file, 'utf8')).toBe(text);
});

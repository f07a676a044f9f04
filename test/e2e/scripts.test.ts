import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { listFencedBlocks } from '../house/markdown.ts';
import { enterTempDir } from '../support/until.ts';
import { runJson } from './labs.ts';
import { shell } from './replab.ts';

function save(scripts: Readonly<Record<string, readonly string[]>>): void {
  enterTempDir();
  for (const [name, lines] of Object.entries(scripts)) writeFileSync(name, lines.join('\n'));
}

test('a lost write fails the script, and the report gets its folder', async () => {
  const lines = ['up', 'partition n1/n2,n3', 'put x 1', 'kill leader', 'failover', 'get x'];
  save({ 'lost.replab': [...lines, `expect 'last.value = "1"'`] });
  const { verdict } = await runJson(shell(), 'lost.replab', '--junit', 'reports/lost.xml');
  expect(verdict).toBe('failed');
  expect(readFileSync('reports/lost.xml', 'utf8')).toContain('tests="7" failures="1" errors="0"');
});

test('the script with a question of the manual runs, and the run answers it', async () => {
  const { text } = listFencedBlocks('docs/writing-labs.md').find(({ language }) => language === 'markdown');
  save({ 'crash.md': [text] });
  const { labs } = await runJson(shell(), 'crash.md');
  expect(labs[0].steps.at(-1)).toMatchObject({ kind: 'question', verdict: 'passed', said: 'Yes.' });
});

test('the advice of a failed command can be copied into the script', async () => {
  save({ 'dead.replab': ['up --nodes 1', 'kill n1', 'put x 1'] });
  const { labs } = await runJson(shell(), 'dead.replab');
  expect(labs[0].steps[2].said).toContain('`replab start n1`');
});

test('`kill follower` kills one node, and `start follower` does not pass for its return', async () => {
  save({ 'one.replab': ['up', 'kill follower', 'start follower'] });
  const [, kill, start] = (await runJson(shell(), 'one.replab')).labs[0].steps;
  expect(kill.document).toMatchObject({ nodes: [{ id: 'n2' }] });
  expect(start).toMatchObject({ verdict: 'mistake', said: expect.stringContaining('`replab start all`') });
});

test('an invalid script lists all its mistakes', async () => {
  save({ 'slips.replab': ['up', 'sleep soon', 'expect last.value = 1'] });
  const { exit, stderr } = await shell().say(['lab', 'run', 'slips.replab']);
  expect(exit).toBe(3);
  expect(stderr).toMatch(
    /slips\.replab:2 is not valid.*also: line 3: Put the whole expression in single quotes/s,
  );
});

test('`--junit *.replab` overwrites no script', async () => {
  save({ 'a.replab': ['up'], 'b.replab': ['up'] });
  expect((await shell().say(['lab', 'run', '--junit', 'a.replab', 'b.replab'])).exit).toBe(3);
  expect(readFileSync('a.replab', 'utf8')).toBe('up');
});

test('it warns if a lab has the name of a folder of scripts, and if it passes without a fix', async () => {
  save({ 'suite.md': ['```sh', 'up --nodes 1', '```'] });
  mkdirSync('suite');
  writeFileSync(join('suite', 'a.replab'), 'up');
  const { stderr } = await shell().say(['lab', 'run', 'suite', '--without-fix']);
  expect(stderr).toContain('For your folder, write suite/');
  expect(stderr).toContain('suite passes without a fix');
});

test('`sleep` is a step that takes its time, and leaves `last` as it was', async () => {
  save({ 'nap.replab': ['up --nodes 1', 'put x 1', 'get x', 'sleep 0.2', `expect 'last.value = "1"'`] });
  const { verdict, labs } = await runJson(shell(), 'nap.replab');
  expect(verdict).toBe('passed');
  expect(labs[0].steps[3]).toMatchObject({ text: 'sleep 0.2', verdict: 'passed', exit: 0 });
  expect(labs[0].steps[3].ms).toBeGreaterThanOrEqual(195);
});

test('a bad limit of `wait writes` is found before the script runs', async () => {
  save({ 'limit.replab': ['up', 'wait --timeout 5s writes', 'wait writes --save w 12'] });
  const { exit, stderr } = await shell().say(['lab', 'run', 'limit.replab']);
  expect(exit).toBe(3);
  expect(stderr).toMatch(/limit\.replab:3 is not valid.*a duration with its unit, such as/s);
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readHistory } from '../../src/verify/history/read-history.ts';
import { until } from '../support/until.ts';
import { reusedCluster, type Shell } from './replab.ts';

const reused = reusedCluster();

const named = ['-c', 't1'] as const;
const dirOf = ({ env }: Shell): string => join(env['XDG_STATE_HOME']!, 'replab', 't1');

test('who is killed amid an operation leaves it open, and the history can be checked still', async () => {
  const shell = await reused(...named);
  const { ok, json, start } = shell;
  await ok('put', 'x', 'one', '--as', 'alice');
  await ok('pause', 'n1');
  const file = join(dirOf(shell), 'history', 'manual.ndjson');
  for (const [i, command] of [
    ['get', 'x'],
    ['put', 'x', 'two'],
  ].entries()) {
    const { child, ended } = start([...command, '--as', 'alice', '--at', 'n1']);
    await until('it to be under way', () => readFileSync(file, 'utf8').split('\n').length === 5 + i);
    child.kill('SIGKILL');
    await ended;
  }
  await ok('resume', 'n1');
  await ok('get', 'x', '--as', 'alice');
  expect(await json('check', 'manual')).toMatchObject({ operations: { ok: 2, info: 2 } });
});

test('keys that are written and keys that are counted are judged apart', async () => {
  const { ok, say } = await reused(...named);
  await ok('put', 'x', 'one');
  await ok('cas', 'x', 'one', 'two');
  await ok('incr', 'visits');
  await ok('get', 'visits');
  const { exit, stdout } = await say(['check', 'manual']);
  expect(exit).toBe(0);
  expect(stdout).toMatch(/valid +linearizable \(visits\)/);
});

test('what is done by hand is in the history, as whoever did it, and can be checked', async () => {
  const shell = await reused(...named);
  const { ok, say } = shell;
  await ok('put', 'x', 'one', '--as', 'alice');
  await ok('wait', 'caught-up');
  await ok('isolate', 'n3');
  await ok('put', 'x', 'two', '--as', 'alice');
  await ok('get', 'x', '--as', 'alice');
  await ok('cas', 'x', 'two', 'three');
  await say(['cas', 'x', 'two', 'three']);
  await say(['put', 'x', 'never', '--at', 'n2']);
  const file = join(dirOf(shell), 'history', 'manual.ndjson');
  const { operations, header } = readHistory(readFileSync(file, 'utf8'));
  expect(header.nodes).toEqual(['n1', 'n2', 'n3']);
  expect(
    operations.map(({ process, session, f, output, outcome, node }) => [
      process,
      session,
      f,
      output,
      outcome,
      node,
    ]),
  ).toEqual([
    [0, 'alice', 'write', 'one', 'ok', 'n1'],
    [0, 'alice', 'write', 'two', 'ok', 'n1'],
    [0, 'alice', 'read', 'two', 'ok', 'n1'],
    [1, '1', 'cas', ['two', 'three'], 'ok', 'n1'],
    [2, '2', 'cas', ['two', 'three'], 'fail', 'n1'],
    [3, '3', 'write', 'never', 'fail', 'n2'],
  ]);
  expect((await say(['check', file, '--as', 'read-your-writes'])).exit).toBe(0);
  const old = await say(['get', 'x', '--as', 'alice', '--read', 'n3']);
  expect(old).toMatchObject({ exit: 0, stdout: 'one\n' });
  expect(old.stderr).toMatch(/^n3 at .*; the leader n1 is at .*, so this value may be old$/m);
  expect((await say(['check', file, '--as', 'read-your-writes'])).exit).toBe(1);

  // A stale read on purpose is no fault of the cluster: the report says so, and what to do.
  const all = await say(['check', 'manual']);
  expect(all.exit).toBe(1);
  expect(all.stdout).toContain('may return an old value');
  const [, next = ''] = /`(--as [^`]*)`/.exec(all.stdout) ?? [];
  expect((await say(['check', 'manual', ...next.split(' ')])).exit).toBe(0);
});

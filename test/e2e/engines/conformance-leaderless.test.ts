import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Engine } from '../../../src/cluster/servers/kind.ts';
import { engines } from '../../../src/engines/engines.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { tempDir, until } from '../../support/until.ts';
import { shell, type Shell } from '../replab.ts';
import { expectCleanDown, expectPauseAndKill, expectVerifiedStart } from './every-mode.ts';
import { isEngineInstalled } from './installed.ts';
import { listDifferences, readCopies, settle } from './replicas.ts';

const everywhere = (...values: string[]) => ({ n1: values, n2: values, n3: values });

async function readSuspects({ json }: Shell) {
  const { nodes } = await json<Snapshot>('status');
  return Object.fromEntries(nodes.map(({ id, suspects }) => [id, suspects]));
}

async function expectLevels(own: Shell): Promise<void> {
  const { ok, json, say } = own;
  for (const [w, r, least] of [
    ['all', 'one', 3],
    ['quorum', '2', 2],
    ['1', 'all', 1],
  ] as const) {
    const { copies } = await json<{ copies: number }>('put', `at-${w}`, w, '--w', w, '--at', 'n1');
    expect(copies).toBeGreaterThanOrEqual(least);
    expect(await json('get', `at-${w}`, '--r', r, '--at', 'n3')).toMatchObject({ values: [w], of: 3 });
  }
  await ok('put', 'at-all', 'second', '--w', 'all', '--at', 'n2');
  expect(await readCopies(own, 'at-all')).toEqual(everywhere('second'));
  await ok('del', 'at-all', '--w', 'all');
  expect(await json('get', 'at-all', '--r', 'one')).toMatchObject({ found: false, values: [] });
  expect(await say(['put', 'beyond', '1', '--w', '4'])).toMatchObject({ exit: 8 });
  expect(await readCopies(own, 'beyond')).toEqual(everywhere());
}

async function expectAntiEntropyToFillDisk(own: Shell, { modes }: Engine): Promise<void> {
  const { ok } = own;
  await ok('put', 'kept', '1', '--w', 'all');
  await ok('kill', 'n3', '--wipe');
  await ok('start', 'n3');
  await settle(own, 'suspects');
  expect(await listDifferences(own)).toEqual({ exit: 2, n1: [], n2: [], n3: ['kept'] });
  // An engine either takes the time between two rounds, or chooses it itself.
  const option = modes['leaderless']!.descriptor.options.find(({ name }) => name === 'anti-entropy')!;
  await ok('set', `anti-entropy=${option.check('on', []) === null ? 'on' : '200ms'}`);
  await settle(own, 'converged');
  expect(await readCopies(own, 'kept')).toEqual(everywhere('1'));
  await ok('set', 'anti-entropy=off');
}

/** A cut would only hold the writes back, so n3 is down while they happen. */
async function makeStaleCopies(own: Shell): Promise<void> {
  const { ok, json } = own;
  for (const key of ['read', 'seen', 'gone']) await ok('put', key, 'old', '--w', 'all');
  await expectPauseAndKill(own, 'n3', (await json<Snapshot>('status')).nodes[2]!.pid!);
  for (const key of ['read', 'seen']) await ok('put', key, 'new', '--at', 'n1');
  await ok('del', 'gone', '--at', 'n1');
  await ok('start', 'n3');
  await settle(own, 'suspects');
}

async function expectStaleCopiesUntilRepair(own: Shell): Promise<void> {
  const { ok, json, say } = own;
  await makeStaleCopies(own);
  const stale = { n1: ['new'], n2: ['new'], n3: ['old'] };
  expect(await readCopies(own, 'seen')).toEqual(stale);
  expect(await json('get', 'seen', '--r', '1', '--replicas', 'n3')).toMatchObject({ value: 'old' });
  expect(await listDifferences(own)).toEqual({ exit: 2, n1: [], n2: [], n3: ['gone', 'read', 'seen'] });
  expect((await say(['wait', 'converged', '--timeout', '500ms'])).exit).toBe(5);
  expect((await json<Snapshot>('status')).nodes[2]).toMatchObject({ keys: 3, differsFrom: ['n1', 'n2'] });
  expect((await own.run(['watch', '--once', '--view', 'keys'])).stdout).toMatch(/seen[^]*old/);

  // A repair by one of the looks above would have arrived before this one.
  expect(await json('get', 'read', '--r', 'all', '--at', 'n1')).toMatchObject({ values: ['new'] });
  await until('the read repair', async () => (await readCopies(own, 'read'))['n3']!.join() === 'new');
  expect(await listDifferences(own)).toEqual({ exit: 2, n1: [], n2: [], n3: ['gone', 'seen'] });

  expect(await json('repair')).toMatchObject({ keysCopied: 2, skipped: [] });
  expect(await readCopies(own, 'seen')).toEqual(everywhere('new'));
  expect(await readCopies(own, 'gone')).toEqual(everywhere());
  expect(await listDifferences(own)).toEqual({ exit: 0, n1: [], n2: [], n3: [] });
  await ok('wait', 'converged');
}

async function expectSiblings(own: Shell): Promise<void> {
  const { ok, json } = own;
  await ok('put', 'cart', 'empty', '--w', 'all');
  for (const user of ['ann', 'bob']) await ok('get', 'cart', '--as', user);
  await ok('partition', 'n1,n2/n3', '--reset');
  await settle(own, 'suspects');
  await ok('put', 'cart', 'milk', '--as', 'ann', '--at', 'n1');
  await ok('put', 'cart', 'eggs', '--as', 'bob', '--at', 'n3', '--w', '1');
  await ok('heal');
  await settle(own, 'suspects');
  await ok('repair');
  expect(await readCopies(own, 'cart')).toEqual(everywhere('eggs', 'milk'));
  const { values } = await json<{ values: string[] }>('get', 'cart', '--as', 'ann');
  expect(values.toSorted()).toEqual(['eggs', 'milk']);
  await ok('put', 'cart', 'both', '--as', 'ann', '--w', 'all');
  expect(await readCopies(own, 'cart')).toEqual(everywhere('both'));
}

async function expectOneWayCut(own: Shell, { database }: Engine): Promise<void> {
  await own.ok('cut', 'n1:n2');
  await settle(own, 'suspects');
  const ofSender = database?.suspectsBothWays === true ? ['n2'] : [];
  expect(await readSuspects(own)).toEqual({ n1: ofSender, n2: ['n1'], n3: [] });
  await own.ok('put', 'around', '1', '--w', 'all', '--at', 'n3');
  await own.ok('heal');
  await settle(own, 'suspects');
  expect(await readSuspects(own)).toEqual(everywhere());
}

async function expectQuorumWithoutPausedNode(own: Shell): Promise<void> {
  const { ok, json, say } = own;
  await ok('pause', 'n2');
  expect(await json('put', 'paused', '1', '--at', 'n1')).toMatchObject({ copies: 2 });
  expect(await json('get', 'paused', '--at', 'n3')).toMatchObject({ value: '1' });
  expect(JSON.parse((await say(['diff', '--json'])).stdout)).toMatchObject({
    exit: 2,
    nodes: [{ state: 'equal' }, { state: 'unknown' }, { state: 'equal' }],
  });
  await ok('resume', 'n2');
  await settle(own, 'suspects');
  await ok('repair');
  expect(await readCopies(own, 'paused')).toEqual(everywhere('1'));
}

async function expectLoadAndReport({ ok, json }: Shell): Promise<void> {
  const plan = ['register', '--ops', '80', '--clients', '2', '--keys', '4', '--seed', '1'];
  const { id, writes } = await json<{ id: string; writes: { ok: number } }>('load', ...plan);
  expect(writes.ok).toBeGreaterThan(10);
  expect(await json('check')).toMatchObject({ verdict: 'valid' });
  await ok('put', 'reported-key', '1');
  const page = join(tempDir(), 'run.html');
  expect(await json('report', id, '-o', page)).toMatchObject({
    clusters: [{ operations: 80, acknowledgedWrites: writes.ok, lostWrites: 0 }],
  });
  await ok('report', '-o', page);
  expect(readFileSync(page, 'utf8')).toContain('replab put -c rerun reported-key 1');
}

async function expectChaosToHold({ json }: Shell): Promise<void> {
  expect(await json('chaos', '--seed', '7', '--for', '3s')).toMatchObject({ verdict: 'valid' });
}

async function expectKeepAndReset(own: Shell): Promise<void> {
  const { ok } = own;
  await ok('put', 'after', 'keep', '--w', 'all');
  await ok('down', '--keep');
  await ok('up');
  await settle(own, 'suspects');
  expect(await readCopies(own, 'after')).toEqual(everywhere('keep'));
  await ok('reset');
  expect(await readCopies(own, 'after')).toEqual(everywhere());
  await ok('put', 'after', 'reset', '--w', 'all');
  expect(await readCopies(own, 'after')).toEqual(everywhere('reset'));
}

for (const engine of engines.filter(({ modes }) => 'leaderless' in modes)) {
  const flags = ['--engine', engine.name, '--mode', 'leaderless', '--anti-entropy', 'off'];

  // The tests of an engine share one cluster, because its start takes seconds.
  describe.skipIf(!(await isEngineInstalled(engine.name)))(`leaderless on ${engine.name}`, () => {
    const own = shell();
    beforeAll(() => expectVerifiedStart(own, engine, flags));
    describe('after a reset', () => {
      beforeEach(async () => void (await own.ok('reset')));
      test('put, get and del take levels', () => expectLevels(own));
      test('a lost disk stays empty until anti-entropy is on', () =>
        expectAntiEntropyToFillDisk(own, engine));
      // This test follows the one above, so it also shows that anti-entropy goes off again.
      test('a stale copy survives every look, and ends with a read or a repair', () =>
        expectStaleCopiesUntilRepair(own));
      test('concurrent writes become siblings, which a write after a read replaces', () =>
        expectSiblings(own));
      test('a one-way cut makes suspects, and a heal clears them', () => expectOneWayCut(own, engine));
      test('a quorum needs no paused node, and diff does not call that node equal', () =>
        expectQuorumWithoutPausedNode(own));
      test('a load passes its check, and a report shows operations', () => expectLoadAndReport(own));
      test('the promises hold under chaos', () => expectChaosToHold(own));
      test('down --keep keeps the data, and reset removes them', () => expectKeepAndReset(own));
    });
    test('down leaves no process, port or shared memory', () => expectCleanDown(own));
  });
}

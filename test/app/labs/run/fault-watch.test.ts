import { expect, test } from 'vitest';
import { FaultWatch, findDetour } from '../../../../src/app/labs/run/fault-watch.ts';
import { readLab } from '../../../../src/app/labs/parse/read-lab.ts';
import { runLab } from '../../../../src/app/labs/run/run-lab.ts';
import { tempDir } from '../../../support/until.ts';
import { at, node, sample } from '../../../cluster/client/sample.ts';
import { epochOf, statusOf } from '../../../replication/single-leader/statuses.ts';

test('a write that went to a stand-in counts for the faults between its node and the home, and for no other', () => {
  const watch = new FaultWatch();
  const line = { line: 1, text: 'cut', words: ['cut'], negated: false, comment: null };
  for (const id of ['f1', 'f2', 'f3']) watch.recordCommand(line, { id, text: 'cut', changed: true });
  const detour = findDetour({ node: 'n1', standIns: [{ node: 'n4', home: 'n2' }] })!;
  watch.recordDetour(detour, [
    { from: 'n1', to: 'n2', faults: ['f1'] },
    { from: 'n2', to: 'n1', faults: ['f2'] },
    { from: 'n1', to: 'n5', faults: ['f3'] },
  ]);
  expect(watch.missed().map(({ id }) => id)).toEqual(['f3']);
  expect(findDetour({ node: 'n1', standIns: [] })).toBeNull();
});

const behind = [node('n1'), node('n2', { replicas: [at(9)] }), node('n3')];
const promoted = statusOf(
  [
    [epochOf(1, 'n1'), 10],
    [epochOf(2, 'n2'), 11],
  ],
  { role: 'leader', leader: 'n2' },
);
const splitBrain = [node('n1'), node('n2', { replicas: [promoted] })];
const failure = (code: string) => ({ error: { code, facts: { node: 'n1' } } });

test.for([
  ['a reset link keeps a write from n2', 'n1:n2 reset', 'put', { node: 'n1' }, behind, true],
  ['n2 has the write all the same', 'n2:n1 reset', 'put', { node: 'n1' }, undefined, false],
  ['n2 lags, but nobody has written', 'n1:n2 reset', 'get', { node: 'n1' }, behind, false],
  ['the write does not take this link', 'n3:n2 reset', 'put', { node: 'n1' }, behind, false],
  ['a request fails for lack of the link', 'n2:n1 held', 'put', failure('not-replicated'), undefined, true],
  ['a request fails for another reason', 'n2:n1 held', 'put', failure('sql-error'), undefined, false],
  ['n1 does not hear of the new leader', 'n2:n1 held', 'promote', {}, splitBrain, true],
] as const)('%s', ([, link, name, document, nodes, hasEffect]) => {
  const [from, to, state] = link.split(/[: ]/);
  const hit = { byClass: {}, payload: 0, bytes: 0, connections: 1, counts: {} };
  const broken = { links: [{ from, to, state, faults: ['f1'] }], faults: [{ id: 'f1', hit }] };
  const watch = new FaultWatch();
  watch.recordCommand({ line: 1, words: ['cut'] }, { id: 'f1', text: `cut ${link}`, changed: true });
  watch.recordSnapshot({ ...sample(), ...broken });
  watch.recordCommand({ line: 2, words: [name] }, document);
  watch.recordSnapshot({ ...sample(nodes && { nodes }), ...broken });
  expect(watch.missed()).toHaveLength(hasEffect ? 0 : 1);
});

test('a request that fails at a dead node does not count for a cut to that node', () => {
  const watch = new FaultWatch();
  watch.recordCommand({ line: 1, words: ['cut'] }, { id: 'f1', text: 'cut n2:n1', changed: true });
  const nodes = [{ id: 'n1', state: 'killed' }];
  watch.recordSnapshot({
    nodes,
    faults: [],
    links: [{ from: 'n2', to: 'n1', state: 'held', faults: ['f1'] }],
  });
  watch.recordCommand({ line: 2, words: ['get'] }, failure('node-down'));
  expect(watch.missed()).toHaveLength(1);
});

test('a signal that comes while the run reads its faults keeps the next command from starting', async () => {
  const interruption = new AbortController();
  const ran: string[] = [];
  const invoke = (words: readonly string[]) => {
    ran.push(words[4]);
    if (words[4] === 'events') interruption.abort();
    return Promise.resolve({
      exit: 0,
      out: '',
      err: '',
      document: words[4] === 'cut' ? { id: 'f1', text: 'cut n1:n2', changed: true } : null,
    });
  };
  const lab = readLab('s', 's', 'up\ncut n1:n2\nheal');
  const { verdict } = await runLab(lab, { root: tempDir(), seed: 1, invoke, signal: interruption.signal });
  expect([verdict, ran]).toEqual(['interrupted', ['up', 'cut', 'events', 'down']]);
});

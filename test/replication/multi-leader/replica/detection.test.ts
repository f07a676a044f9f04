import { expect, test } from 'vitest';
import { OwnDeletions } from '../../../../src/replication/multi-leader/replica/deletions.ts';
import { changeOf, clockOf, originOf, versionOf } from '../changes.ts';
import { ScriptedReplica } from './scripted.ts';

/** Starts a put, and returns a function with which the other leaders answer its question. */
function beginPut(n1: ScriptedReplica, key: string, value = 'v') {
  n1.put(key, value);
  const { id } = n1.takeSent('prepare')[0]!;
  return (agrees: boolean, ...nodes: readonly string[]) => {
    for (const node of nodes) n1.receive(node, { class: 'prepared', id, agrees });
  };
}

/** Whether n1 agrees to a write of n2, which has these changes. */
function agreesTo(n1: ScriptedReplica, key: string, have = ''): boolean {
  n1.receive('n2', { class: 'prepare', id: 'q', actor: originOf('n2'), keys: [key], have: clockOf(have) });
  return n1.takeSent('prepared')[0]!.agrees;
}

test('M9: a write waits until all regions agree', () => {
  const n1 = new ScriptedReplica({ detection: 'sync' });
  const answer = beginPut(n1, 'x');
  answer(true, 'n2');
  expect([n1.outcomes, n1.status.pending]).toEqual([[null], 1]);
  answer(true, 'n3');
  expect([n1.outcomes[0]?.type, n1.status.pending]).toEqual(['ok', 0]);
});

test('M9: one objection refuses a write, and later answers change nothing', () => {
  const n1 = new ScriptedReplica({ detection: 'sync' });
  const answer = beginPut(n1, 'x');
  answer(false, 'n2');
  expect(n1.outcomes).toEqual([
    { type: 'refused', code: 'conflict', detail: 'n2 has a write of this key that had not reached n1' },
  ]);
  answer(true, 'n3');
  expect(n1.read()).toEqual([]);
});

test('M9: silent regions are asked again every 500 ms, until write-timeout refuses the write', () => {
  const n1 = new ScriptedReplica({ detection: 'sync', 'write-timeout': '1s' });
  beginPut(n1, 'x')(true, 'n2');
  const askedAt = (ms: number) => {
    n1.tickAt(ms);
    return n1.takeSent('prepare').map(({ to }) => to);
  };
  expect([499, 500, 999].map(askedAt)).toEqual([[], ['n3'], []]);
  expect(n1.outcomes).toEqual([null]);
  n1.tickAt(1000);
  expect(n1.outcomes).toEqual([
    { type: 'refused', code: 'not-confirmed', detail: 'n3 did not answer in time' },
  ]);
});

test.for(['n1', 'n3'])('M9: a write is refused at once while %s is offline', (offline) => {
  expect(new ScriptedReplica({ detection: 'sync', offline }).put('x')).toMatchObject({
    code: 'not-confirmed',
    detail: `${offline} is offline`,
  });
});

test.for([
  ['a put that the asker lacks', 'put', '', false],
  ['a put that the asker has', 'put', 'n1/1', true],
  ['a deletion that the asker lacks', 'deleted', 'n1/2', false],
  ['a deletion that the asker has', 'deleted', 'n1/3', true],
  ['a later write of the asker itself', 'own', '', true],
  ["a third leader's deletion, about which that leader is asked", 'third', '', true],
  ['no write', 'new', '', true],
] as const)('M9: the answer of a leader with %s', ([, key, have, agrees]) => {
  const n1 = new ScriptedReplica();
  n1.put('put');
  n1.put('deleted');
  n1.ask({ kind: 'del', keys: ['deleted'] });
  n1.deliver(
    changeOf(versionOf('n2/1', 'v'), '', { key: 'own' }),
    changeOf(versionOf('n3/1', null), '', { key: 'third' }),
  );
  expect(agreesTo(n1, key, have)).toBe(agrees);
});

test('M9: a leader objects while it asks about the same key itself', () => {
  const n1 = new ScriptedReplica({ detection: 'sync' });
  const answer = beginPut(n1, 'x');
  expect([agreesTo(n1, 'x'), agreesTo(n1, 'y')]).toEqual([false, true]);
  answer(false, 'n3');
  expect(agreesTo(n1, 'x')).toBe(true);
});

test('requests wait behind an earlier write of their key, and of no other key', () => {
  const n1 = new ScriptedReplica({ detection: 'sync' });
  const answerFirst = beginPut(n1, 'x', 'first');
  beginPut(n1, 'x', 'second')(true, 'n2', 'n3');
  n1.ask({ kind: 'get', key: 'x' });
  n1.ask({ kind: 'get', key: 'y' });
  expect(n1.outcomes).toMatchObject([null, null, null, { type: 'ok' }]);
  expect(n1.status.pending).toBe(2);
  answerFirst(true, 'n2', 'n3');
  expect(n1.outcomes[2]).toMatchObject({ result: { value: 'second' } });
});

test('M9: under record, a put is refused if it would make a sibling', () => {
  const n1 = new ScriptedReplica({ detection: 'sync', conflict: 'record' }, { nodes: ['n1'] });
  expect(n1.put('x', 'a', { client: 'ann' })).toMatchObject({ type: 'ok' });
  expect(n1.put('x', 'b', { client: 'bob' })).toMatchObject({ code: 'conflict' });
});

test('M9: beyond 10,000 deletions, a forgotten one counts for every key', () => {
  const deletions = new OwnDeletions(0);
  for (let i = 1; i <= 10_000; i += 1) deletions.add(`k${i}`, i);
  expect(deletions.findLast('other')).toBe(0);
  deletions.add('last', 10_001);
  expect(['other', 'k1', 'k2'].map((key) => deletions.findLast(key))).toEqual([1, 1, 2]);
});

import { expect, test } from 'vitest';
import { changeOf, originOf, versionOf } from '../changes.ts';
import { ScriptedReplica } from './scripted.ts';

const withHomes = { avoid: 'home', homes: 'a:n1,b:n2,c:n3,m:-1', 'write-timeout': '1s' };

test.for([
  [['a1', 'a2'], { type: 'ok' }],
  [['b1', 'b2'], { code: 'not-home', detail: 'the home of the key is n2', leader: 'n2' }],
  [['c'], { code: 'not-home', detail: 'the home of the key is n3', leader: null }],
  [['a', 'b'], { code: 'unsupported', detail: 'the keys have different homes, so delete them one by one' }],
] as const)('M10: only their home takes a write of the keys %j', ([keys, outcome]) => {
  const n1 = new ScriptedReplica(withHomes);
  n1.hear('n2');
  expect(n1.ask({ kind: 'del', keys })).toMatchObject(outcome);
});

test('M10: a refusal names the newest leader of the home, unless it is suspected', () => {
  const n1 = new ScriptedReplica({ avoid: 'home', homes: 'b:us' }, { regions: { n2: 'us', n3: 'us' } });
  n1.hear('n2');
  n1.hear('n3', '', { actor: originOf('2@n3') });
  expect(n1.put('b')).toMatchObject({ leader: 'n3' });
  n1.tickAt(2000);
  expect(n1.put('b')).toMatchObject({ leader: null });
});

test('M10: while a home moves, its writes wait for up to write-timeout', () => {
  const n1 = new ScriptedReplica(withHomes);
  n1.put('m1');
  n1.tickAt(1);
  n1.put('m2');
  n1.tickAt(1000);
  expect(n1.outcomes).toEqual([
    { type: 'refused', code: 'not-home', detail: 'the home of the key is moving' },
    null,
  ]);
  n1.set({ homes: 'm:n1' });
  expect(n1.outcomes[1]).toMatchObject({ type: 'ok' });
});

test('during a switchover the log does not grow, and writes wait beyond write-timeout', () => {
  const n1 = new ScriptedReplica({ 'write-timeout': '1s' });
  n1.hear('n2');
  const { index } = n1.status.received;
  n1.operate({ kind: 'hold-writes', forMs: 5000 });
  n1.put('y');
  n1.stream('n2', changeOf(versionOf('n2/1', 'v')));
  n1.tickAt(1000);
  expect([n1.outcomes, n1.status.received.index]).toEqual([[null], index]);
  n1.operate({ kind: 'hold-writes', forMs: 0 });
  expect(n1.outcomes).toMatchObject([{ type: 'ok' }]);
  n1.tickAt(1100);
  expect(n1.read('x')).toEqual(['v']);
});

test('a node of a larger region leads only after a promotion', () => {
  const n1 = new ScriptedReplica({}, { regions: { n1: 'eu', n2: 'eu' } });
  n1.hear('n3');
  expect([n1.status.role, n1.put('x')?.type, n1.takeSent('have')]).toEqual(['follower', 'refused', []]);
});

test('a configuration counts only if its number is higher', () => {
  const n1 = new ScriptedReplica();
  n1.set(withHomes, 1);
  expect(n1.put('b')).toMatchObject({ type: 'ok' });
  n1.set(withHomes, 2);
  expect(n1.put('b')).toMatchObject({ code: 'not-home' });
});

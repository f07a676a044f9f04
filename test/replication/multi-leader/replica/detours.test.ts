import { expect, test } from 'vitest';
import type { ModeOptions } from '../../../../src/replication/protocol.ts';
import { changeOf, originOf, versionOf } from '../changes.ts';
import { ScriptedReplica } from './scripted.ts';

const nodes = ['n1', 'n2', 'n3', 'n4'];

/** From time 0 on, n1 knows that the helpers have two changes of n4 which it lacks. */
function stall(helpers: readonly string[], options: ModeOptions = {}): ScriptedReplica {
  const n1 = new ScriptedReplica({ 'election-timeout': '1m', ...options }, { nodes });
  for (const node of nodes.slice(1)) n1.hear(node, helpers.includes(node) ? 'n4/2' : '');
  n1.tickAt(0);
  return n1;
}

/** The leaders that n1 asks for the changes of n4 at this time. */
function askedAt(n1: ScriptedReplica, ms: number): string {
  n1.tickAt(ms);
  return nodes
    .slice(1)
    .filter((node) => n1.wishTo(node)?.origins.includes(originOf('n4')))
    .join();
}

test('M2: after forward-after one third leader is asked, and each further one gets twice the time', () => {
  const n1 = stall(['n2', 'n3', 'n4']);
  expect([299, 300, 899, 900, 2099, 2100].map((ms) => askedAt(n1, ms))).toEqual([
    '',
    'n2',
    'n2',
    'n3',
    'n3',
    'n2',
  ]);
});

test('M2: the only helper is asked once', () => {
  const n1 = stall(['n3']);
  expect([300, 900].map((ms) => askedAt(n1, ms))).toEqual(['n3', 'n3']);
  expect(n1.takeEvents('rerouted')).toEqual([{ origin: '1@n4', via: 'n3' }]);
});

test.for([
  ['only the origin has the changes', ['n4'], {}],
  ['the other leader has no edge to this one', ['n2'], { topology: 'n4:n1,n4:n2' }],
  ['the other leader passes them on anyway', ['n2'], { topology: 'n4:n2,n2:n1' }],
  ['the other leader is suspected', ['n2'], { 'election-timeout': '1s' }],
  ['forward-after is off', ['n2', 'n4'], { 'forward-after': 'off', 'election-timeout': '1m' }],
] as const)('M2: there is no detour if %s', ([, helpers, options]) => {
  expect(askedAt(stall(helpers, options), 60_000)).toBe('');
});

test('M2: progress of the origin restarts the wait', () => {
  const n1 = stall(['n2']);
  n1.deliver(changeOf(versionOf('n4/1', 'v')));
  expect([200, 499, 500].map((ms) => askedAt(n1, ms))).toEqual(['', '', 'n2']);
});

test('M2: a change that has arrived and waits for its causes needs no detour', () => {
  const n1 = stall(['n2']);
  n1.stream('n4', changeOf(versionOf('n4/1', 'v'), 'n3/1'));
  expect(askedAt(n1, 300)).toBe('');
});

test('M2: a detour ends when its own origin delivers again', () => {
  const n1 = stall(['n2']);
  n1.tickAt(300);
  n1.hear('n2', 'n3/1');
  n1.tickAt(301);
  n1.tickAt(601);
  expect(n1.wishTo('n2').origins).toEqual(['n4', 'n3'].map(originOf));
  n1.stream('n3', changeOf(versionOf('n3/1', 'v')));
  expect(askedAt(n1, 602)).toBe('n2');
  n1.stream('n4', changeOf(versionOf('n4/1', 'v')));
  expect(askedAt(n1, 603)).toBe('');
});

test('M11: the last changes of a replaced origin are fetched even with forward-after=off', () => {
  const n1 = stall(['n2'], { 'forward-after': 'off' });
  n1.hear('n4', '', { actor: originOf('2@n4'), life: 'second' });
  expect([59_999, 60_000].map((ms) => askedAt(n1, ms))).toEqual(['', 'n2']);
});

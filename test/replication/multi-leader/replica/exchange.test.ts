import { expect, test } from 'vitest';
import { changeOf, originOf, versionOf } from '../changes.ts';
import { ScriptedReplica } from './scripted.ts';

test.for([
  ['an earlier time', 1, 2, 'known'],
  ['an earlier boot', 9, 1, 'known'],
  ['the same time', 5, 2, 'other'],
  ['a later boot, whose clock began again', 1, 3, 'other'],
] as const)(
  'a `have` replaces the incarnation of a leader unless it was overtaken: %s',
  ([, sentAt, boot, life]) => {
    const n1 = new ScriptedReplica();
    n1.hear('n2', '', { life: 'known', sentAt: 5 }, 2);
    n1.hear('n2', '', { life: 'other', sentAt }, boot);
    expect(n1.wishTo('n2').life).toBe(life);
  },
);

test('a leader is suspected after more than election-timeout, and linked while it is heard and asks', () => {
  const n1 = new ScriptedReplica({ 'election-timeout': '1s' });
  n1.subscribe('n2');
  n1.tickAt(1000);
  expect(n1.status).toMatchObject({ suspects: [], linked: ['n2'] });
  n1.tickAt(1001);
  n1.tickAt(1100);
  expect(n1.status).toMatchObject({ suspects: ['n2', 'n3'], linked: [] });
  expect(n1.takeEvents('suspected')).toEqual([{ node: 'n2', silentMs: 1001 }]);
  n1.hear('n2');
  n1.hear('n3');
  expect(n1.status).toMatchObject({ suspects: [], linked: ['n2'] });
  expect(n1.takeEvents('unsuspected')).toEqual([{ node: 'n2' }]);
});

test('a silent leader is forgotten without suspicion if its region has another one', () => {
  const n1 = new ScriptedReplica({}, { regions: { n2: 'us', n3: 'us' } });
  n1.hear('n2');
  n1.tickAt(1000);
  n1.hear('n3', '', { actor: originOf('2@n3') });
  n1.tickAt(2000);
  expect([n1.status.suspects, n1.takeEvents('suspected'), n1.wishTo('n2')]).toEqual([[], [], null]);
});

test.for([
  ['n2', ['n3']],
  ['n1', []],
] as const)('while %s is offline, n1 exchanges messages only with %j', ([offline, others]) => {
  const n1 = new ScriptedReplica();
  n1.subscribe('n2');
  n1.subscribe('n3');
  n1.takeSent('have');
  n1.set({ offline });
  n1.deliver(changeOf(versionOf('n2/1', 'v')));
  expect(n1.takeSent('have').map(({ to }) => to)).toEqual(others);
  expect(n1.status).toMatchObject({ linked: others, keys: 0 });
});

test('an offline region still takes changes from its own nodes', () => {
  const n1 = new ScriptedReplica({ offline: 'eu' }, { regions: { n1: 'eu', n2: 'eu' } });
  n1.operate({ kind: 'promote', epoch: { number: 2, disk: 1 } });
  n1.deliver(changeOf(versionOf('n2/1', 'v')));
  expect(n1.read()).toEqual(['v']);
});

test.for([
  ['on', 2, 'n2', [], []],
  ['off', 2, 'n3', [], []],
  ['off', 99, 'n2', [100], []],
  ['off', 100, 'n2', [], [{ change: '1@n2/1', hops: 100 }]],
] as const)(
  'M3: loop-guard=%s, and a change that made %i hops through %s',
  ([guard, hops, via, passed, events]) => {
    const n1 = new ScriptedReplica({ topology: 'circular', 'loop-guard': guard });
    n1.hear('n3');
    n1.hear('n2');
    n1.stream(
      'n3',
      changeOf(versionOf('n2/1', 'v'), '', { path: Array.from({ length: hops }, () => originOf(via)) }),
    );
    expect(n1.takeSent('changes').map(({ to, changes }) => [to, changes[0]?.path.length])).toEqual(
      passed.map((length) => ['n2', length]),
    );
    expect(n1.takeEvents('hop-limit')).toEqual(events);
  },
);

test('M3: without the loop guard, a change ends where the next leader is not known', () => {
  const n1 = new ScriptedReplica({ topology: 'circular', 'loop-guard': 'off' });
  n1.deliver(changeOf(versionOf('n2/1', 'v')));
  expect([n1.read(), n1.takeSent('changes')]).toEqual([['v'], []]);
});

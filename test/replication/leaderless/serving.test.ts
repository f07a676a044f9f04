import { expect, test } from 'vitest';
import type { LeaderlessMessage } from '../../../src/replication/leaderless/message.ts';
import { noVersions } from '../../../src/replication/leaderless/siblings.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import { key, Solo, version } from './solo.ts';

const versions = version('n2', 1, 'v');
const n1 = { disk: diskOf('n1'), boot: 1, startedAt: 0 };
const store = { class: 'store', id: 'm', for: null, key, versions } as const;
const hint = { ...store, class: 'hint', home: 'n3' } as const;
const handoff = { class: 'handoff', id: 'm', for: n1, rows: [[key, versions]] } as const;

test.for<readonly [string, string, LeaderlessMessage, boolean]>([
  ['a home takes a write for its process', 'n1', { ...store, for: n1 }, true],
  ['a home takes the write of a node that has not heard it', 'n1', store, true],
  ['a home takes a read repair', 'n1', { ...store, for: 'read-repair' }, true],
  ['a home takes a handoff', 'n1', handoff, true],
  ['a home ignores a write for another process', 'n1', { ...store, for: { ...n1, boot: 2 } }, false],
  [
    'a home ignores a write for another disk',
    'n1',
    { ...store, for: { ...n1, disk: diskOf('n1', 2) } },
    false,
  ],
  ['a home ignores a hint, or its disk would count twice', 'n1', hint, false],
  ['a stand-in takes a hint', 'n4', hint, true],
  ['a stand-in ignores a write', 'n4', store, false],
  ['a stand-in ignores a handoff', 'n4', { ...handoff, for: { ...n1, disk: diskOf('n4') } }, false],
])('%s', ([, self, message, isTaken]) => {
  const node = new Solo(self);
  node.hear('n2', message);
  expect(node.news()).toEqual(isTaken ? ['stored n2'] : []);
  expect(node.status.keys + node.status.hints.created).toBe(isTaken ? 1 : 0);
});

test.for<readonly [string, string, LeaderlessMessage]>([
  ['n1', 'a write', store],
  ['n1', 'a handoff', handoff],
  ['n4', 'a hint', hint],
])('with a full disk, %s confirms %s only if it has these versions', ([self, , message]) => {
  const node = new Solo(self);
  const confirmed = [true, false, true].map((isFull) => {
    node.fill(isFull);
    node.hear('n2', message);
    return node.news().length;
  });
  expect(confirmed).toEqual([0, 1, 1]);
});

test.for([
  ['a home answers a fetch', 'n1', {}, [{ versions: noVersions }]],
  ['a stand-in does not, because its answer would count as that of a home', 'n4', {}, []],
  ['a stand-in answers a fetch of its hints', 'n4', { hints: true }, [{ versions }]],
] as const)('%s', ([, self, fields, answers]) => {
  const node = new Solo(self);
  node.hear('n2', hint);
  node.hear('n3', { class: 'fetch', id: 'm', key, ...fields });
  expect(node.sent.filter(({ to }) => to === 'n3')).toMatchObject(answers);
});

test('a node ignores the messages of a node that is not in its layout', () => {
  const node = new Solo('n1');
  node.hear('n6', store);
  expect([node.status.keys, node.news()]).toEqual([0, []]);
});

test('a node accepts a list of members, and refuses a promotion', () => {
  const node = new Solo('n1');
  expect(node.obey({ kind: 'members', nodes: ['n1'] })).toMatchObject({ type: 'ok' });
  expect(node.obey({ kind: 'promote', epoch: { number: 1, disk: n1.disk } })).toEqual({
    type: 'refused',
    code: 'unsupported',
    detail: 'this mode has no leader',
  });
});
